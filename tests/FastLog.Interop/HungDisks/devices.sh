#!/usr/bin/env bash
# Makes disks that can hang, in the empty folder $1, and answers each line of its input with "done".
# When the input ends, as it does when the test is killed, it thaws and removes all that it has made.
#
# A disk is ext4 on a loop device, whose image lies alone on a second such file system. Freezing that one stalls the
# block device: the page cache still takes writes, and requests to the device queue up behind its next write.
set -eu
exec 2>&1
root=${1:?the folder for the disks}
mounts=() frozen=() users=()

make_file_system() {
  local at=$1 image=$2 size=$3
  mkdir -p "$at"
  truncate -s "$size" "$image"
  mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1,nodiscard "$image"
  mount -o loop,noinit_itable "$image" "$at"
  mounts=("$at" "${mounts[@]}")
  rmdir "$at/lost+found"
}

# fsfreeze takes any path, and would freeze whichever file system holds it.
freeze() {
  mountpoint -q "$1"
  frozen+=("$1")
  fsfreeze --freeze "$1"
}

thaw() {
  for at in "${frozen[@]}"; do fsfreeze --unfreeze "$at"; done
  frozen=()
}

remove_all() {
  set +e
  thaw
  for id in "${users[@]}"; do
    # The id of a process that has ended may be another's by now.
    if readlink "/proc/$id/fd/"* | grep -qF "$root/"; then kill -KILL "$id"; fi
  done

  # The kernel frees a loop device with its last user.
  for at in "${mounts[@]}"; do umount --lazy "$at"; done
  rmdir "$root"
}

trap remove_all EXIT
trap '' PIPE
mount -t tmpfs tmpfs "$root"
mounts=("$root")
while read -r order subject; do
  disk=$root/$subject
  case "$order" in
    make)
      make_file_system "$disk.below" "$disk.image" 5G
      make_file_system "$disk" "$disk.below/image" 4G
      ;;
    freeze) freeze "$disk" ;;
    stall) freeze "$disk.below" ;;
    thaw) thaw ;;
    user) users+=("$subject") ;;
    *) exit 2 ;;
  esac
  echo "done"
done
