#!/usr/bin/env bash
# Checks the models exhaustively with spin, and checks that each of their deliberate flaws is found.
set -euo pipefail

models=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Usage: verify MODEL/VARIANT EXPECTED, where EXPECTED is a pattern for the verifier's output.
verify() {
  mkdir -p "$work/$1"
  cd "$work/$1"
  cp "$models/${1%/*}.pml" model.pml
  spin "-D${1#*/}" -a model.pml
  cc -O2 -w -DSAFETY -o pan pan.c
  ./pan -E -n -w25 >output  # -E: a leader may wait forever; -w: a hash slot for every state
  if ! grep -q "$2" output || grep -qE 'too small|out of memory' output; then
    cat output
    echo "model: $1: expected '$2'" >&2
    exit 1
  fi
  echo "$1: $2 ($(awk '/states, stored/ { print $1 }' output) states)"
}

verifiers=()
for model in {updates,forwarding,read_leases}/CORRECT read_leases/MOVE; do
  verify "$model" 'errors: 0' &
  verifiers+=($!)
done
for flaw in updates/NO_{FENCE,READ_FENCE,HANDOVER} forwarding/NO_{ARRIVAL_CHECK,BALLOT_CHECK,WAIT}; do
  verify "$flaw" 'assertion violated' &
  verifiers+=($!)
done
failed=0
mapfile -t lease_flaws < <(sed -n 's/^ \*   -D\([A-Z_]*\) .*/\1/p' "$models/read_leases.pml")
for flaw in "${lease_flaws[@]}"; do
  (verify "read_leases/$flaw" 'assertion violated') || failed=1
done
for verifier in "${verifiers[@]}"; do
  wait "$verifier" || failed=1
done
((failed == 0))
echo "model: the protocol holds, and each flaw breaks it"
