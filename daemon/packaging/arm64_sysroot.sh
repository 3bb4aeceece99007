#!/usr/bin/env bash
# Usage: arm64_sysroot.sh PACKAGE...
# Creates build/arm64/sysroot, the arm64 libraries that the `arm64` preset builds against and runs
# with. The packages are only unpacked, and come from the host's Debian release, as the cross-compiler does.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
# shellcheck source=daemon/packaging/debian_root.sh
source daemon/packaging/debian_root.sh
sysroot=build/arm64/sysroot
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
contents="$suite $*"

[[ -e $sysroot/contents && $(<"$sysroot/contents") == "$contents" ]] && exit
create_debian_root "$suite" "$sysroot" --variant=extract --architectures=arm64 --include="libc6-dev $*"
[[ -e $sysroot/lib ]] || ln -s usr/lib "$sysroot/lib"
# Absolute links would point into the host.
find "$sysroot" -type l -lname '/*' -printf '%p\0%l\0' |
  while IFS= read -rd '' link && IFS= read -rd '' target; do
    ln -sfnr "$sysroot$target" "$link"
  done
echo "$contents" >"$sysroot/contents"
