#!/usr/bin/env bash
# Prints what a broker's work costs at one size and at ten times that size: wall time, CPU time and resident memory of
# each step, with their ratios. A ratio well above 10 is something that grows faster than the work. Needs 3 GB and a
# million inodes on the disk; leaves nothing behind.
#
#   ./runbench.sh --growth [partitions] [topics] [connections] [groups] [records] [log] [--scale 0.1] [--dir FOLDER]
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

printf '== building\n' >&2
dotnet publish src/FastLog.Server -c Release --use-current-runtime -o artifacts/growth -v q --nologo </dev/null >&2
dotnet build bench/FastLog.LoadGen -c Release -v q --nologo </dev/null >&2
exec artifacts/bin/FastLog.LoadGen/release/FastLog.LoadGen growth --fastlog artifacts/growth/fastlog "$@"
