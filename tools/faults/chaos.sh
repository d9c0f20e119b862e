#!/usr/bin/env bash
# Lets everything happen to a cluster of three that can happen to its nodes: kills, pauses, silent machines, cut links,
# slow, hanging and full disks, restarts, rot under running nodes, and one bad disk at a time: a flipped byte, a short
# file, a lost folder, an emptied directory, a directory put back from an older copy. Meanwhile our client, kafkajs and
# kcat write to it, and a group reads. Prints a line for each fault, and for every topic what a judge finds in the
# history that the clients told. Ends with the first thing that is wrong, with exit code 1; the history and the nodes'
# logs lie where the last lines say.
#
# The seed gives nodes a second log directory and a journal volume. Each of them hangs, dies and runs full alone.
#
# A bad disk may hit the commit journal too. Each fault also meets three new topics with one, two and three replicas,
# whose minimum, acks and syncing are drawn from the seed and printed. An operator follows `cluster health` until it is
# ok, and then each topic must have all that its configuration promises. README.md in this folder says what that is.
#
# A process that is ended cannot leak, so in the second half node 1 suffers everything but that. The last lines tell
# its memory and descriptors in each quarter of that time: "level", "filling" (it grows more and more slowly, like a
# cache) or "rising" (as fast as before, like a leak). Rising over 20 minutes or more fails the run.
#
#   ./tools/faults/chaos.sh [OPTIONS] [minutes, default 10] [seed] [only these faults, such as "bad disk|hangs"]
#     --delay MS        how long everything takes from one node to another, default 0
#     --gentle          a twentieth of the writes, and a rest after each fault
#     --spare PERCENT   the part of the time in which node 1 is not ended, default 50
set -uo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

export FASTLOG_CHAOS_DELAY_MS=0 FASTLOG_CHAOS_GENTLE=false FASTLOG_CHAOS_SPARED_PERCENT=50
while [[ ${1:-} == -* ]]; do
  case "$1" in
    --delay) FASTLOG_CHAOS_DELAY_MS="${2:?--delay needs milliseconds}" && shift ;;
    --gentle) FASTLOG_CHAOS_GENTLE=true ;;
    --spare) FASTLOG_CHAOS_SPARED_PERCENT="${2:?--spare needs a percentage}" && shift ;;
    *) sed -n '2,/^set /s/^# \?//p' tools/faults/chaos.sh >&2 && exit 2 ;;
  esac
  shift
done

export FASTLOG_CHAOS_MINUTES="${1:-10}" FASTLOG_CHAOS_FAULTS="${3:-}" FASTLOG_CLUSTER_LINES
export FASTLOG_TEST_SEED="${2:-${FASTLOG_TEST_SEED:-new}}"
FASTLOG_CLUSTER_LINES=$(mktemp)
trap 'kill "$tail_pid" 2>/dev/null; rm -f "$FASTLOG_CLUSTER_LINES"' EXIT

# A test that cannot run here fails, so that exit code 0 means that all of them ran.
export FASTLOG_TEST_NO_SKIPS=1

# The test host keeps a test's output until its end; the lines are read as they come from a file.
tail -n +1 -f "$FASTLOG_CLUSTER_LINES" &
tail_pid=$!
dotnet test tests/FastLog.Interop -c Release --nologo -v q --filter FullyQualifiedName~Chaos.ChaosTests \
  --logger "console;verbosity=minimal" -- RunConfiguration.TreatNoTestsAsError=true
