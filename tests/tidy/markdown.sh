#!/usr/bin/env bash
# Markdown is what its author wrote: a formatter of C++ that was given such a file has changed its
# heading, or set blanks into the names of files. Each file begins with a heading, and what it names
# in backquotes as a file is one.
set -euo pipefail
cd "$(dirname "$0")/../.."
found=0
quote='`'
part='[A-Za-z0-9_.-]+'
ending='(h|cc|md|py|sh|js|mjs|css|html|inc)'
mapfile -t documents < <(find storage net daemon cmd tests docs ./*.md -name '*.md')
files=$(find storage net daemon cmd tests man docs -type f; ls)
for document in "${documents[@]}"; do
  if ! head -1 "$document" | grep -qE '^# [^ ]'; then
    echo "$document does not begin with '# ' and a name"
    found=1
  fi
  while read -r name; do
    [[ -e $name || -e $(dirname "$document")/$name ]] && continue
    grep -qE "(^|/)${name//./\\.}$" <<<"$files" && continue
    echo "$document names \`$name\`, which is not there"
    found=1
  done < <(grep -oE "$quote$part( ?/ ?$part)*\.$ending$quote" "$document" | tr -d "$quote" |
    grep -v NAME | sort -u)
done
exit $found
