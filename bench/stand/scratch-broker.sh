# Sourced: starts a broker on a free port, which ends with the script. Sets $servers, and $scratch, a temporary folder.
# FASTLOG_SERVER names another executable than the Release build.
scratch=$(mktemp -d)
"${FASTLOG_SERVER:-artifacts/bin/FastLog.Server/release/fastlog}" server --override listeners=PLAINTEXT://127.0.0.1:0 \
  http.listeners= "log.dirs=$scratch/data" group.initial.rebalance.delay.ms=0 >"$scratch/ready" 2>"$scratch/log" &
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$scratch"' EXIT
until servers=$(grep -som1 '127\.0\.0\.1:[0-9]*' "$scratch/ready"); do
  [ -n "$(jobs -pr)" ] || { cat "$scratch/log" >&2; exit 1; }
  sleep 0.1
done
