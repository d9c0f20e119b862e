#!/usr/bin/env bash
# Kills a broker in the middle of producing, many times over, and prints after every round how many records were
# acknowledged, found and lost so far, and at the end the sums over all topics. Four ways of writing share the rounds:
# plain, idempotent, with deletes, and with keys into a compacted topic. In some rounds the broker is killed again while
# it recovers. Fails with the first record lost, doubled or out of order.
#
#   ./tools/faults/kill-rounds.sh [rounds, default 1000] [seed]
set -uo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

export FASTLOG_KILL_ROUNDS="${1:-1000}" FASTLOG_KILL_LINES
export FASTLOG_TEST_SEED="${2:-${FASTLOG_TEST_SEED:-new}}"
FASTLOG_KILL_LINES=$(mktemp)
trap 'kill "$tail_pid" 2>/dev/null; rm -f "$FASTLOG_KILL_LINES"' EXIT

# A test that cannot run here fails, so that exit code 0 means that all of them ran.
export FASTLOG_TEST_NO_SKIPS=1

# The test host keeps a test's output until its end; the rounds are read as they come from a file.
tail -n +1 -f "$FASTLOG_KILL_LINES" &
tail_pid=$!
dotnet test tests/FastLog.Interop -c Release --nologo -v q --filter FullyQualifiedName~Interop.Kill. \
  --logger "console;verbosity=normal" -- RunConfiguration.TreatNoTestsAsError=true
code=$?

awk '{ rounds++; acknowledged[$1] = $3; found[$1] = $5; lost[$1] = $7 }
  END { for (topic in acknowledged) { a += acknowledged[topic]; f += found[topic]; l += lost[topic] }
        printf "\n%d rounds: %d acknowledged, %d found, %d lost\n", rounds, a, f, l }' "$FASTLOG_KILL_LINES"
exit "$code"
