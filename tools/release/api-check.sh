#!/usr/bin/env bash
# Asks Microsoft's ApiCompat whether programs that use the packages of one release work with those of the next.
# It needs the earlier release's binaries, so it is not part of tools/test.sh.
#
#   api-check.sh OLD NEW     two folders of NuGet packages, such as the `nuget` that tools/package.sh writes
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
[ $# -eq 2 ] || { sed -n '2,/^set /s/^# \?//p' "$0" >&2; exit 2; }
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# unpack FOLDER SIDE
unpack() {
  local package
  for package in "$1"/FastLog.*.nupkg; do
    [ -f "$package" ] || { echo "$1 has no packages of FastLog." >&2; exit 2; }
    python3 -m zipfile --extract "$package" "$scratch/$2"
  done
}

unpack "$1" old
unpack "$2" new
for old in "$scratch"/old/lib/*; do
  echo "== ${old##*/}"
  dotnet tool exec --yes Microsoft.DotNet.ApiCompat.Tool@10.0.401 -- \
    --left "$old" --right "$scratch/new/lib/${old##*/}" --enable-rule-cannot-change-parameter-name
done
