#!/usr/bin/env bash
# Kills brokers of a cluster of three, and the programs that write to it in transactions, while readers of committed
# records watch. After each run a checker looks at what everybody told: whether a transaction was lost, torn, doubled or
# read although it was aborted, and whether offsets went with their records. Prints a line for each run with its seed,
# which decides who is killed and when. Exit code 1 when something was wrong.
#
#   ./tools/faults/exactly-once.sh [own|kafkajs|confluent] [runs, default 20] [first seed, default by chance]
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

client=own
case "${1:-}" in
  own | kafkajs | confluent) client=$1 && shift ;;
esac
dotnet build tests/FastLog.Interop -c Release -v q --nologo >&2
exec dotnet artifacts/bin/FastLog.Interop/release/FastLog.Interop.dll exactly-once \
  "$client" "${1:-20}" "${2:-$((RANDOM * 32768 + RANDOM))}"
