#!/usr/bin/env bash
# Usage: assemble.sh ROOT
# Completes the image's file system around the programs in ROOT/usr/bin: their shared libraries, a
# shell, curl, the CA certificates and a user. Runs in the build stage of the Containerfile.
set -euo pipefail
root=$1
user=10001

mkdir -p "$root"/{etc/ssl/certs,usr/lib,usr/lib64,var/lib/dpkg/status.d}
for directory in bin lib lib64; do ln -s "usr/$directory" "$root/$directory"; done
install -d -m 1777 "$root/tmp"
install -d -m 750 -o $user -g $user "$root/var/lib/trifecta" "$root/var/lib/trifecta-secrets"
printf '%s\n' root:x:0:0::/:/bin/sh "trifecta:x:$user:$user::/var/lib/trifecta:/bin/sh" >"$root/etc/passwd"
printf '%s\n' root:x:0: "trifecta:x:$user:" >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
cp -L /etc/os-release /etc/debian_version "$root/etc"
cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
mkdir "$root/usr/lib/ssl"
ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"

strip "$root"/usr/bin/{trifecta,trifectad}
cp /bin/busybox /usr/bin/curl "$root/usr/bin"
for applet in $(busybox --list); do
  [[ -e $root/usr/bin/$applet ]] || ln -s busybox "$root/usr/bin/$applet"
done

linked=$(ldd "$root"/usr/bin/{trifecta,trifectad,busybox,curl})
if grep 'not found' <<<"$linked" >&2; then
  echo "cannot assemble the image: the programs need the libraries above; build them on the Debian release of BASE" >&2
  exit 1
fi
packages=(busybox ca-certificates curl)
while read -r library; do
  install -D "$library" "$root$library"
  # dpkg knows a file under /lib or under /usr/lib.
  file=$(realpath "$library")
  packages+=("$(dpkg-query -S "*${file#/usr}" | sed -n '1s/:.*//p')")
done < <(grep -oP '\s\K/\S+(?= \(0x)' <<<"$linked" | sort -u)

# Each package's license, and its version where vulnerability scanners look for it.
for package in "${packages[@]}"; do
  install -D -m 644 "/usr/share/doc/$package/copyright" "$root/usr/share/doc/$package/copyright"
  dpkg-query -s "$package" >"$root/var/lib/dpkg/status.d/$package"
done
