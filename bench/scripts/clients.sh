#!/usr/bin/env bash
# Measures the records per CPU second of FastLog.Client and Confluent.Kafka against one broker.
# Needs Release builds of src/FastLog.Server and bench/FastLog.LoadGen.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/scratch-broker.sh
export FASTLOG_BOOTSTRAP_SERVER=$servers
# Idle threads of the pool spin as in any program: the load generator's own setting would favour FastLog.Client.
DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=46 artifacts/bin/FastLog.LoadGen/release/FastLog.LoadGen clients "$@"
