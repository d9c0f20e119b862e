#!/usr/bin/env bash
# Finds the lasting peak of three nodes while retention deletes, then holds 70 % of it. Prints rate, p99 and the memory
# of all nodes over time. Needs jq, ports 29092 to 29097, and 25 GB in TMPDIR. Not part of the test run.
#
#   ./runbench.sh --soak [seconds at 70 %, default 1800] [seconds at the peak, default 600]
#
# FASTLOG_SERVER names another executable than the Release build.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

readonly soak_seconds="${1:-1800}" peak_seconds="${2:-600}" segment_bytes=$((32 << 20))
readonly fastlog="${FASTLOG_SERVER:-artifacts/bin/FastLog.Server/release/fastlog}"
give_up() { printf 'soak: %s\n' "$*" >&2; exit 1; }
[[ "$soak_seconds $peak_seconds" =~ ^[1-9][0-9]*\ [1-9][0-9]*$ ]] || give_up "the durations must be whole seconds"
command -v jq >/dev/null || give_up "jq is not installed"
[ -n "${FASTLOG_SERVER:-}" ] || dotnet build src/FastLog.Server -c Release -v q --nologo >&2

scratch=$(mktemp -d)
trap '{ kill -KILL $(jobs -p) || true; wait; } 2>/dev/null; rm -rf "$scratch"' EXIT
load=(-b 127.0.0.1:29092 --topic soak --partitions 96 --record-size-bytes 1000 --json)
for id in 1 2 3; do
  "$fastlog" server --override "node.id=$id" process.roles=broker,controller cluster.id=c29hay1vZi1mYXN0bG9nIQ \
    "listeners=PLAINTEXT://127.0.0.1:$((29091 + id)),CONTROLLER://127.0.0.1:$((29094 + id))" http.listeners= \
    controller.listener.names=CONTROLLER "log.dirs=$scratch/$id" \
    controller.quorum.voters=1@127.0.0.1:29095,2@127.0.0.1:29096,3@127.0.0.1:29097 \
    log.retention.check.interval.ms=5000 log.segment.delete.delay.ms=100 >"$scratch/$id.log" 2>&1 &
  load+=(--broker-pid $!)
done
until [ "$(grep -ls ' ready on ' "$scratch"/*.log | wc -l)" = 3 ]; do
  [ "$(jobs -pr | wc -l)" = 3 ] || give_up "a node did not start: $(tail -qn 2 "$scratch"/*.log)"
  sleep 0.1
done
"$fastlog" topic create soak -b 127.0.0.1:29092 -p 96 -r 3 -c min.insync.replicas=2 \
  -c "segment.bytes=$segment_bytes" -c "retention.bytes=$segment_bytes"

# run SECONDS ROWS LOAD [OPTION...]
run() {
  "$fastlog" bench "${@:3}" "${load[@]}" --duration-seconds "$1" --timeline-ms $(($1 * 1000 / $2)) >"$scratch/result"
  printf 'second\tMB/s\tp50 ms\tp99 ms\tresident MB\n'
  jq -r ".timeline[:$2][]"' | [.atSeconds, .producedBytesCount / .seconds / 1e6,
    (.acknowledgementLatency | .p50Ms, .p99Ms), .brokerResidentBytes / 1e6] | map(round? // "-") | @tsv' "$scratch/result"
}

# Replayed requests are not retried, so a client that waits for all leaders goes first.
"$fastlog" bench produce "${load[@]}" --records 1000 >/dev/null
echo "== the peak"
run "$peak_seconds" 10 replay --connections 12 --batch-records 16 --request-partitions 8 --idempotent --groups 1

# The first half does not count: retention has little to delete yet, and virtual disks allow bursts.
rate=$(jq '.timeline[5:] | (map(.producedRecordsCount) | add) / (map(.seconds) | add) * 0.7 | round' "$scratch/result")
echo "== $rate records a second"
run "$soak_seconds" 30 end-to-end --rate "$rate" --producers 4 --consumers 4 \
  --spread sticky --batch-size-bytes 16384 --linger-ms 5
grep -hE 'WARN|ERROR' "$scratch"/*.log || true
