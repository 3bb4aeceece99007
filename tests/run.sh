# shellcheck shell=bash
# `./dev test` and `./dev check`: every stage, a line each, then what failed and how to repeat it, then the count.
# Sourced by ./dev, whose functions build. Logs of the stages are in build/test.

# Each fuzz target runs for this long here; `./dev fuzz` runs them for longer.
fuzz_seconds=3
# What `./dev check short` sanitizes: the layers that read mapped files and sockets, and every parser.
short_targets=(storage_tests records_tests net_tests fuzz)
short_layers='^(storage|records|net)$'
passed=0
failed=0
skipped_count=0
failures=()

# What a test of a stage printed is cut to this many lines here; the log has all.
shown_lines_max=200

# Counts N tests of a stage as passed or failed.
count() {
  passed=$((passed + $1))
  failed=$((failed + $2))
}

# Prints a stage's line: name, seconds, result.
report() { printf '%-32s %4d s   %s\n' "$1" "$2" "$3"; }

# The process of each stage that was started, by name.
declare -gA stage_processes=()

# Usage: start_stage NAME COMMAND...
# Starts a command in the background. The last line of its log will be the seconds that it took.
start_stage() {
  local name=$1 log=build/test/${1//: /-}.log
  shift
  mkdir -p build/test
  rm -f "$log.passed"
  {
    trap - INT  # the shell would shield it from Ctrl-C
    TIMEFORMAT=$'\n%0R'
    time ("$@") || exit
    : >"$log.passed"
  } >"$log" 2>&1 </dev/null &
  stage_processes[$name]=$!
}

# Waits for a stage, which counts as one test. Its output is shown only if it fails.
await_stage() {
  local name=$1 log=build/test/${1//: /-}.log
  # Bash forgets the exit status of a stage when a later child gets the same process ID.
  if [[ -e $log.passed ]] || with_progress "$name" "$log" wait "${stage_processes[$name]}"; then
    count 1 0
    report "$name" "$(tail -n 1 "$log")" ok
    return 0
  fi
  count 0 1
  report "$name" "$(tail -n 1 "$log")" FAILED
  tail -n "$shown_lines_max" "$log"
  failures+=("$name: see $log")
  return 1
}

stage() {
  start_stage "$@"
  await_stage "$1"
}

# For start_stage: runs a command on the CPU time that no other process wants. Where the system
# refuses that policy, the lowest priority is the nearest thing.
when_idle() {
  chrt --idle --pid 0 "$BASHPID" || renice -n 19 -p "$BASHPID"
  "$@"
}

# Prints the seconds of each layer and the slowest cases, from a log of CTest. Cases run in parallel, so
# the sum exceeds the time of the stage.
report_times() {
  echo "seconds by layer:"
  sed -nE 's/^(\S+) += +([0-9.]+) sec\*proc \((.*)\)$/\2 \1 (\3)/p' "$1" | slowest_first 100
  echo "slowest cases:"
  sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#[0-9]+: (.*[^.]) \.+[ *]+[A-Z].* ([0-9.]+) sec$/\2 \1/p' "$1" |
    slowest_first 20
}

# Prints the N lines with the greatest first number.
slowest_first() {
  sort -rn | awk -v count="$1" 'NR <= count { seconds = $1; $1 = ""; printf "%6.0f s %s\n", seconds, $0 }'
}

# Runs the CTest tests of a preset, and counts each of them. Further arguments go to CTest.
ctest_stage() {
  local preset=$1 log=build/test/$1-tests.log started=$SECONDS total bad skipped
  local jobs=$(($(nproc) + 2))  # many tests wait for a deadline, a peer or the disk
  with_progress "$preset: tests" "$log" into_log "$log" \
    ctest --test-dir "build/$preset" -j "$jobs" --output-on-failure "${@:2}" </dev/null || true
  report_times "$log"
  read -r bad total < <(sed -nE 's/.*tests passed, ([0-9]+) tests failed out of ([0-9]+)/\1 \2/p' \
    "$log") || { bad=1 total=1; }
  mapfile -t skipped < <(sed -nE 's/^\s+[0-9]+ - (.*) \(Skipped\).*/\1/p' "$log")
  total=$((total - ${#skipped[@]}))
  skipped_count=$((skipped_count + ${#skipped[@]}))
  ((${#skipped[@]} == 0)) || printf 'skipped: %s\n' "${skipped[@]}"
  count $((total - bad)) "$bad"
  if ((bad == 0)); then
    report "$preset: tests" $((SECONDS - started)) "$total passed"
    return
  fi
  report "$preset: tests" $((SECONDS - started)) "$bad of $total FAILED"
  grep -vE '^ *(Start +[0-9]+:|[0-9]+/[0-9]+ Test +#.* Passed )' "$log" | tail -n "$shown_lines_max"
  failures+=("$preset: see $log; repeat: ctest --test-dir build/$preset --rerun-failed -V")
}

# Usage: layer_stages PRESET LAYER
# Builds and runs the tests of one layer.
layer_stages() {
  stage "$1: build" build_tests "$1" "$2_tests" && ctest_stage "$1" -L "^$2\$"
}

# Runs each fuzz target for a short time, and counts each of them.
fuzz_stage() {
  local log=build/test/fuzz.log started=$SECONDS good bad
  with_progress fuzz "$log" into_log "$log" tests/fuzz/run.sh asan "$fuzz_seconds" </dev/null || true
  good=$(grep -c '^ok' "$log") || true
  bad=$(grep -c '^FAILED' "$log") || true
  ((good + bad)) || bad=1
  count "$good" "$bad"
  if ((bad == 0)); then
    report "fuzz: $fuzz_seconds s a target" $((SECONDS - started)) "$good passed"
    return
  fi
  report "fuzz: $fuzz_seconds s a target" $((SECONDS - started)) "$bad FAILED"
  cat "$log"
  failures+=("fuzz: see $log")
}

# Prints the failures and the count, and exits.
finish() {
  if ((failed)); then
    echo "failed:"
    printf '  %s\n' "${failures[@]}"
  fi
  ((skipped_count == 0)) || echo "$skipped_count skipped"
  echo "$passed passed, $failed failed"
  exit $((failed > 0))
}

# shellcheck disable=SC2154 # set by ./dev
need_ci_packages() {
  need "${upgrade_packages[@]}" "${sanitizer_packages[@]}" "${lint_packages[@]}" "${model_packages[@]}"
  need_browser
}

# Tests and downloads wait for much of their time, so all later builds fill their gaps. The stages that
# need those builds complete them, and judge them.
run_ci_stages() {
  start_stage packages need_ci_packages
  if stage "dev: build" build_preset dev && await_stage packages; then
    start_stage "asan: prebuild" when_idle build_preset asan "${short_targets[@]}"
    # Without optimization, Clang takes a third less time than GCC.
    start_stage "last-release: build" when_idle with_huge_pages env CXX=clang++ tests/releases/build_release.sh
    ctest_stage dev || true
    stage "browser: short" ./dev browser short || true
    if await_stage "last-release: build"; then stage "last-release: upgrade" ./dev upgrade last || true; fi
  fi
  wait
}

# shellcheck disable=SC2154 # set by ./dev
run_test_stages() {
  if (($#)); then
    layer_stages "$test_preset" "$1" || true
  elif [[ -n ${TRIFECTA_CI:-} ]]; then
    run_ci_stages
  elif stage "release: build" build_tests release; then
    ctest_stage release || true
  fi
  finish
}

run_check_stages() {
  if [[ ${1:-} == full ]]; then
    export TRIFECTA_ANALYZE=1
    stage "release: build" build_preset release product || true
  fi
  # These two fill the gaps of the other stages, so their seconds include much waiting.
  start_stage model when_idle tests/model/run.sh
  start_stage lint when_idle lint_files
  local preset built=() presets=(asan tsan) targets=() layers=.
  [[ ${1:-} != short ]] || presets=(asan) targets=("${short_targets[@]}") layers=$short_layers
  for preset in "${presets[@]}"; do
    if stage "$preset: build" build_preset "$preset" "${targets[@]}"; then built+=("$preset"); fi
  done
  for preset in "${built[@]}"; do
    ctest_stage "$preset" -L "$layers" || true
    [[ $preset != asan ]] || fuzz_stage || true
  done
  await_stage model || true
  await_stage lint || true
  finish
}
