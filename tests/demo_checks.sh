#!/usr/bin/env bash
# Usage: demo_checks.sh BIN_DIR
# End-to-end test with real data: three nodes with the English word lists, then five nodes with a
# million URLs of one site. In each cluster a node is killed. Exits with 1 if any check fails.
set -euo pipefail
exec 2>&1
bin=$(realpath "${1:?usage: demo_checks.sh BIN_DIR}")
# shellcheck source=tests/demo_cluster.sh
source "$(dirname "$0")/demo_cluster.sh"
lists=(/usr/share/dict/{american-english-huge,american-english-insane,british-english-insane})
first_words=(trial triathlon trident trie trifecta trio)
urls=1000000
failures=()
# A count reads the entries of partitions that have just split, which takes seconds on busy cores.
export TRIFECTA_TIMEOUT=1m TRIFECTAD_REQUEST_TIMEOUT=1m

say() { printf '\n== %s\n' "$*"; }

# check DESCRIPTION ACTUAL EXPECTED
check() {
  if [[ $2 == "$3" ]]; then
    echo "ok: $1"
  else
    printf 'FAILED: %s\n  actual:   %s\n  expected: %s\n' "$1" "$2" "$3"
    failures+=("$1, after $SECONDS s: $2")
  fi
}

# succeeds DESCRIPTION COMMAND...
succeeds() {
  local status=0
  "${@:2}" || status=$?
  check "$1" "exit status $status" "exit status 0"
}

# Whether nodes 1 to 3 each store as many words as the cluster has.
replicas_are_complete() {
  local n
  for n in 1 2 3; do [[ $(node_json "$n" 1) == *"\"words\":$1,"* ]] || return 1; done
}

# Whether the fullest live node has at most 1.2 times its share of three replicas on five nodes.
# Rebalancing starts at 1.12 and moves whole partitions. Moved replicas count until they are purged.
is_balanced() {
  local most
  most=$(status_json 4 | grep -o '"state":"up"[^}]*' | grep -oP '"words":\K[0-9]+' | sort -n | tail -1)
  ((most > 0 && most * 100 / (urls * 3 / 5) <= 120))
}

# Whether node N has finished joining and stores words.
has_joined() {
  [[ $(status_json 4) == *'"operation":null'* && $(node_json "$1" 4) == *'"words":'[1-9]* ]]
}

say "three nodes form a cluster"
start_node 1
for n in 2 3; do start_node "$n" 1; done
at 2 cluster-status

say "words added on one node are found on the others"
at 1 add "${first_words[@]}"
check "the CLI completes a prefix" "$(at 3 search tria)" $'trial\ntriathlon'
check "so does the HTTP API" "$(curl -s "http://${addresses[2]}/search?q=tria")" \
  '{"results":["trial","triathlon"]}'
check "six words begin with tri" "$(at 2 count tri)" 6

say "the English word lists are loaded"
at 2 load "${lists[@]}"
{ cat "${lists[@]}"; printf '%s\n' "${first_words[@]}"; } |
  LC_ALL=C sort -u | sed '/^$/d' >"$scratch/expected"
words=$(wc -l <"$scratch/expected")
check "each word is counted once" "$(at 3 count)" "$words"
succeeds "another node dumps exactly these words" cmp <(at 3 dump) "$scratch/expected"

say "word frequencies from package descriptions rank the results"
sed -n 's/^Description: //p' /var/lib/dpkg/status | tr -cs '[:alpha:]' '\n' | sed '/^.\{,2\}$/d' |
  LC_ALL=C sort | uniq -c >"$scratch/counts"
at 1 load --format counts --increment --existing "$scratch/counts"
check "the most frequent word is first" "$(at 2 -q search librar -n 1)" library
check "fold ignores case and accents" "$(at 3 -q search ZURICH --fold -n 1)" Zürich
check "a typo is corrected" "$(at 3 -q search triatlon --typos auto -n 1)" triathlon

say "a node is killed during a load"
sed 's/^/~copy of /' "$scratch/expected" >"$scratch/second_list"
at 1 load --progress none "$scratch/second_list" &
load=$!
while (($(at 1 count '~') == 0)) && kill -0 "$load" 2>/dev/null; do sleep 0.02; done
kill_node 3
succeeds "the load completes" wait "$load"
check "both lists are stored" "$(at 2 count)" $((2 * words))
at 1 add triforcefield
check "a new word is found" "$(at 2 search triforce)" triforcefield
succeeds "the node is reported as down" wait_until is_down 3 2

say "the node restarts and catches up"
start_node 3 1
check "it counts every word immediately" "$(at 3 count)" $((2 * words + 1))
succeeds "its own replica becomes complete" wait_until replicas_are_complete $((2 * words + 1))

say "the nodes shut down and leave valid files"
for n in 1 2 3; do
  kill -TERM "${pids[n]}"
  succeeds "node $n exits cleanly" wait "${pids[n]}"
  unset "pids[$n]"
  succeeds "its data directory has no corruption" "$bin/trifecta" check "$scratch/node$n"
done

say "five nodes store a million URLs of one site"
start_node 4
for n in 5 6 7 8; do start_node "$n" 4; done
seq -f 'https://www.example.com/shop/item/%.0f' "$urls" >"$scratch/urls"
at 4 load --progress none "$scratch/urls"
succeeds "the URLs are spread evenly" wait_until is_balanced

say "one node is lost, another joins, and the lost one is removed"
kill_node 8
check "no URL is missing" "$(at 5 count https://www.example.com/)" "$urls"
start_node 9 4
succeeds "the new node receives a share" wait_until has_joined 9
succeeds "the lost node is reported as down" wait_until is_down 8 5
at 5 cluster remove "${addresses[8]}"
succeeds "the URLs are spread evenly again" wait_until is_balanced
succeeds "the new node dumps every URL" cmp <(at 9 dump) <(LC_ALL=C sort "$scratch/urls")
at 5 cluster-status || true

say "${#failures[@]} checks failed"
printf '%s\n' "${failures[@]}"
((${#failures[@]} == 0))
