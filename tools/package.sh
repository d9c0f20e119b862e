#!/usr/bin/env bash
# Builds all files of a release:
#
#   fastlog_VERSION_ARCH.deb            the broker as a service
#   fastlog-VERSION-linux-ARCH.tar.gz   the same program for any folder; neither needs .NET
#   Containerfile, container.properties build an image from the archive beside them
#   compose.yaml, compose.cluster.yaml  run that image as one node, or as three
#   fastlog-VERSION.tgz                 the Helm chart
#   fastlog.VERSION.nupkg               for `dotnet tool install`
#   nuget/                              the libraries, such as FastLog.Client and FastLog.Embedded
#   symbols/fastlog.dbg                 the symbols of the native executable, for perf and gdb
#   components.cdx.json, SHA256SUMS     the software of others in the program; the checksums of all these files
#
#   tools/package.sh          for this machine's architecture, into artifacts/packages
#   tools/package.sh arm64    for amd64 or arm64; if this machine is the other one, into artifacts/packages-ARCH
#
# On an amd64 machine, the packages for amd64 hold a native executable: see tools/packaging/native.sh for what that
# needs. All others hold the .NET runtime and precompiled code.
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
commit=$(git --git-dir=.git describe --always --dirty --abbrev=8 --exclude='*' 2>/dev/null || true)
readonly options=(--disable-build-servers -p:ConsolePage=required -p:RepositoryType=git -p:RepositoryCommit="$commit")

rm -rf "$output" "$program"
if [ "$own $architecture" = "amd64 amd64" ]; then
  tools/packaging/native.sh "$program" "${options[@]}"
  install -D -m 644 "$program.dbg" "$output/symbols/fastlog.dbg"
else
  dotnet publish src/FastLog.Server -c Release -v q "${options[@]}" "${runtime[@]}" --self-contained -o "$program"
fi
dotnet build src/FastLog.Server -c Release -v q "${options[@]}" -clp:NoSummary
node tools/packaging/notices.mjs "$portable/fastlog.deps.json" >"$notices"
dotnet pack FastLog.sln -c Release -v q "${options[@]}" -p:NoticesFile="$notices" \
  -p:PackageOutputPath="$PWD/$output/nuget"
mv "$output"/nuget/fastlog.[0-9]*.nupkg "$output"
tools/packaging/assemble.sh "$program" "$output" "$architecture" dotnet "$portable/fastlog.dll"
sums=$(cd "$output" && find . -type f -printf '%P\0' | sort -z | xargs -0 sha256sum)
echo "$sums" >"$output/SHA256SUMS"
du -h "$output"/*
