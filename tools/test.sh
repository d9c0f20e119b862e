#!/usr/bin/env bash
# Builds, runs test projects one after another and closes with one line: "N passed, M failed".
# Exit code 0 only when every project ran and nothing failed.
#
#   ./tools/test.sh                      everything
#   ./tools/test.sh Storage Interop      the same checks, but only the test projects whose names contain one of the words
#   ./tools/test.sh --quick [ROOM...]    only what those rooms need is built, and only tests that are not slow are run
#
# Without --quick, the source is built with analyzers, and the console's page and the style of C# are checked. That needs
# Node.js 20.19 or newer, and installs with apt and npm, or unpacks, what the tests need where it is missing.
# --quick needs only the .NET SDK. A slow test, class or assembly has the trait Speed=Slow.
#
# tools/package-check.sh installs, upgrades and purges the packages in a bare Debian; it is too slow to run here.
set -uo pipefail
cd "$(dirname "$0")/.."

export PATH="$PATH:/usr/sbin:/sbin"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_USE_MSBUILD_SERVER=0 MSBUILDDISABLENODEREUSE=1
readonly configuration=Release
readonly results="$PWD/artifacts/test-results"
# When no test has begun or ended for so long, one hangs: its project is ended, and what has passed by then counts.
readonly test_minutes_max=15
# For a test runner that does not end by itself although its tests did.
readonly project_seconds_max=3600

say() { printf '\n== %s\n' "$*"; }
give_up() { printf '\n%s\n0 passed, 1 failed\n' "$*"; exit 1; }
as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# Debian packages that are missing here: the clients we did not write, what makes a disk slow, and the native libraries of
# two codecs, which the tests hold against the managed ones; a browser for the console; what a KDC needs.
missing_packages() {
  local libraries
  libraries=$(ldconfig -p)
  command -v chromium >/dev/null || echo chromium
  command -v kcat >/dev/null || echo kcat
  command -v kinit >/dev/null || echo krb5-user
  compgen -G '/usr/lib/*/sasl2/libgssapiv2.so*' >/dev/null || echo libsasl2-modules-gssapi-mit
  [[ $libraries == *libverto-libev.so.1* ]] || echo libverto-libev1
  command -v node >/dev/null || echo nodejs
  command -v npm >/dev/null || echo npm
  command -v strace >/dev/null || echo strace
  /usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null || echo python3-confluent-kafka
  [[ $libraries == *libzstd.so.1* ]] || echo libzstd1
  [[ $libraries == *liblz4.so.1* ]] || echo liblz4-1
}

install_clients() {
  local packages
  packages=$(missing_packages)
  if [ -n "$packages" ]; then
    say "installing" $packages
    as_root apt-get update -qq </dev/null || give_up "apt-get update failed"
    # shellcheck disable=SC2086 # a list of package names
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $packages \
      </dev/null >/dev/null || give_up "apt-get install failed for:" $packages
  fi
  local folder
  for folder in tests/FastLog.Interop/{kafkajs,platformatic,serializers} tests/FastLog.Console.Tests/browser src/FastLog.Console/Page; do
    # A build installs only a part of the page's packages, and removes this copy when it does.
    cmp -s "$folder/package-lock.json" "$folder/node_modules/.installed-lock.json" && continue
    (cd "$folder" && npm ci --silent </dev/null && cp package-lock.json node_modules/.installed-lock.json) ||
      give_up "npm ci failed in $folder"
  done
}

# unpack PACKAGE PROGRAM...: a server of Debian without its service. Unless its programs are there, the package is unpacked
# where the build puts things, not installed.
unpack() {
  local package=$1 folder="$PWD/artifacts/$1"
  shift
  export PATH="$folder/usr/bin:$folder/usr/sbin:$PATH"
  type -P "$@" >/dev/null && return
  say "unpacking $package"
  mkdir -p "$folder"
  (cd "$folder" && { apt-get download -qq "$package" || { as_root apt-get update -qq && apt-get download -qq "$package"; }; } \
    </dev/null 2>/dev/null && dpkg-deb -x "$package"_*.deb . && rm "$package"_*.deb) || give_up "$package could not be unpacked"
}

# Debian's Python has no fastavro, and a confluent-kafka that knows no references. Without another, one test is skipped.
install_python() {
  [ -n "${FASTLOG_TEST_PYTHON:-}" ] || [ -x artifacts/python/bin/python ] && return
  if command -v micromamba >/dev/null; then
    micromamba create -q -y -p "$PWD/artifacts/python" -c conda-forge python=3.12 python-confluent-kafka=2.14.0 fastavro \
      jsonschema protobuf googleapis-common-protos httpx authlib cachetools attrs orjson </dev/null >/dev/null ||
      { rm -rf artifacts/python && give_up "micromamba could not install Confluent's serializers for Python"; }
  else
    echo "Confluent's serializers for Python are not tested. Install micromamba, or set FASTLOG_TEST_PYTHON to the path of"
    echo "a Python that has them: pip install 'confluent-kafka[avro,json,protobuf]==2.14.0'"
  fi
}

