#!/bin/bash
# Starts the node of this pod. What differs from pod to pod follows from the number at the end of the pod's name.
# An upgrade changes the scripts in pods that still have their old variables, so a new variable needs a default.
set -euo pipefail

readonly id=$((FIRST_ID + ${POD_NAME##*-})) host=$POD_NAME.$NODES_DOMAIN shared=${TMPDIR:-/tmp}
roles=() listeners=() advertised=() optional=()

# listen NAME PORT [ADVERTISED_ADDRESS]
listen() {
  listeners+=("$1://:$2")
  advertised+=("$1://${3:-$host:$2}")
}

# While a cluster moves to TLS, each listener between nodes has an encrypted twin, which then takes its place.
case ${TLS_MIGRATION:-} in
  "") internal=INTERNAL controllers=CONTROLLER ;;
  listen) internal=INTERNAL controllers=CONTROLLER,CONTROLLER_TLS ;;
  connect) internal=INTERNAL_TLS controllers=CONTROLLER_TLS,CONTROLLER ;;
  done) internal=INTERNAL_TLS controllers=CONTROLLER_TLS ;;
esac
[ "$internal" = INTERNAL ] || VOTERS=${VOTERS//:9093/:9193}

# listen_to_nodes NAME PORT TWINS_PORT
listen_to_nodes() {
  [ "${TLS_MIGRATION:-}" = "done" ] || listen "$1" "$2"
  [ -z "${TLS_MIGRATION:-}" ] || listen "$1_TLS" "$3"
}

joined() { local IFS=,; echo "$*"; }

# The broker reads key and certificate from one file, and notices when that is replaced.
copy_keystore() {
  (umask 077 && cd "$TLS_FOLDER/..data" && cat tls.key <(echo) tls.crt >"$shared/keystore.new") || return
  cmp -s "$shared/keystore.new" "$shared/keystore.pem" || mv "$shared/keystore.new" "$shared/keystore.pem"
}

if [ "$COMPONENT" = broker ]; then
  roles+=(broker)
  listen CLIENT 9092
  listen_to_nodes INTERNAL 9094 9194
fi

if [[ ,$VOTERS == *,$id@* ]]; then
  roles+=(controller)
  listen_to_nodes CONTROLLER 9093 9193
fi

if [ -n "${EXTERNAL_HOST:-}" ]; then
  outside=${EXTERNAL_HOST//\{id\}/$id}
  [[ $outside != *:* ]] || outside=[$outside]
  listen EXTERNAL 9095 "$outside:${EXTERNAL_PORT:-$((EXTERNAL_FIRST_PORT + id))}"
fi

if [ -n "${SASL_MECHANISMS:-}" ]; then
  optional+=("sasl.enabled.mechanisms=$SASL_MECHANISMS")
fi

if [ -n "${JOURNAL_FOLDER:-}" ]; then
  optional+=("log.flush.journal.dir=$JOURNAL_FOLDER")
fi

if [ -s "$shared/rack" ]; then
  optional+=("broker.rack=$(<"$shared/rack")")
fi

if [ -n "${TLS_FOLDER:-}" ]; then
  copy_keystore
  while sleep 10; do copy_keystore || true; done &
fi

readonly of_clients=CLIENT:$CLIENT_PROTOCOL,EXTERNAL:$CLIENT_PROTOCOL
readonly of_nodes=INTERNAL:$NODE_PROTOCOL,CONTROLLER:$NODE_PROTOCOL,INTERNAL_TLS:SSL,CONTROLLER_TLS:SSL
exec fastlog server "${SERVER_PROPERTIES:-/etc/fastlog/server.properties}" --override \
  "node.id=$id" \
  "cluster.id=$CLUSTER_ID" \
  "process.roles=$(joined "${roles[@]}")" \
  "controller.quorum.voters=$VOTERS" \
  "listeners=$(joined "${listeners[@]}")" \
  "advertised.listeners=$(joined "${advertised[@]}")" \
  "listener.security.protocol.map=$of_clients,$of_nodes" \
  "inter.broker.listener.name=$internal" \
  "controller.listener.names=$controllers" \
  "http.listeners=${HTTP_SCHEME:-http}://0.0.0.0:9644${HTTPS_PORT:+,https://0.0.0.0:$HTTPS_PORT}" \
  "log.dirs=/var/lib/fastlog/data" \
  "${optional[@]}"
