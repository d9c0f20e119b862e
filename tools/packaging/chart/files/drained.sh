#!/bin/bash
# Runs in a pod of its own before an upgrade that removes brokers, and fails if one of them holds a replica, or if
# a deleted topic cannot be restored without them.
#   drained.sh BROKER...
set -euo pipefail

export FASTLOG_COMMAND_CONFIG=/tmp/client.properties
echo "$CLIENT_PROPERTIES" >"$FASTLOG_COMMAND_CONFIG"
[ ! -d /var/run/tls ] || (umask 077 && cd /var/run/tls && cat tls.key <(echo) tls.crt >/tmp/keystore.pem)

for id; do
  plan=$(fastlog cluster drain "$id" 2>&1) || true
  if [[ $plan != *"no partition has to move"* && $plan != *"there is no broker $id;"* ]]; then
    echo "$plan"
    echo "broker $id is not known to be empty: run 'fastlog cluster drain $id --execute', then upgrade again"
    exit 1
  fi
done

# One question for all, because they may have a deleted topic's replicas between them.
needing=(topic list --deleted "${@/#/--needing-broker=}")
topics=$(fastlog "${needing[@]}" --json)
if [[ $topics == *'"topicId"'* ]]; then
  fastlog "${needing[@]}"
  echo "these deleted topics need the brokers that would go: restore or purge them, or wait until they expire"
  exit 1
fi
