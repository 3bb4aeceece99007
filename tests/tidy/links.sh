#!/usr/bin/env bash
# Each relative link of a Markdown file leads to a file, and to a heading there if it names one.
set -euo pipefail
cd "$(dirname "$0")/../.."
export LC_ALL=C
found=0
anchors_of() { sed -nE 's/^#+ //p' "$1" | tr -cd '[:alnum:] _\n-' | tr '[:upper:] ' '[:lower:]-'; }
while IFS=: read -r document link; do
  path=${link%%#*} target=$document
  [[ -z $path ]] || target=$(dirname "$document")/$path
  [[ -e $target ]] && { [[ $link != *'#'* ]] || grep -qxF "${link#*#}" <(anchors_of "$target"); } && continue
  echo "$document links to $link, which is not there"
  found=1
done < <(grep -roP --include='*.md' '\]\(\K[\w./#-]+(?=\))' storage net daemon cmd tests docs ./*.md | sort -u)
exit $found
