#!/usr/bin/env bash
# Runs simulated clusters, each under a seed that decides everything, on all cores. Prints the seeds that fail, and with
# each the command that runs it alone and tells all its events. Exit code 1 when something failed.
#
#   ./tools/simulate.sh [quorum|brokers|disks|healing|rot|tiered|disasters|transactions] [histories, 100000] [first seed]
#   ./tools/simulate.sh [quorum|brokers|disks|healing|rot|tiered|disasters|transactions] 1 SEED   one with all its events
#
# quorum, the default, is the metadata quorum; brokers replicate partitions and serve clients; disks are brokers whose
# disks get damaged; healing are brokers that go silent or get slow and full disks; in rot, bytes flip on all disks at
# once; tiered are brokers with an object store that fails; in disasters they come back from copies or from that store;
# transactions are those of producers, with their coordinator and the leaders of partitions.
set -euo pipefail
cd "$(dirname "$0")/.."

kind=quorum
case "${1:-}" in
  quorum | brokers | disks | healing | rot | tiered | disasters | transactions) kind=$1 && shift ;;
esac
dotnet build tests/FastLog.Simulation -c Release -v q --nologo >&2
exec dotnet artifacts/bin/FastLog.Simulation/release/FastLog.Simulation.dll \
  "$kind" "${1:-100000}" "${2:-$((RANDOM * 32768 + RANDOM))}"
