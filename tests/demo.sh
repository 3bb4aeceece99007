#!/usr/bin/env bash
# Usage: demo.sh BIN_DIR
# `./dev demo`: starts three nodes, loads phrases, searches them, and kills a node. On a terminal the
# cluster then runs until Ctrl-C.
set -euo pipefail
bin=$(realpath "${1:?usage: demo.sh BIN_DIR}")
tests=$(dirname "$(realpath "$0")")
# shellcheck source=tests/demo_cluster.sh
source "$tests/demo_cluster.sh"
PATH=$bin:$PATH
cd "$scratch"

bold='' plain=''
[[ -t 1 && -z ${NO_COLOR:-} && ${TERM:-dumb} != dumb ]] && bold=$'\e[1m' plain=$'\e[0m'

say() { printf '\n%s# %s%s\n' "$bold" "$*" "$plain"; }

# Prints a command line and runs it.
show() {
  echo "\$ $1"
  eval "$1" 2>&1
}

# Like show, without the CLI's hint on how to get the next page.
search() {
  echo "\$ trifecta search $1"
  eval "trifecta --quiet search $1"
}

say "Start three nodes. Each word is stored on all three."
start_node 1
start_node 2 1
start_node 3 1
export TRIFECTA_NODES=${addresses[1]},${addresses[2]},${addresses[3]}
trifecta health --wait 2m >/dev/null
show "trifecta cluster nodes"

say "Load WordNet's phrases, weighted by how often its definitions use them."
"$tests/demo_phrases.sh" >phrases.tsv
show "trifecta load --progress none phrases.tsv"

say "Complete a prefix. The highest weights come first."
search "compu --weights -n 3"

say "Ignore case and correct a typo."
search "'untied st' --fold --typos auto --weights -n 3"

say "Kill the first node. Searches and writes continue on the other two."
echo "\$ kill -9 ${pids[1]}"
kill_node 1
search "'south a' --fold --weights -n 3"
show "trifecta add --weight 500 'South Atlantic Ocean'"
wait_until is_down 1 2
show "trifecta cluster nodes"

say "Restart it. Its results include the word that was added while it was down."
start_node 1 2
trifecta health --wait 2m >/dev/null
search "'south a' --fold --weights -n 3 --node ${addresses[1]}"

[[ -t 0 && -t 1 ]] || exit 0
trap 'echo; exit 0' INT
say "The cluster is running. Press Ctrl-C to stop it and delete its data."
echo "Status page and search box: http://${addresses[1]}/"
echo "In another terminal:"
printf '  %q --node %s search -i new\n' "$bin/trifecta" "${addresses[1]}"
wait
