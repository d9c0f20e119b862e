#!/usr/bin/env bash
# Runs a broker under a memory limit, floods it (flood.py), and prints the most memory that it had. Fails if it was
# killed, stopped answering, or lost a record. Not part of the test run; leaves nothing behind.
#
#   ./tools/faults/memory-limit.sh [MiB, default 256] [seconds of each flood, default 15] [KEY=VALUE...]
#
# The limit is a cgroup below this shell's own. Where none can be made, it is the runtime's heap limit, and the peak of the
# resident memory is held against it. FASTLOG_SERVER names an executable to use in place of a new build.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

readonly mebibytes="${1:-256}" seconds="${2:-15}" overrides=("${@:3}")
give_up() { printf 'memory-limit: %s\n' "$*" >&2; exit 1; }
[[ $mebibytes =~ ^[1-9][0-9]*$ && $seconds =~ ^[1-9][0-9]*$ ]] || give_up "MiB and seconds must be whole numbers from 1 on"
readonly bytes=$((mebibytes << 20)) server="${FASTLOG_SERVER:-artifacts/bin/FastLog.Server/release/fastlog}"
[ -n "${FASTLOG_SERVER:-}" ] || dotnet build src/FastLog.Server -c Release -v q --nologo </dev/null >&2

mkdir -p artifacts
data=$(mktemp -d -p "$PWD/artifacts")
broker='' group=''
clean_up() {
  [ -z "$broker" ] || { kill -KILL "$broker" && wait "$broker"; } 2>/dev/null || true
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

(
  if [ -n "$group" ]; then echo "$BASHPID" >"$group/cgroup.procs"; else export "DOTNET_GCHeapHardLimit=$(printf %x $((bytes / 2)))"; fi
  exec "$server" server --override listeners=PLAINTEXT://127.0.0.1:0 http.listeners= "log.dirs=$data/logs" \
    log.segment.bytes=67108864 log.retention.bytes=134217728 log.retention.check.interval.ms=1000 \
    log.initial.task.delay.ms=0 log.segment.delete.delay.ms=0 "${overrides[@]}"
) >"$data/output" 2>&1 &
broker=$!
until port=$(grep -soP 'ready on PLAINTEXT://127.0.0.1:\K[0-9]+' "$data/output"); do
  kill -0 "$broker" 2>/dev/null || give_up "the broker did not start: $(cat "$data/output")"
  sleep 0.1
done
grep -o 'Found .*limit.*' "$data/output" || true

export FASTLOG_BOOTSTRAP_SERVER="127.0.0.1:$port"
"$server" topic create flood --partitions 4 >/dev/null
"$server" topic create repacked --partitions 4 --config compression.type=lz4 >/dev/null
"$server" topic create probe --partitions 1 >/dev/null
failed=false
python3 tools/faults/flood.py "$port" "$seconds" "$broker" || failed=true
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
