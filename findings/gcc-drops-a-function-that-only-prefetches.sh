#!/usr/bin/env bash
# One would expect: __builtin_prefetch in a small helper function gives
# prefetch instructions, as it does where the helper's body is written out.
# What happens: with an early return before its loop, g++ -O2 takes the helper
# for one without effect and drops its calls: no prefetch is left, and -Wall
# -Wextra say nothing. Without the early return, with -fno-ipa-modref, or with
# an empty asm volatile beside the prefetch, they stay.
# Seen with Debian 12's g++-12 12.2.0-14+deb12u1.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

apt-get -qq -o APT::Sandbox::User=root download g++-12=12.2.0-14+deb12u1 \
  libisl23 libmpc3 libmpfr6
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$dir/usr/lib/x86_64-linux-gnu

cat >bucket.cc <<'END'
struct File {
  const char* data;
  void Fetch(unsigned at, int lines) const {
    RETURN;
    for (int line = 0; line < lines; ++line) {
      __builtin_prefetch(data + at + 64 * line);
      BESIDE;
    }
  }
};
void Read(const File& file, unsigned at);
void Few(const File& file, unsigned at) { file.Fetch(at, 4); Read(file, at); }
void Many(const File& file, unsigned at) { file.Fetch(at, 10); Read(file, at); }
END

compile() { # RETURN BESIDE [FLAG]: whether the code prefetches, behind any warnings
  usr/lib/gcc/x86_64-linux-gnu/12/cc1plus -quiet -nostdinc -O2 -Wall -Wextra \
    "-DRETURN=$1" "-DBESIDE=$2" "${@:3}" bucket.cc -o bucket.s 2>&1
  if grep -q prefetch bucket.s; then echo kept; else echo dropped; fi
}
early='if (at == 0) return'
seen="no early return: $(compile '' '')
early return: $(compile "$early" '')
the same, -fno-ipa-modref: $(compile "$early" '' -fno-ipa-modref)
the same, asm volatile: $(compile "$early" 'asm volatile("")')"
echo "$seen"

[[ $seen == 'no early return: kept
early return: dropped
the same, -fno-ipa-modref: kept
the same, asm volatile: kept' ]] || { echo 'not what was seen before' >&2; exit 1; }
