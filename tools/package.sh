#!/usr/bin/env bash
# Builds all packages for this machine's architecture into artifacts/packages:
#
#   fastlog_VERSION_ARCH.deb            the broker as a service
#   fastlog-VERSION-linux-ARCH.tar.gz   the same program for any folder; neither needs .NET
#   Containerfile, container.properties build an image from the archive beside them
#   fastlog.VERSION.nupkg               for `dotnet tool install`
#
# Needs the .NET SDK, Node.js and dpkg-deb, but not root. docs/install.md says how to use each package.
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

readonly output=artifacts/packages program=artifacts/publish/self-contained
readonly options=(src/FastLog.Server -c Release -v q --disable-build-servers -p:ConsolePage=required)

rm -rf "$output" "$program"
dotnet publish "${options[@]}" --use-current-runtime --self-contained -o "$program"
dotnet pack "${options[@]}" -o "$output"
tools/packaging/assemble.sh "$program" "$output"
(cd "$output" && sha256sum -- *.deb *.tar.gz *.nupkg >SHA256SUMS)
du -h "$output"/*
