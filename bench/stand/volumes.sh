#!/usr/bin/env bash
# Runs a command with three capped block devices, whose paths it finds in STAND_VOLUMES. Needs root and xfsprogs.
#
#   bench/stand/volumes.sh MB_S:IOPS[:LATENCY_MS[:CHANNELS]] COMMAND...
#
# Each device is a model of a cloud volume: XFS on a loop device in memory, capped in bytes and in requests a second.
# It has no write cache, and takes at most 256 KiB in one request. With a latency, the load generator serves it through
# FUSE, and reads count too; STAND_LOADGEN may name another build of it. Without one, a cgroup caps only the writes.
# With channels, each serves one request at a time with an equal share of the caps: as on NVMe, a deep queue pays.
# The caps name only these devices, and every change is undone at the end. After a SIGKILL the devices stay attached,
# so that no other program gets one with its cap; losetup --detach frees one and ends its server.
#
# bench/stand/enter.sh calls this.
set -euo pipefail
IFS=: read -r megabytes requests_per_second latency_ms channels <<<"$1"
shift
bytes_per_second=$((megabytes * 1000000))
export STAND_MB_S=$megabytes
export STAND_CAPS="$megabytes MB/s and $requests_per_second IOPS${latency_ms:+, $latency_ms ms}" # Reports quote this.
STAND_CAPS+=${channels:+, $channels channels}
loadgen=${STAND_LOADGEN:-$(dirname "$0")/../../artifacts/bench/loadgen/FastLog.LoadGen}
cgroups=/sys/fs/cgroup

undo_steps=()
at_end() { undo_steps=("$(printf '%q ' "$@")" "${undo_steps[@]}"); }
undo() {
  trap '' INT TERM HUP
  for step in "${undo_steps[@]}"; do
    eval "$step" || echo "$0: could not undo a change with: $step" >&2
  done
}
trap undo EXIT

put() { echo "$2" >"$1"; }

# Writes a value to a file of the kernel until the end, when it gets the given value or its earlier one.
put_for_now() {
  local earlier=${3:-$(cat "$1")}
  put "$1" "$2"
  at_end put "$1" "$earlier"
}

# Version 1 charges the write-back of pages to the root group, and all other writes to the group of their process.
cap_in_v1() {
  local own group
  own=$(awk -F: '$2 ~ /(^|,)blkio(,|$)/ { print $3 }' /proc/self/cgroup)
  for group in "$cgroups/blkio" "$cgroups/blkio$own"; do
    if [ -d "$group" ]; then
      put_for_now "$group/blkio.throttle.write_bps_device" "$1 $bytes_per_second" "$1 0"
      put_for_now "$group/blkio.throttle.write_iops_device" "$1 $requests_per_second" "$1 0"
    fi
  done
}

# Version 2 has no caps in its root group. It charges write-back to a group only if that has the memory controller too.
make_v2_group() {
  for controller in io memory; do
    if ! grep -qw "$controller" "$cgroups/cgroup.subtree_control"; then
      put_for_now "$cgroups/cgroup.subtree_control" "+$controller" "-$controller"
    fi
  done
  v2_group=$cgroups/fastlog-volumes-$$
  mkdir "$v2_group"
  at_end remove_v2_group
}

remove_v2_group() {
  # The processes of a command that was killed take a moment to leave.
  for _ in {1..100}; do
    grep -qs 'populated 1' "$v2_group/cgroup.events" || break
    sleep 0.1
  done
  rmdir "$v2_group"
}

cap_in_v2() { put "$v2_group/io.max" "$1 wbps=$bytes_per_second wiops=$requests_per_second"; }

# The server must outlive the file system on its device. So it has a session of its own, which Ctrl-C does not reach,
# and ends by itself when the device is detached.
cover_with_model() {
  local microseconds model
  microseconds=$(awk "BEGIN { print int($latency_ms * 1000 + 0.5) }")
  model=("$megabytes" "$requests_per_second" "$microseconds" ${channels:+"$channels"})
  if ! read -r < <(exec setsid "$loadgen" volume "$1" "${model[@]}"); then
    echo "$0: a volume with a latency needs /dev/fuse and $loadgen, which ./runbench.sh --list builds" >&2
    exit 1
  fi
}

add_volume() {
  local device block
  truncate --size 40G "$1"
  mkfs.xfs -q "$1"
  [ -z "$latency_ms" ] || cover_with_model "$1"
  device=$(losetup --find --show ${latency_ms:+--direct-io=on} "$1")
  at_end losetup --detach "$device"
  [ -z "$latency_ms" ] || umount --lazy "$1"
  rm "$1"
  block=/sys/block/${device#/dev/}
  put_for_now "$block/queue/write_cache" "write through"
  put_for_now "$block/queue/max_sectors_kb" 256

  # With four seconds of dirty pages, a broker that does not sync meets the cap in a short run, as it would in a long
  # one. Linux has these files since 6.2.
  if [ -e "$block/bdi/max_bytes" ]; then
    put_for_now "$block/bdi/strict_limit" 1
    at_end put "$block/bdi/max_ratio" "$(cat "$block/bdi/max_ratio")"
    put "$block/bdi/max_bytes" $((4 * bytes_per_second))
  fi

  [ -z "$cap" ] || "$cap" "$(cat "$block/dev")"
  STAND_VOLUMES+="$device "
}

stop_command() {
  if [ -n "$(jobs -rp)" ]; then
    kill -KILL "$command_pid"
    wait "$command_pid" 2>/dev/null || true
  fi
}

v2_group=
if [ -n "$latency_ms" ]; then
  cap=
elif [ -e "$cgroups/blkio/blkio.throttle.write_bps_device" ]; then
  cap=cap_in_v1
elif grep -qsw io "$cgroups/cgroup.controllers"; then
  cap=cap_in_v2
  make_v2_group
else
  echo "$0: a capped volume needs the blkio controller of cgroup v1 or the io controller of v2 in $cgroups" >&2
  exit 1
fi

memory=$(mktemp -d)
at_end rmdir "$memory"
mount -t tmpfs -o size=70% tmpfs "$memory"
at_end umount --lazy "$memory"
export STAND_VOLUMES=
for number in 1 2 3; do
  add_volume "$memory/$number"
done

# The command runs in the background, so that a signal to this script ends it before the caps go.
(
  [ -z "$v2_group" ] || put "$v2_group/cgroup.procs" "$BASHPID"
  exec "$@"
) <&0 &
command_pid=$!
at_end stop_command
wait "$command_pid"
