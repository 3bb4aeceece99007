#!/bin/sh
# Usage: entrypoint [OPTION...]
# Runs trifectad. A lone node with an empty data directory gets secrets, unless its configuration is
# valid without them.
set -eu
if ! trifectad --print-config "$@" >/dev/null 2>&1 &&
   config=$(trifectad --print-config --create-secrets "$@" 2>/dev/null); then
  directory=$(echo "$config" | sed -n 's/^data_dir *= *"\([^"]*\)".*/\1/p')
  if echo "$config" | grep -q '^seeds *= *\[\]' && [ -z "$(ls -A "$directory" 2>/dev/null)" ]; then
    set -- --create-secrets "$@"
  fi
fi
exec trifectad "$@"
