# shellcheck shell=bash
# `./dev image` and `./dev kubernetes`. Sourced by ./dev, whose functions install and build.

checks=tests/packaging
container_packages=(buildah mmdebstrap iproute2 dnsmasq-base socat curl openssl procps python3)
tools=$PWD/build/container-tools

# Installs what Debian lacks from conda-forge, each PACKAGE into a directory of its own.
need_from_conda() {
  local package prefix
  for package; do
    prefix=$tools/${package%%=*}
    PATH=$prefix/bin:$PATH
    [[ -e $prefix/installed ]] && continue
    command -v micromamba >/dev/null ||
      die "cannot install $package: micromamba is missing; install it from conda-forge"
    echo "installing $package"
    quietly "$prefix.log" micromamba create -y -p "$prefix" -c conda-forge --override-channels "$package"
    touch "$prefix/installed"
  done
}

build_image() {
  ((EUID == 0)) || die "cannot build the image: its mounts and namespaces need root; use sudo"
  need "${container_packages[@]}"
  [[ -z ${TRIFECTA_BIN:-} ]] || TRIFECTA_BIN=$(realpath "$TRIFECTA_BIN")
  export TRIFECTA_BIN
  echo "building the image (build/image/build.log)"
  quietly build/image/build.log $checks/build_image.sh \
    -f daemon/packaging/container/Containerfile -t trifecta .
  echo "image: $(du -sm --apparent-size build/image/root | cut -f1) MiB unpacked"
}

# Runs a test program in namespaces of its own, so that its ports are free, it reaches no other
# host, and none of its processes or mounts outlives it.
run_isolated() {
  local program=$1 name patterns=()
  shift
  for name; do patterns+=(-k "$name"); done
  PYTHONDONTWRITEBYTECODE=1 unshare --net --mount --pid --fork --kill-child --mount-proc \
    python3 "$checks/$program" --verbose "${patterns[@]}"
}

# Compiles inside the image, as users do, unless TRIFECTA_BIN names built programs.
check_image() {
  need_from_conda docker-compose
  build_image
  run_isolated test_image.py "$@"
}

check_kubernetes() {
  need_from_conda etcd kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm
  need_programs
  build_image
  run_isolated test_kubernetes.py "$@"
}
