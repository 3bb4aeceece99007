#!/usr/bin/env bash
# Builds trifectad and trifecta of a release from git, unless they are already built.
# Usage: build_release.sh [COMMIT]    The default is the last release. The programs go to
# build/releases/COMMIT/bin, and ccache keeps their objects for other checkouts.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
commit=${1:-$(<"$root/tests/releases/last_release.txt")}
target=$root/build/releases/$commit

[[ -x $target/bin/trifectad && -x $target/bin/trifecta ]] && exit 0

if ! git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null; then
  if [[ $(git -C "$root" rev-parse --is-shallow-repository 2>/dev/null) == true ]]; then
    cause="this clone is shallow; run 'git fetch --unshallow'"
  else
    cause="$root has no such commit; use a full git clone"
  fi
  echo "cannot build release $commit: $cause" >&2
  exit 2
fi

echo "building release $commit"
rm -rf "$target"
mkdir -p "$target/source"
git -C "$root" archive "$commit" | tar -x -C "$target/source"
# Unoptimized, because compiling takes far longer than the tests that use these programs.
if ! {
  cmake -S "$target/source" -B "$target/objects" -G Ninja -DTRIFECTA_TESTS=OFF \
    -DCMAKE_BUILD_TYPE=Debug -DCMAKE_CXX_FLAGS_DEBUG=-O0 &&
    cmake --build "$target/objects" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" \
      --target trifectad trifecta
} >"$target/build.log" 2>&1; then
  tail -n 40 "$target/build.log" >&2
  echo "cannot build release $commit: see $target/build.log" >&2
  exit 2
fi
mv "$target/objects/bin" "$target/bin"
rm -rf "$target/source" "$target/objects"
