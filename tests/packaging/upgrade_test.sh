#!/usr/bin/env bash
# An upgrade of the Debian package asks nothing and keeps the operator's configuration file.
# dpkg installs stand-in packages into a scratch root. They have the real maintainer scripts, whose
# paths are moved into that root, and no programs.
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
config=$root/etc/trifecta/trifectad.toml
template=daemon/packaging/debian/trifectad.toml

fail() {
  cat "$work/log" >&2
  echo "FAILED: $*" >&2
  exit 1
}

mkdir "$work/bin"
for program in systemd-sysusers deb-systemd-helper db_purge; do
  ln -s "$(type -P true)" "$work/bin/$program"
done

# Usage: pack VERSION [conffile]    Up to 0.5.0 the file was a conffile, different in each release.
pack() {
  local tree=$work/$1 script
  install -d -m 755 "$tree"/{DEBIAN,etc/trifecta}
  printf '%s\n' 'Package: trifecta' "Version: $1" 'Architecture: all' 'Description: stand-in' \
    'Maintainer: nobody <nobody@trifecta.invalid>' >"$tree/DEBIAN/control"
  if (($# > 1)); then
    echo "# The comments of $1" >"$tree/etc/trifecta/trifectad.toml"
    echo /etc/trifecta/trifectad.toml >"$tree/DEBIAN/conffiles"
  else
    install -D -m 644 $template "$tree/usr/share/trifecta/trifectad.toml"
    install -D /dev/null "$tree/usr/share/debconf/confmodule"
    for script in postinst prerm postrm; do
      sed -E "s#([ =])/(etc|run|usr|var)/#\\1$root/\\2/#g" daemon/packaging/debian/$script |
        install -m 755 /dev/stdin "$tree/DEBIAN/$script"
    done
  fi
  dpkg-deb --root-owner-group --build "$tree" "$work/$1.deb" >/dev/null
}

# Without input, a question makes dpkg fail.
run_dpkg() {
  PATH=$work/bin:$PATH:/usr/sbin:/sbin dpkg --root="$root" --log=/dev/null --force-not-root \
    --force-script-chrootless --refuse-confold,confdef,confnew "$@" </dev/null >"$work/log" 2>&1
}

begin_with() {
  rm -rf "$root"
  mkdir -p "$root"/var/lib/dpkg/{info,updates}
  touch "$root/var/lib/dpkg/status"
  run_dpkg -i "$work/$1.deb" || fail "the installation of $1"
}

edit() {
  echo 'token_file = "/etc/trifecta/token"' >>"$config"
  echo secret >"$root/etc/trifecta/token"
  cp "$config" "$work/edited"
}

require_kept() {
  run_dpkg "$@" || fail "dpkg $*"
  cmp -s "$config" "$work/edited" || fail "dpkg $* changed the configuration"
}

pack 0.4.0 conffile
pack 0.5.0 conffile
pack 0.6.0
pack 0.7.0

begin_with 0.4.0
edit
! run_dpkg -i "$work/0.5.0.deb" || fail "a changed conffile raised no question"

for first in 0.4.0 0.5.0 0.6.0 0.7.0; do
  begin_with $first
  [[ $first < 0.6.0 ]] || cmp -s "$config" $template || fail "a new installation has no configuration"
  edit
  require_kept -i "$work/0.7.0.deb"
  require_kept -i "$work/0.6.0.deb"
  if [[ $first == 0.5.0 ]]; then require_kept -i "$work/0.5.0.deb"; fi
  require_kept -i --force-confold "$work/0.5.0.deb"
  require_kept -i "$work/0.6.0.deb"
  require_kept -i "$work/0.7.0.deb"
  require_kept --remove trifecta
  require_kept -i "$work/0.7.0.deb"
  run_dpkg --purge trifecta || fail "the purge"
  [[ ! -e $config && -s $root/etc/trifecta/token ]] || fail "a purge must delete only the configuration"
done
echo "upgrades of the package ask nothing, and keep the configuration"
