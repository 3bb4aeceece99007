#!/bin/sh
# Usage: healthcheck [ready|live]
# Succeeds if the node in this container is ready (the default), or merely responds. The address and
# scheme come from the node's environment and configuration file.
set -eu
config=$(trifectad --print-config --allow-anonymous)  # the token may come from an option
setting() { echo "$config" | sed -n "s/^$1 *= *\"\([^\"]*\)\".*/\1/p"; }

address=$(setting listen | sed 's/^0\.0\.0\.0:/127.0.0.1:/; s/^\[::\]:/[::1]:/')
scheme=http
[ -z "$(setting tls_cert_file)" ] || scheme=https
# The certificate does not name the loopback address, and the request carries no secret.
exec curl --silent --show-error --fail-with-body --insecure --noproxy '*' --globoff --max-time 4 \
  "$scheme://$address/${1:-ready}"
