# shellcheck shell=bash
# Creates Debian root directories with mmdebstrap. Sourced by debian13.sh and arm64_sysroot.sh.

die() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# The Debian mirror in the host's apt configuration, or Debian's default.
debian_mirror() {
  local mirror
  # shellcheck disable=SC2016 # a placeholder of apt
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 2>/dev/null | sed -n 1p) || true
  echo "${mirror:-http://deb.debian.org/debian}"
}

# Usage: create_debian_root SUITE DIRECTORY [MMDEBSTRAP_OPTION...]
# Replaces DIRECTORY only when the new root is complete. The root uses the host's apt proxy.
create_debian_root() {
  local suite=$1 directory=$2 settings
  shift 2
  command -v mmdebstrap >/dev/null || die "cannot create $directory: mmdebstrap is missing; install it"
  echo "creating $directory ($directory.log)"
  settings=$(apt-config dump Acquire::{http,https}::Proxy Acquire::Check-{Date,Valid-Until})
  mkdir -p "${directory%/*}"
  rm -rf --one-file-system "$directory.partial"
  if ! mmdebstrap --aptopt="Acquire::Retries \"3\"; $settings" "$@" \
    "$suite" "$directory.partial" "$(debian_mirror)" >"$directory.log" 2>&1; then
    tail -n 20 "$directory.log" >&2
    die "cannot create $directory: mmdebstrap failed; check the mirror, and update debian-archive-keyring"
  fi
  rm -rf --one-file-system "$directory"
  mv "$directory.partial" "$directory"
}
