#!/bin/sh
# The main process of a node's pod: runs trifectad with the arguments given, and adapts it to a
# StatefulSet, which restarts every process that exits and keeps the volumes of removed pods.
set -u
run=/run/trifecta # outlives the container, but not the pod
data=$TRIFECTAD_DATA_DIR
daemon='' stopping='' signalled=''

trap 'stopping=1 signalled=1; [ -z "$daemon" ] || kill -TERM "$daemon"' TERM INT

# A sleep that a signal interrupts.
pause() {
  [ -n "$stopping" ] || { sleep "$1" & wait $!; }
  [ -z "$stopping" ] || exit 0
}

use_optional_secrets() {
  auth=/etc/trifecta/auth
  [ ! -e $auth/read-token ] || export TRIFECTAD_READ_TOKEN_FILE=$auth/read-token
  [ ! -e $auth/scoped-tokens ] || export TRIFECTAD_SCOPED_TOKEN_FILE=$auth/scoped-tokens
  [ ! -e $auth/peer-token ] || export TRIFECTAD_PEER_TOKEN_FILE=$auth/peer-token
  [ ! -e $auth/search-key ] || export TRIFECTAD_SEARCH_KEY_FILE=$auth/search-key
  [ ! -e $auth/revoked-keys ] || export TRIFECTAD_REVOKED_KEY_FILE=$auth/revoked-keys
}

# trifectad ignores a seed whose name does not exist, so pods that are scheduled far apart in time
# would each bootstrap a cluster. A new node therefore starts only if all seeds have an address, or
# if one of them is ready.
seeds_are_known() {
  missing=''
  for seed in $(echo "$TRIFECTAD_SEEDS" | tr , ' '); do
    curl --silent --fail --insecure --noproxy '*' --max-time 2 --output /dev/null \
      "${TRIFECTA_NODES%%://*}://$seed/ready"
    case $? in
      0) return 0 ;;
      6 | 28) nslookup "${seed%:*}" >/dev/null 2>&1 || missing="$missing ${seed%%.*}" ;;
    esac
  done
  [ -z "$missing" ]
}

await_seeds() {
  reported=''
  while true; do
    TRIFECTAD_SEEDS=$(cat /etc/trifecta/chart/seeds)
    export TRIFECTAD_SEEDS
    if [ -e "$data/ring" ] || seeds_are_known; then return; fi
    [ "$missing" = "$reported" ] || echo "waiting for the DNS names of these pods:$missing"
    reported=$missing
    pause 1
  done
}

secrets_checksum() { cat /etc/trifecta/auth/* /etc/trifecta/tls/* 2>/dev/null | sha256sum; }

# The kubelet updates mounted Secrets, but sends no signal.
reload_on_new_secrets() {
  while sleep 5; do
    current=$(secrets_checksum)
    [ "$current" = "$loaded" ] || kill -HUP "$daemon"
    loaded=$current
  done
}

# Sets `status`, and leaves the last error of the log in $run/last-error.
run_daemon() {
  rm -f $run/idle $run/log
  mkfifo $run/log
  # In every log format, the level is within the first 50 characters.
  awk -v file=$run/last-error '{ print; fflush() } substr($0, 1, 50) ~ /error|^<3>/ { last = $0 }
    END { print last >file }' <$run/log >&2 &
  logger=$!
  loaded=$(secrets_checksum)
  trifectad "$@" 2>$run/log &
  daemon=$!
  [ -z "$stopping" ] || kill -TERM $daemon
  reload_on_new_secrets &
  reloader=$!
  while true; do
    signalled=''
    wait $daemon
    status=$?
    [ -n "$signalled" ] || break
  done
  daemon=''
  kill $reloader
  wait $logger
}

# Status 77 has other causes, which need an operator. So does `former`: it has words that an
# earlier release had not finished merging.
has_left() {
  [ "$status" = 77 ] && [ ! -e "$data/former" ] &&
    grep -q 'has permanently left the cluster' $run/last-error
}

# Makes room for a new node. Only a decommission that trifectad has recorded allows erasing data.
retire_directory() {
  if [ -e "$data/decommissioned" ]; then
    echo "this volume belongs to a decommissioned node; emptying it to join as a new node"
    mv "$data" "$data.left"
  else
    kept=$(mktemp -d "$data.removed-XXXXXX") && mv -T "$data" "$kept" &&
      echo "this volume belongs to a node that left without completing a decommission; keeping its directory and joining as a new node"
  fi
}

report_kept_directories() {
  for kept in "$data".removed-*; do
    [ ! -e "$kept" ] ||
      echo "$kept may hold writes that the cluster lacks: 'trifecta check $kept' lists its collections, and 'trifecta [-C NAME] check --ndjson $kept' prints one for 'trifecta [-C NAME] load', which overwrites newer changes; delete it afterwards"
  done
}

use_optional_secrets
while true; do
  touch $run/idle
  rm -rf "$data.left"
  report_kept_directories
  await_seeds
  run_daemon "$@"
  [ -z "$stopping" ] || exit "$status"
  if [ "$status" = 0 ]; then
    # A decommission ends this way. The next start confirms it.
    touch $run/exited
  elif ! has_left; then
    exit "$status"
  elif [ -e $run/exited ]; then
    echo "this node is decommissioned and the pod is idle; to rejoin instead of scaling down, delete the pod"
    touch $run/idle
    while true; do pause 3600; done
  else
    retire_directory || exit
  fi
done
