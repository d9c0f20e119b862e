#!/usr/bin/env bash
# Fuzzes the decoding of answers and fetched batches, guided by coverage. It uses one core and no network.
#
#   ./tools/fuzz/run.sh [MINUTES]        default: 60; exit code 1 when there are findings
#   ./tools/fuzz/run.sh --replay FILE... runs saved inputs again
#
# artifacts/fuzz/corpus keeps the inputs that reached new code, and the next run starts from them.
# artifacts/fuzz/findings gets one input and its stack trace for each kind of failure.
# If the process dies, artifacts/fuzz/running holds the input that killed it.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
readonly built=artifacts/bin/FastLog.Fuzz/release/FastLog.Fuzz.dll work=artifacts/fuzz

dotnet build tools/fuzz -c Release -v q --nologo -p:RunAnalyzers=false
if [ "${1:-}" = --replay ]; then
  exec dotnet "$built" replay "${@:2}"
fi

rm -rf "$work/bin" "$work/findings"
mkdir -p "$work"
cp -r "$(dirname "$built")" "$work/bin"
dotnet "$built" instrument "$work"/bin/FastLog.{Client,Protocol,Records,Replication,Security,Storage}.dll
exec dotnet "$work/bin/FastLog.Fuzz.dll" run "${1:-60}" "$work" tests/FastLog.Protocol.Tests/Golden