# Debian has no S3 server. Without one, the tests of tiered storage that need it are skipped.
install_minio() {
  [ -n "${FASTLOG_TEST_MINIO:-}" ] || [ -x artifacts/minio/bin/minio ] && return
  if command -v micromamba >/dev/null; then
    micromamba create -q -y -p "$PWD/artifacts/minio" -c conda-forge minio-server </dev/null >/dev/null ||
      { rm -rf artifacts/minio && give_up "micromamba could not install MinIO"; }
  else
    echo "Tiered storage is not tested against S3. Install micromamba, or set FASTLOG_TEST_MINIO to the path of minio."
  fi
}

# MSBuild and the compiler are done before profiling and recompiling most of their own code would pay.
build() {
  say "build"
  DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x1000 \
    dotnet build "$@" -c "$configuration" -v q --nologo </dev/null || give_up "the build failed"
}

# One compiler process serves all projects, since starting it with its analyzers takes longer than most compilations.
build_and_check() {
  say "clients for the interop tests"
  install_clients
  install_python
  install_minio
  unpack prometheus prometheus promtool
  unpack krb5-kdc krb5kdc kdb5_util
  unpack krb5-admin-server kadmin.local
  trap 'dotnet build-server shutdown --vbcscompiler >/dev/null 2>&1' EXIT
  build FastLog.sln -p:RunAnalyzers=true -warnaserror
  say "types and formatting of the console's page"
  npm run --silent --prefix src/FastLog.Console/Page check </dev/null || give_up "npm run check fails in src/FastLog.Console/Page"
  say "style"
  tools/lint.sh || give_up "files break the rules of style; tools/lint.sh --mend mends most"
}

# The compiler process stays for the next round. No quick test needs the console's page, but one that is built is kept.
build_quickly() {
  local name paths=() page=off
  for name in "${projects[@]}"; do paths+=("\"tests/$name/$name.csproj\""); done
  mkdir -p artifacts
  (IFS=, && echo "{ \"solution\": { \"path\": \"../FastLog.sln\", \"projects\": [${paths[*]}] } }") >artifacts/quick.slnf
  [ -e artifacts/console-page/index.html ] && page=
  build artifacts/quick.slnf -p:RunAnalyzers=false -p:ConsolePage="$page"
}

# Sum of one counter over all trx files written so far.
counter() {
  cat "$results"/*.trx 2>/dev/null | grep -o '<Counters [^>]*>' | grep -o " $1=\"[0-9]*\"" |
    grep -o '[0-9]*' | awk '{ sum += $1 } END { print sum + 0 }'
}

# A library that only other tests use has none to run, and an assembly that is slow as a whole has no quick ones.
test_projects() {
  local project
  for project in tests/*/*.csproj; do
    grep -q "<IsTestProject>false" "$project" && continue
    $quick && grep -qs 'AssemblyTrait("Speed", "Slow")' "${project%/*}"/*.cs && continue
    basename "$project" .csproj
  done
}

# A room is named in full, so that Storage does not build StorageBench.
wanted_projects() {
  local word
  [ "$#" -eq 0 ] && test_projects
  for word in "$@"; do
    if $quick; then test_projects | grep -ixF -e "FastLog.$word.Tests" -e "FastLog.$word"; else test_projects | grep -F -- "$word"; fi
  done
}

# One project: its trx tells what ran; a project that crashed, hung or ran nothing counts as one failure. How long it may
# take is bounded by its progress, not in all: a busy machine is slow, and no reason to fail.
run_project() {
  local name=$1 before after code
  before=$(counter executed)
  timeout --kill-after=30 "$project_seconds_max" dotnet test "artifacts/bin/$name/${configuration,,}/$name.dll" \
    "${filter[@]}" --nologo --logger "trx;LogFileName=$name.trx" --logger "console;verbosity=minimal" \
    --blame-hang-timeout "${test_minutes_max}min" --results-directory "$results" </dev/null
  code=$?
  # Where a test hung there are dumps of all its processes, of hundreds of megabytes.
  find "$results" -name '*_hangdump.dmp' -delete
  after=$(counter executed)
  if [ "$after" -eq "$before" ]; then
    echo "$name ran no test (exit code $code)"
    broken=$((broken + 1))
  elif [ "$code" -ne 0 ] && ! grep -q 'outcome="Failed"' "$results/$name.trx"; then
    echo "$name did not end as it should (exit code $code)"
    broken=$((broken + 1))
  fi
}

quick=false
filter=()
if [ "${1:-}" = --quick ]; then
  quick=true
  filter=(--filter 'Speed!=Slow')
  shift
fi

for word in "$@"; do
  [ -n "$(wanted_projects "$word")" ] || give_up "$word has no$($quick && echo " quick") tests. These have:" \
    $(test_projects | sed 's/^FastLog\.//; s/\.Tests$//')
done
mapfile -t projects < <(wanted_projects "$@" | sort -u)

if $quick; then build_quickly; else build_and_check; fi

rm -rf "$results" && mkdir -p "$results"
broken=0
for name in "${projects[@]}"; do
  say "$name"
  run_project "$name"
done

passed=$(counter passed)
failed=$(($(counter failed) + $(counter error) + $(counter timeout) + $(counter aborted) + broken))
skipped=$(counter notExecuted)
printf '\n%d passed, %d failed%s\n' "$passed" "$failed" "$([ "$skipped" -gt 0 ] && echo ", $skipped skipped")"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
