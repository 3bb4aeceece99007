#!/bin/sh
# Runs before each upgrade and rollback. Decommissions, highest first, the members whose pods the
# release is about to remove. A failure stops the release, and no pod is removed.
set -u

refuse() {
  echo "cannot scale down to $REPLICAS nodes: $*" >&2
  exit 1
}

while true; do
  if ! members=$(trifecta cluster nodes); then
    # An upgrade that removes no pod must be able to repair a cluster that is down.
    nslookup "$NAME-$REPLICAS.$DOMAIN" >/dev/null 2>&1 || exit 0
    refuse "the cluster does not respond; retry when it is healthy, and change no Secret's name in the same upgrade"
  fi
  last=$(echo "$members" | awk '{ print $2 }' |
    sed -n "s/^$NAME-\([0-9]*\)\.$DOMAIN:8000\$/\1/p" | sort -n | tail -n 1)
  [ "${last:-0}" -ge "$REPLICAS" ] || exit 0
  trifecta health --wait "$HEALTH_WAIT" ||
    refuse "the cluster is not healthy; bring all its pods back, or run 'trifecta cluster remove' for a node that is permanently lost"
  trifecta cluster decommission "$NAME-$last.$DOMAIN:8000" ||
    refuse "$NAME-$last was not decommissioned; fix the cause above and retry"
done
