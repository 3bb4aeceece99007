#!/usr/bin/env bash
# Tests demo.sh with and without a terminal. TRIFECTA_BIN is the directory of the programs.
set -euo pipefail
cd "$(dirname "$0")/.."
bin=$(realpath "${TRIFECTA_BIN:-build/release/bin}")
scratch=$(mktemp -d)
output=$scratch/output
mkdir "$scratch/tmp"
export TMPDIR=$scratch/tmp
terminal=
trap '[[ -z $terminal ]] || kill "$terminal" 2>/dev/null; rm -rf "$scratch"' EXIT

fail() {
  cat "$output"
  echo "FAILED: $*"
  exit 1
}

# first_result TEXT: the line after the last command that contains TEXT.
first_result() { grep -A1 "^\\$ .*$1" "$output" | tail -1; }

check_cleaned_up() {
  [[ -z $(ls -A "$TMPDIR") ]] || fail "the demo left files behind"
  ! pgrep -f -- "--data-dir $TMPDIR/" || fail "the demo left nodes running"
}

echo "without a terminal, the demo fits two screens and exits"
TRIFECTA_NODES=unused.invalid TRIFECTAD_LEXICON=x tests/demo.sh "$bin" </dev/null >"$output" 2>&1 ||
  fail "exit status $?"
(($(wc -l <"$output") <= 50)) || fail "the output is longer than 50 lines"
[[ $(first_result 'search git') == 'git - '* ]] || fail "the exact name is not first"
[[ $(first_result 'compresion fast') == libzstd1* ]] || fail "the typo is not corrected"
[[ $(first_result section=shells) == bash* ]] || fail "the tag does not filter"
[[ $(first_result 'shell bourne') == bash* ]] || fail "no result after the kill"
[[ $(first_result --node) == 'trifecta - '* ]] || fail "the missed write is not found"
check_cleaned_up

echo "without apt's lists, the data set is the installed packages"
mkdir "$scratch/empty"
echo "Dir::State::Lists \"$scratch/empty\";" >"$scratch/apt.conf"
export APT_CONFIG=$scratch/apt.conf
if dpkg-query --show dpkg >/dev/null 2>&1; then
  tests/demo_packages.sh >"$output" 2>&1
  grep -q 'only installed packages' "$output" || fail "the fallback is not reported"
  grep -q '^{"id":"dpkg",' "$output" || fail "an installed package is missing"
fi

echo "on a terminal, and without any packages, the cluster serves a sample until Ctrl-C"
export DPKG_ADMINDIR=$scratch/empty
mkfifo "$scratch/keyboard"
exec {keyboard}<>"$scratch/keyboard"
: >"$output"
# A background job would otherwise ignore SIGINT.
SHELL=$BASH env --default-signal=INT script -qefc "exec tests/demo.sh ${bin@Q}" /dev/null \
  <&"$keyboard" >>"$output" &
terminal=$!
until page=$(grep -oE 'http://127\.0\.0\.1:[0-9]+/' "$output"); do
  kill -0 "$terminal" 2>/dev/null || fail "the demo exited without printing the page's address"
  sleep 0.1
done
[[ $(curl -fsS "$page") == *'<html'* ]] || fail "the status page is not served"
grep -q 'a small sample' "$output" || fail "the fallback is not reported"
[[ $(curl -fsS "${page}api/v1/collections/packages/search?q=revis&consistency=all") == *'["git - '* ]] ||
  fail "not all nodes are serving"
printf '\003' >&"$keyboard"
wait "$terminal" || fail "exit status $? after Ctrl-C"
terminal=
check_cleaned_up
