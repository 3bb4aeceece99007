#!/usr/bin/env bash
# Usage: build_image.sh DOCKER_BUILD_ARGUMENT...
# `docker build` without an engine or a registry: buildah builds on a Debian root that mmdebstrap
# makes, of this machine's release. If TRIFECTA_BIN is set, its programs are used instead of
# compiling. The result is unpacked into build/image/root, with its settings in build/image/config.json.
set -euo pipefail
work=$(realpath -m "$(dirname "$(realpath "$0")")/../../build/image")
mkdir -p "$work"
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
base=localhost/debian:$suite

buildah() { command buildah --root "$work/storage" --runroot "$work/run" --storage-driver overlay "$@"; }

if ! buildah inspect --type image "$base" >/dev/null 2>&1; then
  mmdebstrap --variant=minbase --include=apt --aptopt='Acquire::Check-Valid-Until "false"' \
    "$suite" "$work/base.tar"
  container=$(buildah from scratch)
  buildah add "$container" "$work/base.tar" /
  buildah config --env PATH=/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit --rm "$container" "$base"
  rm "$work/base.tar"
fi

# The OCI format has no health check.
buildah build --format docker --isolation chroot --layers --pull-never --build-arg "BASE=$base" \
  ${TRIFECTA_BIN:+--build-context "programs=$TRIFECTA_BIN"} --iidfile "$work/id" "$@"

image=$(<"$work/id")
container=$(buildah from --pull-never "${image#sha256:}")
rm -rf "$work/root"
cp -a "$(buildah mount "$container")" "$work/root"
buildah rm "$container" >/dev/null
buildah inspect --type image "${image#sha256:}" >"$work/config.json"
