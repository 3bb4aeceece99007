#!/usr/bin/env bash
# Every file, constant and member of ours that a source, a comment or a document names is there.
set -euo pipefail
cd "$(dirname "$0")/../.."
found=0
while IFS=: read -r file name; do
  [[ -e $name || -e $(dirname "$file")/$name ]] && continue
  echo "$file names $name, which is not there"
  found=1
done < <(grep -roP --include='*.h' --include='*.cc' --include='*.md' --include='*.sh' \
  'https?://\S+(*SKIP)(*FAIL)|\b((storage|net|daemon|cmd|tests|man|docs)/[A-Za-z0-9_/-]+(\.[a-z0-9]+)+|[A-Z]+\.md)\b' \
  storage net daemon cmd tests man docs ./*.md | sort -u)

# kName and Class::Member, each part by itself. Examples in PHP name the classes of others.
names_in() { grep -howE '(k[A-Z]|[A-Z]\w*::)\w+' | tr -s ':' '\n' | sort -u; }
mapfile -t sources < <(find storage net daemon cmd tests -name '*.h' -o -name '*.cc')
mapfile -t documents < <(find storage net daemon cmd tests docs ./*.md -name '*.md')
known=$(sed 's|//.*||' "${sources[@]}" | grep -owE '\w+' | sort -u)
while read -r name; do
  echo "$name is named, but not there:"
  grep -rnw --include='*.h' --include='*.cc' --include='*.md' "$name" storage net daemon cmd tests docs ./*.md
  found=1
done < <({ grep -hoE '//.*' "${sources[@]}"; sed '/^...php$/,/^...$/d' "${documents[@]}"; } | names_in |
  comm -13 <(echo "$known") -)
exit $found
