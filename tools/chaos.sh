#!/usr/bin/env bash
# Lets everything happen to a cluster of three that can happen to its nodes: kills, pauses, cut links, slow and full
# disks, restarts, and one bad disk at a time: a flipped byte, a short file, a lost folder, an emptied directory, a
# directory put back from an older copy. Meanwhile our client, kafkajs and kcat write to it, and a group reads. Prints a
# line for each fault, and for every topic what a judge finds in the history that the clients told. Ends with the first
# thing that is wrong, with exit code 1; the history and the nodes' logs lie where the last lines say.
#
#   ./tools/chaos.sh [minutes, default 10] [seed] [only faults with these words in their name, such as "bad disk"]
set -uo pipefail
cd "$(dirname "$0")/.."

export FASTLOG_CHAOS_MINUTES="${1:-10}" FASTLOG_CHAOS_FAULTS="${3:-}" FASTLOG_CLUSTER_LINES
if [ -n "${2:-}" ]; then export FASTLOG_TEST_SEED="$2"; fi
FASTLOG_CLUSTER_LINES=$(mktemp)
trap 'kill "$tail_pid" 2>/dev/null; rm -f "$FASTLOG_CLUSTER_LINES"' EXIT

# The test host keeps a test's output until its end; the lines are read as they come from a file.
tail -n +1 -f "$FASTLOG_CLUSTER_LINES" &
tail_pid=$!
dotnet test tests/FastLog.Interop -c Release --nologo -v q --filter FullyQualifiedName~Chaos.ChaosTests
