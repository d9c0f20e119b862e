# shellcheck shell=bash
# The brokers of the scripts in pages/. Each has a folder, with its server.properties and its server.log.

declare -A brokers=()

# start FOLDER...: starts their brokers together, and waits until all serve.
start() {
  local folder
  for folder; do
    : >"$folder/server.log"
    env -C "$folder" fastlog server server.properties >>"$folder/server.log" 2>&1 &
    brokers[$folder]=$!
  done
  for folder; do eventually grep ' ready on ' "$folder/server.log"; done
}

# stop FOLDER...: stops them cleanly.
stop() {
  local folder
  for folder; do
    kill "${brokers[$folder]}"
    wait "${brokers[$folder]}" || fail "the broker in $folder did not stop cleanly"
    unset "brokers[$folder]"
  done
}

# Kills all that run, because the last node of a cluster would wait for a controller before it stops.
kill_brokers() {
  local pid
  for pid in "${brokers[@]}"; do
    kill -KILL "$pid"
    wait "$pid" || true
  done 2>/dev/null
  brokers=()
}

trap '[ $? -eq 0 ] || find . -name server.log -exec tail -v {} +; kill_brokers' EXIT
