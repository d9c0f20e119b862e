# shellcheck shell=bash
# cluster.md. A host is a loopback address and a folder, which stands in for its /data.

export FASTLOG_BOOTSTRAP_SERVER=host1:9092
cluster=$(fastlog storage random-uuid)
ids="s/CLUSTER_ID/$cluster/; $(for n in 1 2 3; do echo "s/ID_$n/$(fastlog storage random-uuid)/"; done)"

# configure N [SED_SCRIPT]: makes an empty host with the page's properties.
configure() {
  rm -rf "host$1" && mkdir "host$1"
  blocks properties cluster.md "Three nodes" |
    sed "s/node.id=1/node.id=$1/; /^listeners/s/host1/host$1/g; s,/data,$PWD/host$1,; ${2:-}" \
      >"host$1/server.properties"
}
format() { quietly fastlog storage format -t "$cluster" -c "host$1/server.properties" "${@:2}"; }
format_voter() { (cd "host$1" && FILL="/^fastlog server/d; $ids" follow cluster.md "Three nodes"); }
fill_orders() {
  quietly fastlog topic create orders --partitions 4 --replication-factor "$1"
  seq 1000 | quietly fastlog produce orders --partition 0
}
expect_orders() {
  quietly fastlog cluster health --wait 60
  expect "$1" "$(seq 1000)" fastlog consume orders
}

check_three_nodes() {
  for n in 1 2 3; do
    configure $n
    format_voter $n
  done
  start host1 host2 host3
  fill_orders 3
  configure 4
  format 4 --no-initial-controllers
  start host4
  follow cluster.md "Add a broker"
  follow cluster.md "Remove a broker"
  follow cluster.md "Cordon a broker"
  follow cluster.md "Automatic balancing"
  stop host2
  (cd host4 && follow cluster.md "Replace a controller")
  quietly fastlog cluster drain 2 --execute
  quietly fastlog cluster unregister 2
  expect_orders "records outlast the change of nodes"
}

check_controllers_apart() {
  for n in 1 2 3; do
    configure $n 's/broker,//; s/PLAINTEXT[^,]*,//'
    format_voter $n
  done
  configure 4 's/,controller//; s/,CONTROLLER.*//'
  format 4
  start host1 host2 host3 host4
  fill_orders 1
  expect_orders "followed cluster.md: Dedicated controllers"
  stop host4
  expect "controllers answer without a broker" "*host3*" fastlog cluster describe --bootstrap-controller host1:9093
}

check_growth() {
  configure 1 '/controller/d; s/,CONTROLLER.*//'
  start host1
  fill_orders 1
  stop host1
  blocks properties cluster.md "Three nodes" | sed '/log.dirs/d; s/,host2.*//' >>host1/server.properties
  start host1
  cluster=$(fastlog cluster describe --json | jq -r .clusterId)
  for n in 2 3; do
    configure $n
    format $n --no-initial-controllers
    start host$n
    quietly fastlog cluster add-controller -c host$n/server.properties -b host1:9092
  done
  follow cluster.md "From one node to three"
  expect_orders "one node has grown to three"
  stop host1
  expect "the new nodes serve its records" "$(seq 1000)" fastlog consume orders -b host2:9092
}

check_three_nodes
kill_brokers
FASTLOG_BOOTSTRAP_SERVER=host4:9092 check_controllers_apart
kill_brokers
check_growth
