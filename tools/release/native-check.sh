#!/usr/bin/env bash
# Runs all tests that start the executable against the native one, as the archive of tools/package.sh holds it. The
# everyday tests use a build with the .NET runtime, which would not show what the native compiler has left out.
#
#   native-check.sh               the projects Console, Interop, LoadGen and Server, in about half an hour
#   native-check.sh WORD...       only those of them whose names contain one of the words
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

[ -e artifacts/packages/SHA256SUMS ] || tools/package.sh
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT
# Some tests start it as another user.
chmod 755 "$unpacked"
tar -C "$unpacked" -xzf artifacts/packages/fastlog-*-linux-*.tar.gz
export FASTLOG_SERVER=$unpacked/fastlog/lib/fastlog/fastlog
[ ! -e "$FASTLOG_SERVER.dll" ] || { echo "the archive in artifacts/packages holds no native executable" >&2 && exit 1; }

[ $# -gt 0 ] || set -- Console Interop LoadGen Server
tools/test.sh --except=lint "$@"
