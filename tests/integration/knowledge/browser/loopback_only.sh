#!/bin/sh
# Runs a command in a network namespace that has only loopback.
if ! unshare --map-root-user --net true; then
  echo "skipped: network namespaces are not available"
  exit 77
fi
exec unshare --map-root-user --net sh -ec 'ip link set lo up; exec "$@"' sh "$@"
