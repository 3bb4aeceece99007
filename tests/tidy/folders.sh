#!/usr/bin/env bash
# A folder is a part that one can name: each with sources has a README.md that explains it, and holds
# so few files that one can look over them. The README.md of tests/ is for all folders below it.
set -euo pipefail
cd "$(dirname "$0")/../.."
sources_max=48
found=0
while read -r folder; do
  sources=("$folder"/*.cc)
  if ((${#sources[@]} > sources_max)); then
    echo "$folder has ${#sources[@]} sources, of $sources_max at most: it has become two parts"
    found=1
  fi
  readme=$folder/README.md
  [[ $folder == tests/* ]] && readme=tests/README.md
  [[ -e $readme ]] && continue
  echo "$folder has no README.md"
  found=1
done < <(find storage net daemon cmd tests -name '*.cc' -printf '%h\n' | sort -u)
exit $found
