#!/usr/bin/env bash
# Measures the records per CPU second of FastLog.Client and Confluent.Kafka against one broker.
#
#   ./runbench.sh --clients
#
# FASTLOG_SERVER names another executable than the Release build.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
[ -n "${FASTLOG_SERVER:-}" ] || dotnet build src/FastLog.Server -c Release -v q --nologo </dev/null >&2
dotnet build bench/FastLog.LoadGen -c Release -v q --nologo </dev/null >&2
source bench/stand/scratch-broker.sh
export FASTLOG_BOOTSTRAP_SERVER=$servers
# Idle threads of the pool spin as in any program: the load generator's own setting would favour FastLog.Client.
DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=46 artifacts/bin/FastLog.LoadGen/release/FastLog.LoadGen clients "$@"
