#!/usr/bin/env bash
# Hangs one device of three nodes at a time, and prints how long each kind of client pauses.
#
#   ./tools/faults/hung-disks.sh [--hold SECONDS] [WORD...]
#     --hold   how long a device hangs at least; default 6. It hangs up to 15 s longer while a client waits
#     WORD     only the cases that have all these words:
#                freeze, stall                  the file system is frozen, or the block device below it stands still
#                first, second, journal         the data disk with the metadata, the other one, or the journal volume
#                leader, follower, controller   the node leads a third of the partitions and follows the others; it
#                                               leads none; or it leads a third and is the active controller too
#
# Exit code 1 when a pause is over five seconds, or something acknowledged is lost. FASTLOG_SERVER names another build.
# It needs root, loop devices and e2fsprogs.
set -uo pipefail
export PATH="$PATH:/usr/sbin:/sbin" FASTLOG_TEST_NO_SKIPS=1

case "${1:-}" in
  -h | --help) sed -n '2,/^set /s/^# \?//p' "$0" && exit ;;
esac

top=$(dirname "$(realpath "$0")")/../..
dotnet build "$top/tests/FastLog.Interop" -c Release -v q --nologo >&2 || exit 2
exec dotnet "$top/artifacts/bin/FastLog.Interop/release/FastLog.Interop.dll" hung-disks "$@"
