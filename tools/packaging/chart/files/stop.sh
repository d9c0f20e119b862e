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

# The kubelet stops renewing the tokens of a terminating pod, so only a new pod can reach the object store again.
has_lost_identity() {
  local file expiry
  for file in "${AZURE_FEDERATED_TOKEN_FILE:-}" "${AWS_WEB_IDENTITY_TOKEN_FILE:-}" \
    "${AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE:-}"; do
    [ -r "$file" ] || continue
    # base64 complains of a token's missing padding, but decodes it.
    expiry=$(cut -d . -f 2 "$file" | tr _- /+ | base64 -d 2>/dev/null | sed -nE 's/.*"exp": *([0-9]+).*/\1/p') || true
    if [ -n "$expiry" ] && [ "$expiry" -lt "$(date +%s)" ]; then
      # Cached credentials can outlast the token by hours.
      [[ $(fastlog cluster health 2>&1) != *"tiered storage fails on broker $id:"* ]] || return 0
    fi
  done
  return 1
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

  if [ "${STOP_WITHOUT_IDENTITY:-false}" = true ] && has_lost_identity; then
    echo "Stopping although the cluster needs this node: its cloud token has expired, and tiered storage fails." >&2
    exit "$code"
  fi

  if is_service_gone; then misses=$((misses + 1)); else misses=0; fi
  sleep 1
done
