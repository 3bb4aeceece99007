#!/usr/bin/env bash
# Sources stand as clang-format sets them; `clang-format -i FILE` does it.
set -euo pipefail
cd "$(dirname "$0")/../.."
# No style file makes versions agree: 14 writes `struct stat s {};` and 19 `struct stat s{};`.
version=$(clang-format --version)
if [[ $version != *' version 14.'* ]]; then
  echo "skipped: the layout is defined by clang-format 14, and this is $version"
  exit 0
fi
find storage net daemon cmd tests \( -name '*.h' -o -name '*.cc' \) -print0 |
  xargs -0 clang-format --dry-run --Werror
