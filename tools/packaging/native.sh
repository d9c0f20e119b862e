#!/usr/bin/env bash
# Compiles the broker and its command line to a native executable for x86-64. That takes about 25 minutes of CPU time
# and 6 GB of memory, so only tools/package.sh and the release checks do it.
#
#   tools/packaging/native.sh FOLDER [OPTION...]   FOLDER gets the program; the options go to `dotnet publish`
#
# The symbols, which perf and gdb need, are left in FOLDER.dbg. Needs an x86-64 machine with clang and binutils. The
# executable is linked against glibc 2.28, which micromamba fetches from conda-forge, unless FASTLOG_SYSROOT names a
# folder with the files of an old glibc.
set -euo pipefail
program=$(realpath -m "${1:?the folder for the program is missing}")
cd "$(dirname "$0")/../.."

# What the .NET runtime itself asks for.
readonly glibc_max=GLIBC_2.27
readonly examined=tools/packaging/native-warnings.txt
readonly sysroot=${FASTLOG_SYSROOT:-$PWD/artifacts/sysroot/x86_64-conda-linux-gnu/sysroot}

fail() { echo "native.sh: $*" >&2 && exit 1; }
needs() { type -P "$1" >/dev/null || fail "$1 is missing: $2"; }

needs clang "apt install clang"
needs objdump "apt install binutils"
if [ ! -d "$sysroot" ]; then
  [ -z "${FASTLOG_SYSROOT:-}" ] || fail "FASTLOG_SYSROOT names $sysroot, which is no folder"
  needs micromamba "install it, or let FASTLOG_SYSROOT name a folder with glibc 2.28 or older"
  micromamba create -q -y -p "$PWD/artifacts/sysroot" -c conda-forge sysroot_linux-64=2.28 </dev/null >/dev/null
fi

# The compiler warns only when it runs, so nothing of an earlier build may stand in for that.
rm -rf "$program" artifacts/obj/FastLog.Server/release_linux-x64/native
readonly log=artifacts/native.log
mkdir -p artifacts
dotnet publish src/FastLog.Server -c Release -v q --runtime linux-x64 -p:NativeSysRoot="$sysroot" -o "$program" \
  "${@:2}" </dev/null >"$log" 2>&1 || { cat "$log" >&2 && fail "the build failed"; }

# A warning is known by its code and the method that it is about.
unknown=$(sed -nE 's/.*warning (IL[0-9]+): ([^(: ]+).*/\1 \2/p' "$log" | sort -u | grep -vxFf "$examined" || true)
[ -z "$unknown" ] || fail "the compiler cannot see all that this code uses. $log has the warnings; $examined says" \
  "what to do."$'\n'"$unknown"

glibc=$(objdump -T "$program"/{fastlog,*.so} | grep -o 'GLIBC_[0-9.]*' | sort -uV | tail -1)
[ "$(printf '%s\n' "$glibc" "$glibc_max" | sort -V | tail -1)" = "$glibc_max" ] ||
  fail "the program needs $glibc, but must run with $glibc_max"

mv "$program/fastlog.dbg" "$program.dbg"
rm -f "$program"/*.{pdb,xml}
# It lists the libraries that were compiled in, for the notices.
cp artifacts/bin/FastLog.Server/release_linux-x64/fastlog.deps.json "$program"
