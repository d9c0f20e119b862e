#!/usr/bin/env bash
# Runs arm64 code on an x86 machine, under qemu-user. That checks instructions, system calls and the layout of their
# arguments. It does not check memory order: the emulator keeps the stronger one of x86.
#
#   arm64-check.sh                    the record and storage tests that are not slow
#   arm64-check.sh Storage [PATTERN]  those of one room, or all of it whose names match, such as '*Journal*'
#   arm64-check.sh package            starts the archive of `tools/package.sh arm64`; kcat produces and consumes
#
# Needs Debian 12 with qemu-user and kcat. It unpacks Debian's arm64 libraries into artifacts/arm64.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
source tools/release/package/steps.sh

readonly work=$PWD/artifacts/arm64
# With code mapped twice, to write and to execute, qemu would not notice when the runtime changes it.
readonly emulator=(qemu-aarch64 -L "$work/root" -E DOTNET_EnableWriteXorExecute=0)

# qemu 7.2 has neither io_setup nor cachestat, and ignores offers of memory. These tests need those calls; the others
# use what replaces them.
readonly beyond_emulator=(-method- '*.DiskBatchTests.The_kernel_takes_syncs_*'
  -method- '*.ReadAheadTests.The_kernel_reads_nothing_ahead' -method- '*.ReadAheadTests.A_read_from_memory_*'
  -method- '*.ReadAheadTests.Beside_commits_*' -method- '*.LookbackTests.Linux_takes_offered_pages_*')

unpack_libraries() {
  local deb apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "APT::Sandbox::User=$(id -un)"
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null)
  mkdir -p "$work"/{lists/partial,cache}
  "${apt[@]}" update || echo "some package lists could not be read; trying with the others" >&2
  (cd "$work/cache" && "${apt[@]}" download libc6 libgcc-s1 libstdc++6 libssl3 liblz4-1)
  for deb in "$work"/cache/*.deb; do dpkg-deb -x "$deb" "$work/new"; done
  mv "$work/new" "$work/root"
}

# A test project is a program. It brings its runtime, because `dotnet test` would need an SDK for arm64.
run_tests() {
  local name=FastLog.$1.Tests filter=(-trait- Speed=Slow "${beyond_emulator[@]}")
  [ -z "${2:-}" ] || filter=(-method "$2")
  # A restore does not read xunit's request for a launcher, so without UseAppHost it would not fetch the one for arm64.
  quietly dotnet publish "tests/$name" -c Release --runtime linux-arm64 --self-contained --disable-build-servers \
    -p:UseAppHost=true -p:RunAnalyzers=false -p:ConsolePage=off -o "$work/$name"
  FASTLOG_TEST_NO_SKIPS=1 DOTNET_TieredPGO=0 DOTNET_gcConcurrent=0 \
    "${emulator[@]}" "$work/$name/$name" -noColor "${filter[@]}" | tee "$work/$name.log"
  grep -q 'Total: *[1-9]' "$work/$name.log" || fail "$name ran no test"
}

run_package() {
  local folder=$work/package address codec
  rm -rf "$folder" && mkdir "$folder"
  tar -C "$folder" -xzf artifacts/packages-arm64/fastlog-*-linux-arm64.tar.gz
  expect "the Debian package is for arm64" arm64 dpkg-deb --field artifacts/packages-arm64/*.deb Architecture
  "${emulator[@]}" "$folder/fastlog/lib/fastlog/fastlog" server --override listeners=PLAINTEXT://127.0.0.1:0 \
    http.listeners= "log.dirs=$folder/data" >"$folder/log" 2>&1 &
  trap 'kill $! 2>/dev/null' EXIT
  eventually grep 'ready on' "$folder/log"
  address=$(sed -n 's|.*ready on PLAINTEXT://\([0-9.:]*\).*|\1|p' "$folder/log")
  for codec in none gzip snappy lz4 zstd; do
    seq 10000 | quietly kcat -b "$address" -P -t "$codec" -z "$codec"
    expect "records with compression $codec come back" "$(seq 10000)" kcat -b "$address" -C -t "$codec" -e -q
  done
  kill $! && wait $!
  trap - EXIT
  expect "the broker stops cleanly" "*Stopped cleanly*" tail -1 "$folder/log"
}

command -v qemu-aarch64 >/dev/null || fail "qemu-aarch64 is missing: apt install qemu-user"
[ -e "$work/root" ] || unpack_libraries
case ${1:-} in
  "") run_tests Records; run_tests Storage ;;
  package) run_package ;;
  *) run_tests "$@" ;;
esac
