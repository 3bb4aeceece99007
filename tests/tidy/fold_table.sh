#!/usr/bin/env bash
# fold_table.py reproduces its table, apart from white space. The table is frozen at one version of
# Unicode, so with the data of another version this only checks that the script compiles.
set -euo pipefail
cd "$(dirname "$0")/../../storage/match"
python3 -c 'compile(open("fold_table.py", "rb").read(), "fold_table.py", "exec")'
version=$(sed -nE '1s/.*version ([0-9.]+):.*/\1/p' fold_table.inc)
if ! grep -qsF "CaseFolding-${version:?}.txt" /usr/share/unicode/CaseFolding.txt; then
  echo "skipped: the table is made from Unicode $version, which /usr/share/unicode does not hold"
  exit 0
fi
python3 fold_table.py | tr -d ' \n' | cmp - <(tr -d ' \n' <fold_table.inc)
