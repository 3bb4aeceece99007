#!/usr/bin/env bash
# Tests upgrades from each release to the programs in NEW_BIN_DIR, and that the last release's
# interface still works. The releases are built from git once and kept in build/releases.
# Usage: upgrade.sh NEW_BIN_DIR [last]    With `last`, only the first two checks run.
set -euo pipefail

if [[ $# -lt 1 || ! -x $1/trifectad || ! -x $1/trifecta ]]; then
  echo "usage: $0 NEW_BIN_DIR [last] (the directory contains trifectad and trifecta)" >&2
  exit 2
fi
new=$1
here=$(cd "$(dirname "$0")" && pwd)
failed=()

# Usage: check TEST RELEASE...    The releases are in the order of the upgrade.
check() {
  local test=$1 release programs=()
  shift
  for release in "$@"; do
    "$here/build_release.sh" "$release"
    programs+=("$release" "$here/../../build/releases/$release/bin")
  done
  echo "== $test, from $*"
  python3 -B -u "$here/$test.py" "${programs[@]}" "$new" || failed+=("$test ($*)")
}

last=$(<"$here/last_release.txt")
check rolling_upgrade "$last"
check interface "$last"
if [[ ${2:-} != last ]]; then
  check token_upgrade "$last"
  check recorded_upgrade "$last"
  check stopped_upgrade "$last"
  for release in 41a16bdd 15d66d4f; do
    check absent_member "$release" "$last"
  done
  check offline_upgrade 7ed675a
  for release in 41a16bdd 15d66d4f 48b6db1e 5264c647 8568f730 bcc00388 7ed675a; do
    check stopped_upgrade "$release"
  done
fi

if ((${#failed[@]} > 0)); then
  echo "failed: ${failed[*]}" >&2
  exit 1
fi
echo "all upgrade tests passed"
