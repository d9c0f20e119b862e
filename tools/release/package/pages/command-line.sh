# shellcheck shell=bash
# The tables of command-line.md. deb.sh has Records, Groups and Configs, and cluster.sh the change of nodes.

# pick HEADING [PATTERN]: prints the examples that match. FILL is a sed script for what the reader has to fill in.
pick() { examples command-line.md "$1" | grep -E -e "${2:-}" | sed "${FILL:-}" || fail "no such example: $*"; }

# try HEADING [PATTERN]: runs them. One that asks for a password gets "secret".
try() {
  local picked example
  picked=$(pick "$@")
  while read -r example; do quietly bash -o pipefail -c "$example" <<<secret; done <<<"$picked"
  echo "ok  ran $(wc -l <<<"$picked") of command-line.md: $1${2:+ ($2)}"
}

# serve HEADING PATTERN: starts an example that runs until `stop .`.
serve() {
  : >server.log
  bash -c "$(pick "$@")" >>server.log 2>&1 &
  brokers[.]=$!
  eventually grep -E ' ready (on|in) ' server.log
}

check_one_broker() {
  touch server.properties
  serve Broker 'fastlog server'
  expect "doctor reads the file" "*fdatasync*" bash -c "$(pick Broker doctor)"
  seq 1200 | quietly fastlog produce orders
  FILL="s|FILE.log|/data/fastlog/orders-0/00000000000000000000.log|" try Files
  try Load
  stop .

  echo log.dirs=/data/fastlog,/disk2 >server.properties
  start .
  try Broker log-dirs
  eventually test -d /disk2/orders-0
}

# A producer whose input has no end keeps its transaction open, at the offset that the page names.
check_transactions() {
  fastlog produce orders --transactional-id import < <(echo open && sleep 60) >/dev/null 2>&1 &
  eventually bash -c 'fastlog consume orders --read-uncommitted | grep open'
  echo later | quietly fastlog produce orders
  try Transactions 'list|describe|find-hanging'
  expect "only a hanging transaction is aborted" "*is not hanging*" bash -c "$(pick Transactions abort)"
  # A new producer with the same id aborts what the old one has left open.
  echo again | quietly fastlog produce orders --transactional-id import
  expect "readers get past the aborted transaction" "*1200?later?again" fastlog consume orders
  kill -KILL $!
  wait $! 2>/dev/null || true
}

check_completion() {
  try "Completion and man pages" 'bash|fastlog man'
  quietly zsh -fc "autoload compinit; compinit -u; $(pick "Completion and man pages" zsh)"
  quietly fish -c "$(pick "Completion and man pages" fish)"
  expect "man finds the user's pages" "$HOME/.local/*" env PATH="$HOME/.local/bin:$PATH" man -w fastlog
}

# Partition 1 of orders is on brokers 2 and 3, and the page drains broker 3.
check_drain() {
  local drain
  drain=$(pick Cluster drain)
  seq 1000 | quietly fastlog produce orders --partition 1
  expect "a drain plans to move the replica" "*orders +( )1 +( )2,3 +( )2,1 *" bash -c "$drain"
  quietly bash -c "$drain --execute"
  expect "the replica has moved" "2,1" \
    bash -c "fastlog topic describe orders --json | jq -r '.[0].partitions[1].replicas | join(\",\")'"
  expect "records outlast the drain" "$(seq 1000)" fastlog consume orders
  try Cluster uncordon
}

check_cluster() {
  local -x FASTLOG_BOOTSTRAP_SERVER
  serve Cluster demo
  FASTLOG_BOOTSTRAP_SERVER=$(grep -oP 'connect to \K\S+' server.log)
  # This topic has two replicas. With three, the other two nodes could not take them.
  try Topics 'create.*--replica-assignment'
  check_drain
  try Topics 'topic delete '
  try Topics 'create.*(--partitions|--replication-factor)|list|describe|add-partitions|replicate|alter|delete-records'
  try Cluster 'describe|health|events|quorum|elect|reassign|balance|cordon|features'
}

# Clients log in on broker:9093, over TLS. The node talks to itself without a login.
check_closed_broker() {
  FILL=s/broker.local/broker/ try "Secured clusters" 'tls dev'
  cp keys/{ca,client}.pem .
  cat >server.properties <<'END'
listeners=SASL_SSL://broker:9093,PLAINTEXT://localhost:9092,CONTROLLER://localhost:9094
listener.security.protocol.map=SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
ssl.keystore.location=keys/broker.pem
sasl.enabled.mechanisms=SCRAM-SHA-512
delegation.token.secret.key=secret
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:ANONYMOUS
END
  cat >client.properties <<'END'
security.protocol=SASL_SSL
ssl.truststore.location=ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="...";
END
  local options
  options="-t $(fastlog storage random-uuid) -c server.properties --standalone"
  FILL="s/-t CLUSTER_ID.*/$options/" try "Log directories" 'uuid|standalone|info'
  rm -r fastlog-data
  FILL="s/ \.\.\. / $options /" try "Log directories" add-scram
  start .
  try "Secured clusters" command-config

  try Profiles --from
  export FASTLOG_PROFILE=prod
  try Users 'user (add|list)|token (create|list)'
  FILL="s/ID/$(fastlog token list --json | jq -r '.[0].id')/" try Users ID
  try Profiles --user
  quietly fastlog token create
  expect "a profile logs in" "*alice*" fastlog token list
  unset FASTLOG_PROFILE
  try Users 'user delete'
  try Profiles 'certificate|describe|none|delete'
}

check_one_broker
check_transactions
check_completion
stop .
check_cluster
stop .
check_closed_broker
