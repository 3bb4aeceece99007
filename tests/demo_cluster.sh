# shellcheck shell=bash
# A temporary cluster on the loopback interface, shared by demo.sh and demo_checks.sh. The caller
# sets `bin` to the directory of the programs. Nodes and their data are removed when the shell exits.

scratch=$(mktemp -d)
addresses=()  # by node number
pids=()
trap remove_cluster EXIT

# The caller's own settings must not redirect these programs to a real cluster.
unset "${!TRIFECTA_@}" "${!TRIFECTAD_@}"
export TRIFECTA_CONFIG=/dev/null TRIFECTAD_CONFIG=/dev/null

remove_cluster() {
  local n
  for n in "${!pids[@]}"; do kill_node "$n"; done
  rm -rf "$scratch"
}

# Repeats a command until it succeeds. The deadline allows for a heavily loaded machine.
wait_until() {
  local deadline=$((SECONDS + 240))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || return 1
    sleep 0.2
  done
}

# at N ARGUMENT...: runs the CLI against node N.
at() { "${bin:?}/trifecta" --node "${addresses[$1]}" "${@:2}"; }

# read_address N SEED: takes the port that the system chose for node N from the node's log.
read_address() {
  addresses[$1]=$(grep -oE '127\.0\.0\.1:[1-9][0-9]*' "$scratch/log$1" | grep -vxF "$2" | sed -n 1p)
  [[ -n ${addresses[$1]} ]]
}

# start_node N [SEED]: starts node N in its own zone, with node SEED as its seed, and waits until it
# is ready. A restarted node keeps its address.
start_node() {
  local n=$1 seed=${2:+${addresses[$2]}}
  "${bin:?}/trifectad" --data-dir "$scratch/node$n" --listen "${addresses[n]:-127.0.0.1:0}" \
    --zone "z$n" ${seed:+--seeds "$seed"} 2>>"$scratch/log$n" &
  pids[n]=$!
  wait_until read_address "$n" "$seed" && at "$n" ping --count 1 --wait 2m >/dev/null && return
  echo "node $n did not become ready; its log ends with:" >&2
  tail "$scratch/log$n" >&2
  exit 1
}

kill_node() {
  { kill -9 "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || true
  unset "pids[$1]"
}

# cluster-status exits with 1 while the cluster is degraded.
status_json() { at "$1" cluster-status --json || true; }

# node_json N OBSERVER: the fields of node N, as node OBSERVER reports them.
node_json() { status_json "$2" | grep -o "\"address\":\"${addresses[$1]}\",\"zone\"[^}]*"; }

# is_down N OBSERVER
is_down() { [[ $(node_json "$1" "$2") == *'"state":"down"'* ]]; }
