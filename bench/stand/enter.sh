#!/usr/bin/env bash
# Runs a command with a network of its own, and with another file system on artifacts/stand. Needs root.
#
#   bench/stand/enter.sh memory COMMAND...    a tmpfs
#   bench/stand/enter.sh delays COMMAND...    the same, with 1 ms added to each sync and each round trip; needs cc
#   bench/stand/enter.sh xfs COMMAND...       XFS in a file
#   bench/stand/enter.sh ext4 COMMAND...      ext4 with its journal in a file
#   bench/stand/enter.sh volume:MB_S:IOPS[:LATENCY_MS[:CHANNELS]] COMMAND...
#       three volumes on artifacts/stand/1 to 3, each with these caps: see volumes.sh
#   bench/stand/enter.sh --distance-ms MS KIND COMMAND...
#       any of these, and a round trip to 127.0.0.2 takes that long; needs cc
#
# ./runbench.sh --stand KIND calls this. A peer must run inside too: enter with bash, and start both from there.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
stand=$here/../../artifacts/stand

if [ "${1:-}" = --distance-ms ]; then
  if ! [[ ${2:-} =~ ^[0-9]{1,3}(\.[0-9]{1,3})?$ ]]; then
    echo "$0: --distance-ms needs a number below 1000, such as 2 or 0.5" >&2 && exit 2
  fi
  export STAND_DISTANCE_MS=$2
  shift 2
fi

volume='volume:[1-9][0-9]{0,5}:[1-9][0-9]{0,8}(:[0-9]{1,4}(\.[0-9]{1,3})?(:[1-9][0-9]{0,2})?)?'
if [ $# -lt 2 ] || ! [[ $1 =~ ^(memory|delays|xfs|ext4|$volume)$ ]]; then
  echo "usage: $0 [--distance-ms MS] memory|delays|xfs|ext4|volume:MB_S:IOPS[:LATENCY_MS[:CHANNELS]] COMMAND..." >&2
  exit 2
fi

# Caps would outlive the namespaces, so they are set and undone outside.
with_volumes=()
[[ $1 != volume:* ]] || with_volumes=("$here/volumes.sh" "${1#volume:}")

# When the first process of the namespaces ends, the kernel takes all others and the mount away.
[ $$ -eq 1 ] || exec "${with_volumes[@]}" unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$@"
kind=$1
shift
mkdir -p "$stand"
ip link set lo up
if [ "$kind" = xfs ] || [ "$kind" = ext4 ]; then
  image=$(mktemp "$stand-XXXXXX")
  truncate --size 40G "$image"
  "mkfs.$kind" -q "$image"
  mount -o loop "$image" "$stand"
  losetup --direct-io=on "$(findmnt -no SOURCE "$stand")"
  rm "$image"
else
  mount -t tmpfs -o size=70% tmpfs "$stand"
fi

if [[ $kind = volume:* ]]; then
  number=0
  for device in $STAND_VOLUMES; do
    mkdir "$stand/$((++number))"
    # Discards give the memory of deleted files back.
    mount -o discard "$device" "$stand/$number"
  done
fi

# What a program sends to the address goes out on a device of this name, and is delivered when it comes back.
delay() {
  local device=$1 address=$2 round_trip_ms=$3
  if [ ! -e "$stand/wire-delay" ]; then
    cc -O2 -o "$stand/wire-delay" "$here/wire-delay.c"
    ip rule add pref 1 iif lo table 1
    ip rule add pref 2 table local
    ip rule delete pref 0
  fi
  "$stand/wire-delay" "$device" "$round_trip_ms"
  sysctl -q net.ipv4.conf."$device".{route_localnet,accept_local}=1 net.ipv4.conf.{"$device",all}.rp_filter=0

  # If the device had an IPv6 address and no other, getaddrinfo would refuse 127.0.0.1 to librdkafka.
  ip link set "$device" addrgenmode none
  ip link set "$device" up mtu 65000 txqueuelen 10000
  ip route add "$address" dev "$device" src "$address" table 1
}

[ "${STAND_DISTANCE_MS:-0}" = 0 ] || delay zones 127.0.0.2 "$STAND_DISTANCE_MS"

if [ "$kind" = delays ]; then
  cc -O2 -shared -fPIC -o "$stand/sync-delay.so" "$here/sync-delay.c"
  export LD_PRELOAD=$stand/sync-delay.so
  delay wire 127.0.0.1 1
fi

"$@"
