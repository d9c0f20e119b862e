#!/usr/bin/env bash
# Builds all packages:
#
#   fastlog_VERSION_ARCH.deb            the broker as a service
#   fastlog-VERSION-linux-ARCH.tar.gz   the same program for any folder; neither needs .NET
#   Containerfile, container.properties build an image from the archive beside them
#   compose.yaml, compose.cluster.yaml  run that image as one node, or as three
#   fastlog-VERSION.tgz                 the Helm chart
#   fastlog.VERSION.nupkg               for `dotnet tool install`
#
#   tools/package.sh          for this machine's architecture, into artifacts/packages
#   tools/package.sh arm64    for amd64 or arm64; if this machine is the other one, into artifacts/packages-ARCH
#
# Needs the .NET SDK, Node.js and dpkg-deb, but not root. docs/install.md says how to use each package.
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

own=$(dpkg --print-architecture)
architecture=${1:-$own}
case $architecture in
  "$own") runtime=(--use-current-runtime) suffix= ;;
  amd64) runtime=(--runtime linux-x64) suffix=-amd64 ;;
  arm64) runtime=(--runtime linux-arm64) suffix=-arm64 ;;
  *) echo "unknown architecture $architecture: expected amd64 or arm64" >&2 && exit 2 ;;
esac

readonly output=artifacts/packages$suffix program=artifacts/publish/self-contained$suffix
readonly portable=artifacts/bin/FastLog.Server/release notices=$PWD/artifacts/publish/THIRD-PARTY-NOTICES.txt
# Without PlatformTarget, the rooms would be compiled for this machine's processor, also for the portable tool.
readonly options=(src/FastLog.Server -c Release -v q --disable-build-servers -p:ConsolePage=required
  -p:PlatformTarget=AnyCPU)

rm -rf "$output" "$program"
dotnet publish "${options[@]}" "${runtime[@]}" --self-contained -o "$program"
dotnet build "${options[@]}" -clp:NoSummary
node tools/packaging/notices.mjs "$portable/fastlog.deps.json" >"$notices"
dotnet pack "${options[@]}" --no-restore -p:AllFrameworks=false -p:NoticesFile="$notices" -o "$output"
tools/packaging/assemble.sh "$program" "$output" "$architecture" dotnet "$portable/fastlog.dll"
(cd "$output" && sha256sum -- *.deb *.tar.gz *.tgz *.nupkg >SHA256SUMS)
du -h "$output"/*
