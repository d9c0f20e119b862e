#!/usr/bin/env bash
# Measures how long writes stall when a node of three fails.
#
#   ./tools/faults/failover.sh [--rows ROW,...] [--tries 20] [--hold 6] [--parallel ROWS]
#     A table of faults, for a client that asks every broker and for librdkafka with its defaults. Exit code 1 when an
#     acknowledged record is lost, a wrong one is served, or a node does not come back.
#       --rows      drop, stop, one-way, partial, port, full, slow, hang, flip; and for one device of a node with two
#                   log directories and a journal volume: journal-hang, journal-dead, second-hang, second-dead.
#                   Each alone, or with -leader, -follower or -controller for the role of its victim
#       --hold      seconds after which a fault is ended although a client still waits
#       --parallel  rows that run side by side, each on a cluster of its own; default: one more than there are cores
#
#   ./tools/faults/failover.sh calm MINUTES [--no-burners]
#     No fault, but all processors and the disk saturated. Counts leader changes, fencings, ISR shrinks and quorum
#     elections; exit code 1 unless there are none. --no-burners leaves the load to something else.
#
#   ./tools/faults/failover.sh kills [ROUNDS, default 30]      or just: ./tools/faults/failover.sh ROUNDS
#     Processes that end, with our own producer: the time without an active controller, and until the next acknowledged
#     write. First three controllers apart from two brokers: the active one is killed, paused and restarted. Then three
#     nodes that are both: one is killed, in half of the rounds the active controller.
#
# --server EXECUTABLE measures another build. The table and calm take --set KEY=VALUE for a setting of all nodes. They
# need root, iproute2, nftables and strace, and run in namespaces of their own, which end with them.
set -uo pipefail
export PATH="$PATH:/usr/sbin:/sbin"

give_up() { echo "$*" >&2; exit 2; }

options=()
while [ "$#" -gt 0 ]; do
  case "$1" in
    -h | --help) sed -n '2,/^set /s/^# \?//p' "$0" && exit ;;
    --server)
      [ -x "${2:-}" ] || give_up "--server needs an executable."
      FASTLOG_SERVER=$(realpath "$2") && export FASTLOG_SERVER && shift
      ;;
    *) options+=("$1") ;;
  esac
  shift
done
cd "$(dirname "$(realpath "$0")")/../.."

kills() {
  export FASTLOG_FAILOVER_ROUNDS="$1" FASTLOG_CLUSTER_LINES
  FASTLOG_CLUSTER_LINES=$(mktemp)
  trap 'kill "$tail_pid" 2>/dev/null; rm -f "$FASTLOG_CLUSTER_LINES"' EXIT

  # A test that cannot run here fails, so that exit code 0 means that all of them ran.
  export FASTLOG_TEST_NO_SKIPS=1

  # The test host keeps a test's output until its end; the lines are read as they come from a file.
  tail -n +1 -f "$FASTLOG_CLUSTER_LINES" &
  tail_pid=$!
  local code=0 tests
  for tests in ControllerFailoverTests FailoverTests; do
    dotnet test tests/FastLog.Interop -c Release --nologo -v q --filter "FullyQualifiedName~Cluster.$tests" \
      --logger "console;verbosity=minimal" -- RunConfiguration.TreatNoTestsAsError=true || code=1
  done
  exit "$code"
}

case "${options[0]:-}" in
  kills) kills "${options[1]:-30}" ;;
  [0-9]*) kills "${options[0]}" ;;
esac

[ "$(id -u)" -eq 0 ] || give_up "Only root may make network namespaces. 'tools/faults/failover.sh kills' needs none."
for program in ip nft nsenter strace unshare; do
  command -v "$program" >/dev/null || give_up "$program is missing: apt-get install iproute2 nftables strace util-linux"
done
dotnet build tests/FastLog.Interop -c Release -v q --nologo >&2 || exit 2

# Not in /tmp, which may be in memory: calm needs a real disk.
TMPDIR=$(mktemp -d "$PWD/artifacts/failover-XXXXXX") && export TMPDIR

# When the first process of the namespaces ends, the kernel takes all nodes, rules and mounts away.
exec unshare --net --mount --pid --fork --kill-child --mount-proc bash -c '
  trap "exit 130" INT TERM
  mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns && ip link set lo up || exit 2
  dotnet artifacts/bin/FastLog.Interop/release/FastLog.Interop.dll failover "$@" &
  wait "$!"' bash "${options[@]}"
