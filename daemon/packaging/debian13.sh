#!/usr/bin/env bash
# Usage: debian13.sh [demo | test [LAYER] | package | exec COMMAND...]
# `./dev debian13`: runs `./dev demo`, `./dev test` and `./dev package`, or one of them, in a chroot
# of a minimal Debian 13. The package is also installed, used and purged. Needs root.
#
# The chroot is build/debian13/root. It sees the source read-only at /src, and build/debian13/build as
# /src/build. Mounts and processes are in private namespaces, so none outlives this script.
set -euo pipefail
self=$(realpath "$0")
cd "${self%/daemon/packaging/*}"
# shellcheck source=daemon/packaging/debian_root.sh
source daemon/packaging/debian_root.sh
root=build/debian13/root

# Runs in the new namespaces. pivot_root, unlike chroot, lets the tests create namespaces of their own.
enter() {
  mkdir -p "$root/src" build/debian13/build
  cp --remove-destination -L /etc/resolv.conf /etc/hosts "$root/etc"
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount --rbind /sys "$root/sys"
  mount --rbind /dev "$root/dev"
  mount --bind -o ro . "$root/src"
  mount --bind build/debian13/build "$root/src/build"
  cd "$root"
  pivot_root . mnt
  umount --lazy /mnt
  cd /src
  # This shell stays as process 1, which reaps orphans.
  env -i HOME=/root LANG=C.UTF-8 TERM="${TERM:-dumb}" PATH=/usr/local/bin:/usr/sbin:/usr/bin "$@"
}

in_chroot() { unshare --mount --pid --fork --kill-child "$self" --enter "$@"; }

# Runs in the chroot: installs the package with apt, uses it, and purges it.
try_package() {
  export DEBIAN_FRONTEND=noninteractive
  apt-get -qq -y --no-install-recommends --reinstall install iproute2 \
    ./build/release/package/*.deb >/dev/null
  [[ -f /etc/trifecta/trifectad.toml ]] || die "the installed package has no configuration file"
  unshare --net "$self" --use-package  # the default port of this machine may have a real node
  apt-get -qq -y purge trifecta >/dev/null
  echo "the package was installed, served a word and was purged"
}

# Adds and finds a word, on a node that runs as the service's user.
use_package() {
  local data=/tmp/trifecta-package daemon
  rm -rf "$data"
  install -d -m 700 -o trifecta -g trifecta "$data"
  ip link set lo up
  setpriv --reuid trifecta --regid trifecta --init-groups trifectad --data-dir "$data" &
  daemon=$!
  trifecta ping --wait 1m
  trifecta add trixie
  [[ $(trifecta search tri) == trixie ]] || die "the installed package does not find the word it added"
  kill "$daemon"
  wait "$daemon"
  rm -rf "$data"
}

run_part() {
  case $1 in
    demo) in_chroot ./dev demo </dev/null ;;
    test) in_chroot ./dev "$@" ;;
    package)
      in_chroot ./dev package
      in_chroot daemon/packaging/debian13.sh --try-package
      ;;
    exec) in_chroot "${@:2}" ;;
  esac
}

case ${1:-all} in
  --enter) enter "${@:2}"; exit ;;
  --try-package) try_package; exit ;;
  --use-package) use_package; exit ;;
  all | demo | test | package | exec) ;;
  *) die "unknown part '$1'; use demo, test [LAYER], package or exec COMMAND" ;;
esac
unshare --mount --pid --fork true 2>/dev/null ||
  die "cannot enter a chroot: creating namespaces is not permitted; run as root, outside a container"
[[ -d $root ]] || create_debian_root trixie "$root" --variant=minbase --include=mount
if [[ ${1:-all} == all ]]; then
  for part in demo package test; do run_part "$part"; done
else
  run_part "$@"
fi
