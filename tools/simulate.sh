#!/usr/bin/env bash
# Runs simulated clusters, each under a seed that decides everything, on all cores. Prints the command that repeats each
# seed that fails, and how often rare branches were reached. Exit code 1 when something failed.
#
#   ./tools/simulate.sh [PROFILE] --minutes N      new seeds, of all profiles in turn unless one is named;
#                                                  those that fail join the tests in failed-seeds.txt
#   ./tools/simulate.sh [PROFILE] [COUNT [SEED]]   COUNT seeds from SEED on; by default 100000 new ones of quorum
#   ./tools/simulate.sh [PROFILE] 1 SEED           one seed with all its events
#
# The profiles are mixed, brokers, order, undelete, disks, healing, zones, rot, tiered, disasters, mirror, standby,
# transactions and quorum.
# tests/FastLog.Simulation/README.md describes them.
set -euo pipefail
cd "$(dirname "$0")/.."

dotnet build tests/FastLog.Simulation -c Release -v q --nologo >&2
export FASTLOG_FAILED_SEEDS=${FASTLOG_FAILED_SEEDS:-tests/FastLog.Simulation/failed-seeds.txt}
exec dotnet artifacts/bin/FastLog.Simulation/release/FastLog.Simulation.dll simulate "$@"
