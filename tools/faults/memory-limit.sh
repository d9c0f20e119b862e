#!/usr/bin/env bash
# Runs a broker under a memory limit, floods it (flood.py), and prints the most memory that it had. Fails if it was
# killed, lost a record, or let a bystander wait too long. Not part of the test run; leaves nothing behind.
#
#   ./tools/faults/memory-limit.sh [MiB, default 256] [seconds of each flood, default 15] [KEY=VALUE...]
#
# The limit is a cgroup below this shell's own. Where none can be made, it is the runtime's heap limit, and the peak of the
# resident memory is held against it. FASTLOG_SERVER names an executable to use in place of a new build. FLOODS, a
# regular expression, picks floods by their names. It needs openssl, and a hard limit of more than 10,000 open files.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

readonly mebibytes="${1:-256}" seconds="${2:-15}" overrides=("${@:3}")
give_up() { printf 'memory-limit: %s\n' "$*" >&2; exit 1; }
[[ $mebibytes =~ ^[1-9][0-9]*$ && $seconds =~ ^[1-9][0-9]*$ ]] || give_up "MiB and seconds must be whole numbers from 1 on"
readonly bytes=$((mebibytes << 20)) server="${FASTLOG_SERVER:-artifacts/bin/FastLog.Server/release/fastlog}"
[ -n "${FASTLOG_SERVER:-}" ] || dotnet build src/FastLog.Server -c Release -v q --nologo </dev/null >&2

mkdir -p artifacts
data=$(mktemp -d -p "$PWD/artifacts")
broker='' follower='' group=''
clean_up() {
  for node in $follower $broker; do { kill -KILL "$node" && wait "$node"; } 2>/dev/null || true; done
  [ -z "$group" ] || rmdir "$group"
  rm -rf "$data"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# make_group PARENT FILE: a cgroup with the limit in that file.
make_group() {
  [ -e "$1/cgroup.procs" ] && mkdir "$1/fastlog-$$" 2>/dev/null || return 1
  if [ -e "$1/fastlog-$$/$2" ] && echo "$bytes" >"$1/fastlog-$$/$2"; then group="$1/fastlog-$$"; else rmdir "$1/fastlog-$$"; fi
  [ -n "$group" ]
}
if make_group "/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)" memory.limit_in_bytes; then
  echo "limit: $mebibytes MiB in a cgroup of version 1"
  # Version 1 counts socket buffers apart, and only once they have a limit.
  echo "$((bytes * 16))" >"$group/memory.kmem.tcp.limit_in_bytes" 2>/dev/null || true
elif make_group "/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)" memory.max; then
  echo "limit: $mebibytes MiB in a cgroup of version 2"
else
  echo "limit: no cgroup can be made here, so the heap gets half of $mebibytes MiB"
fi

readonly host=127.0.0.1
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=flood \
  -addext "subjectAltName=IP:$host" -keyout "$data/key.pem" -out "$data/certificate.pem" 2>/dev/null
cat "$data/key.pem" "$data/certificate.pem" >"$data/keystore.pem"
# The nodes must know the controller's port before they start.
read -r port tls_port controller_port < <(python3 -c '
import socket, sys
print(*[one.getsockname()[1] for one in [socket.create_server((sys.argv[1], 0)) for _ in range(3)]])' "$host")
# The nodes have a listener of their own, because max.connections does not hold for that one.
readonly of_both=(
  cluster.id=bWVtb3J5LWxpbWl0LXNoAA "controller.quorum.voters=1@$host:$controller_port" controller.listener.names=CONTROLLER
  listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT inter.broker.listener.name=NODES
  http.listeners= log.segment.bytes=67108864 log.retention.bytes=134217728 log.retention.check.interval.ms=1000
  log.initial.task.delay.ms=0 log.segment.delete.delay.ms=0 offsets.topic.replication.factor=1
)

# wait_for PID FILE: returns when that node has said in that file that it is ready.
wait_for() {
  until grep -sq 'ready on PLAINTEXT' "$2"; do
    kill -0 "$1" 2>/dev/null || give_up "a node did not start: $(cat "$2")"
    sleep 0.1
  done
}
(
  if [ -n "$group" ]; then echo "$BASHPID" >"$group/cgroup.procs"; else export "DOTNET_GCHeapHardLimit=$(printf %x $((bytes / 2)))"; fi
  exec "$server" server --override node.id=1 process.roles=broker,controller "log.dirs=$data/logs" \
    "listeners=PLAINTEXT://$host:$port,SSL://$host:$tls_port,NODES://$host:0,CONTROLLER://$host:$controller_port" \
    "ssl.keystore.location=$data/keystore.pem" "${of_both[@]}" "${overrides[@]}"
) >"$data/output" 2>&1 &
broker=$!
# The follower has no limit. It holds a replica of one topic, for the flood that slows it down.
"$server" server --override node.id=2 process.roles=broker "log.dirs=$data/follower" \
  "listeners=PLAINTEXT://$host:0,NODES://$host:0" "${of_both[@]}" >"$data/follower-output" 2>&1 &
follower=$!
wait_for "$broker" "$data/output"
wait_for "$follower" "$data/follower-output"
grep -o 'Found .*limit.*' "$data/output" || true

failed=false
CGROUP=$group python3 tools/faults/flood.py \
  "$host" "$port" "$tls_port" "$data/certificate.pem" "$seconds" "$broker" "$follower" "$mebibytes" || failed=true
grep -q '^VmHWM' "/proc/$broker/status" 2>/dev/null || give_up "the broker has ended: $(tail -n 5 "$data/output")"

peak=$(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$broker/status")
echo "most resident memory, with the pages of its code: $peak MiB"
[ ! -e "$group/memory.kmem.tcp.max_usage_in_bytes" ] ||
  echo "most socket buffers: $(($(cat "$group/memory.kmem.tcp.max_usage_in_bytes") >> 20)) MiB"
echo "closed for standing still: $(grep -c 'while others waited' "$data/output")"
! grep -m 3 -E 'OutOfMemory|ERROR' "$data/output" || give_up "the broker ran out of memory or logged an error"
[ -n "$group" ] || [ "$peak" -le "$mebibytes" ] || give_up "the broker had more than $mebibytes MiB"
! $failed || give_up "the broker did not serve as it should"
echo "the broker lives"
