#!/usr/bin/env bash
# Prints the path of a release's trifectad, built from git with the release's own `release` preset
# unless it is already built. The programs of tests/releases are unoptimized and unfit for measuring.
# Usage: release_daemon.sh COMMIT
set -euo pipefail

commit=${1:?usage: release_daemon.sh COMMIT}
root=$(cd "$(dirname "$0")/../.." && pwd)
target=$root/build/releases/$commit-release

die() {
  echo "cannot build release $commit: $*" >&2
  exit 2
}

if [[ ! -x $target/trifectad ]]; then
  git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null ||
    die "$root has no such commit; use a full git clone"
  echo "building release $commit" >&2
  rm -rf "$target"
  mkdir -p "$target/source"
  git -C "$root" archive "$commit" | tar -x -C "$target/source"
  (cd "$target/source" && cmake --preset release &&
    cmake --build build/release --parallel "$(nproc)" --target trifectad) >"$target/build.log" 2>&1 ||
    die "see $target/build.log"
  mv "$target/source/build/release/bin/trifectad" "$target"
  rm -rf "$target/source"
fi
echo "$target/trifectad"
