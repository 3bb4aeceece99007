#!/usr/bin/env bash
# Checks updates.pml exhaustively with spin, and checks that each of its deliberate flaws is found.
set -euo pipefail

model=$(realpath "$(dirname "$0")/updates.pml")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Usage: verify VARIANT EXPECTED, where EXPECTED is a pattern for the verifier's output.
verify() {
  mkdir "$work/$1"
  cd "$work/$1"
  cp "$model" .
  spin "-D$1" -a updates.pml
  cc -O2 -w -DSAFETY -o pan pan.c
  ./pan -E -n -w25 >output  # -E: a leader may wait forever; -w: a hash slot for every state
  if ! grep -q "$2" output || grep -qE 'too small|out of memory' output; then
    cat output
    echo "model: $1: expected '$2'" >&2
    exit 1
  fi
  echo "$1: $2 ($(awk '/states, stored/ { print $1 }' output) states)"
}

verify CORRECT 'errors: 0' &
verifiers=($!)
for flaw in NO_FENCE NO_READ_FENCE NO_HANDOVER; do
  verify "$flaw" 'assertion violated' &
  verifiers+=($!)
done
failed=0
for verifier in "${verifiers[@]}"; do
  wait "$verifier" || failed=1
done
((failed == 0))
echo "model: the protocol holds, and each flaw breaks it"
