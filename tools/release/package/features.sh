# shellcheck shell=bash
# A secured cluster of three nodes, with the features whose libraries use reflection or native code. The tests run on
# the JIT, so only this shows that the packaged executable has what they need. It runs like a script of pages/.

readonly password='a long password' registry=https://localhost:22014

# configure N: the node's ports are 220N1 to 220N6.
configure() {
  mkdir "node$1"
  blocks properties security.md "Connections between nodes" |
    sed "s,//:9093,//localhost:220${1}1,; s,//:9094,//localhost:220${1}2,; s,//:9095,//localhost:220${1}3," |
    sed "s,=keys/,=$PWD/keys/," >"node$1/server.properties"
  cat >>"node$1/server.properties" <<END
node.id=$1
process.roles=broker,controller
controller.quorum.voters=1@localhost:22013,2@localhost:22023,3@localhost:22033
log.dirs=$PWD/node$1/data
sasl.enabled.mechanisms=SCRAM-SHA-512
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
schema.registry.listeners=https://localhost:220${1}4
http.listeners=https://localhost:220${1}5
rest.proxy.listeners=https://localhost:220${1}6
fastlog.remote.storage.url=file://$PWD/store
remote.log.manager.task.interval.ms=500
log.initial.task.delay.ms=0
log.retention.check.interval.ms=500
END
  quietly fastlog storage format -t "$cluster" -c "node$1/server.properties" \
    --add-scram "SCRAM-SHA-512=[name=admin,password=$password]" \
    --add-scram "SCRAM-SHA-512=[name=alice,password=$password]"
}

# login USER: prints a client's properties.
login() {
  commands security.md "Secure a broker" 2 | sed -n "s/\"admin\"/\"$1\"/; /^[a-z.]*=/p"
  printf '%s\n' "schema.registry.url=$registry" basic.auth.credentials.source=SASL_INHERIT
}

https() { curl -fsS --cacert keys/ca.pem -b cookies -c cookies "https://localhost:22015/$1" "${@:2}"; }
orders() { seq -f '{"id":%g,"item":"tea"}' 100; }

# round_trip TOPIC FILE SCHEMA
round_trip() {
  echo "$3" >"$2"
  quietly fastlog topic create "$1"
  quietly fastlog schema register "$1-value" "$2"
  orders | quietly fastlog produce "$1" --value-schema latest
  expect "records are encoded and decoded by $2" "$(orders)" fastlog consume "$1" --decode
}

quietly fastlog tls dev keys
openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=node -CA keys/ca.pem -CAkey keys/ca-key.pem -keyout - \
  -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:false >keys/node.pem 2>/dev/null
mkdir store
cluster=$(fastlog storage random-uuid)
for n in 1 2 3; do configure $n; done
start node1 node2 node3
login admin >admin.properties
export FASTLOG_COMMAND_CONFIG=admin.properties FASTLOG_BOOTSTRAP_SERVER=localhost:22011
quietly fastlog cluster health --wait 60

round_trip avro order.avsc \
  '{"type":"record","name":"Order","fields":[{"name":"id","type":"int"},{"name":"item","type":"string"}]}'
round_trip protobuf order.proto 'syntax = "proto3"; message Order { int32 id = 1; string item = 2; }'
round_trip json order.schema.json '{"type":"object","properties":{"id":{"type":"integer"},"item":{"type":"string"}}}'
quietly fastlog table create avro --values schema --commit-interval-ms 1000

expect "the console asks for a login" "*401*" https api/v1/topics
quietly https api/v1/session --json "{\"user\": \"admin\", \"password\": \"$password\"}"
expect "and then lists the topics" '*"name":"protobuf"*' https api/v1/topics

quietly fastlog topic create web
proxy() { curl -fsS --cacert keys/ca.pem -u "admin:$password" "https://localhost:22026/$1" "${@:2}"; }
expect "the REST proxy registers a schema and writes" '*"offset":0*' proxy topics/web \
  -H 'Content-Type: application/vnd.kafka.avro.v2+json' -d '{"value_schema": "\"int\"", "records": [{"value": 7}]}'
expect "also in version 3" '*"offset":1*' proxy v3/clusters/any/topics/web/records \
  --json '{"value": {"type": "json", "data": 8}}'
expect "and reads" '*"value":"OA=="*' proxy 'topics/web/partitions/0/records?offset=0'

login alice >alice.properties
expect "a user without an ACL is refused" "*TOPIC_AUTHORIZATION_FAILED*" \
  fastlog consume avro --command-config alice.properties

quietly fastlog topic create events --config remote.storage.enable=true --config local.retention.ms=1 \
  --config segment.bytes=16384
seq 10000 | quietly fastlog produce events --batch-size 4096
lacks_first_segment() { compgen -G "$1/*.log" && [ ! -e "$1/00000000000000000000.log" ]; }
for n in 1 2 3; do eventually lacks_first_segment node$n/data/events-0; done
expect "a tiered topic outlasts its local segments" "$(seq 10000)" fastlog consume events

has_all_rows() { fastlog table describe avro --json | jq -e '.rows == 100'; }
eventually has_all_rows
expect "a table has all its rows in Parquet files" "*.parquet*" find store/iceberg -name '*.parquet'
expect "and typed columns" '*"name":"id","required":false,"type":"int"*' \
  https iceberg/v1/namespaces/fastlog/tables/avro -u "admin:$password"

quietly fastlog debug bundle node1/server.properties --file bundle.tar.gz
tar -xzf bundle.tar.gz
expect "the debug bundle lacks no JSON file" 0 grep -c '\.json' fastlog-bundle-*/missing.txt
expect "and none of them is empty" true jq -s 'all(length > 0)' fastlog-bundle-*/{,cluster/,cluster/*/}*.json
