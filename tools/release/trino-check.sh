#!/usr/bin/env bash
# Trino must return exactly what a read_committed consumer sees, for bytes, plain JSON, Avro, Protobuf and JSON Schema,
# after schema changes and merges. It logs in to the built-in catalog with OAuth client credentials. All is on loopback.
#
#   trino-check.sh NEW        checks this executable
#   trino-check.sh NEW OLD    OLD begins the tables, and NEW must continue them without a gap
#
# Needs micromamba and 3 GB of memory. It is not among the tests, because Trino is a large download.
set -euo pipefail
: "${1:?the fastlog executable}"
paths=$(realpath --canonicalize-existing "$@")
mapfile -t executables <<<"$paths"
cd "$(dirname "$(realpath "$0")")/../.."

install() {
  [ -x "artifacts/$1/bin/$2" ] || micromamba create -q -y --no-pyc -p "$PWD/artifacts/$1" -c conda-forge "${@:3}"
}

install trino java trino-server=434
install pyiceberg pyiceberg pyiceberg=0.11.1 pyarrow python-confluent-kafka fastavro jsonschema protobuf \
  googleapis-common-protos httpx authlib attrs orjson

export PYTHONPATH=tests/FastLog.Interop/lake PYTHONPYCACHEPREFIX=$PWD/artifacts/pyiceberg/compiled no_proxy=127.0.0.1
exec artifacts/pyiceberg/bin/python tools/release/trino/main.py "$PWD/artifacts/trino" "${executables[@]}"
