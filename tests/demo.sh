#!/usr/bin/env bash
# Usage: demo.sh BIN_DIR
# `./dev demo`: starts three nodes, loads Debian's packages, searches them, and kills a node. On a
# terminal the cluster then runs until Ctrl-C.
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
  echo "\$ trifecta -C packages search $1"
  eval "trifecta --quiet -C packages search $1"
}

say "Start three nodes. Each item is stored on all three."
start_node 1
start_node 2 1
start_node 3 1
export TRIFECTA_NODES=${addresses[1]},${addresses[2]},${addresses[3]}
trifecta health --wait 2m >/dev/null
show "trifecta cluster nodes"

say "Load Debian's packages, weighted by how many others depend on them."
"$tests/demo_packages.sh" >packages.ndjson
show "trifecta -C packages load --items --progress none packages.ndjson"

say "Find them by any words of name or description, in any order. An exact name is first."
search "git -n 1"
search "'control revis' -n 1"

say "Typos are corrected, and tags filter."
search "'compresion fast' -n 1"
search "gnu --tag section=shells -n 1"

say "Kill the first node. Searches and writes continue on the other two."
echo "\$ kill -9 ${pids[1]}"
kill_node 1
search "'shell bourne' -n 1"
show "trifecta -C packages add 'trifecta - distributed autocomplete database' --id trifecta"
wait_until is_down 1 2
show "trifecta cluster nodes"

say "Restart it. Its results include the package that was added while it was down."
start_node 1 2
trifecta health --wait 2m >/dev/null
search "'database autocomp' -n 1 --node ${addresses[1]}"

[[ -t 0 && -t 1 ]] || exit 0
trap 'echo; exit 0' INT
say "The cluster is running. Press Ctrl-C to stop it and delete its data."
echo "Status page and search box: http://${addresses[1]}/#collection=packages"
echo "In another terminal:"
printf '  %q --node %s -C packages search -i edit\n' "$bin/trifecta" "${addresses[1]}"
wait
