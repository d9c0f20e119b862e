#!/bin/bash
# Runs before the node gets SIGTERM, and waits until the cluster can do without it.
set -euo pipefail

readonly id=$((FIRST_ID + ${POD_NAME##*-})) round_seconds=10

# Nobody depends on a node that hangs or has not joined the cluster. The certificate does not name this address.
is_serving() {
  curl -fs --insecure --noproxy '*' --max-time 30 -o /dev/null "${HTTP_SCHEME:-http}://127.0.0.1:9644/healthz"
}

# After an uninstall the other nodes never return. It shows in a DNS that works and no longer knows their Service.
is_service_gone() {
  ! getent hosts "$NODES_DOMAIN" >/dev/null && getent hosts "kubernetes.default.${NODES_DOMAIN#*.*.}" >/dev/null
}

misses=0
while [ "$misses" -lt 3 ] && is_serving; do
  left=$((SAFE_WAIT_SECONDS > SECONDS ? SAFE_WAIT_SECONDS - SECONDS : 0)) code=0
  report=$(fastlog cluster safe-to-stop "$id" --wait $((left < round_seconds ? left : round_seconds)) 2>&1) || code=$?
  # Exit code 3 says that the stop interrupts only what has no redundancy anyway.
  [ "$code" -ne 3 ] || code=0
  if [ "$code" -eq 0 ] || [ "$SECONDS" -ge "$SAFE_WAIT_SECONDS" ]; then
    echo "$report"
    exit "$code"
  fi

  if is_service_gone; then misses=$((misses + 1)); else misses=0; fi
  sleep 1
done
