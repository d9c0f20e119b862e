#!/usr/bin/env bash
# Builds, runs the tests, lists those that were slow, skipped or failed, and closes with "N passed, M failed".
# The exit code is 0 only when every project ran and nothing failed.
#
#   ./tools/test.sh                      all projects, with analyzers and style checks
#   ./tools/test.sh Storage Interop      the same for the projects whose names contain one of the words
#   ./tools/test.sh --changed[=COMMIT]   the same for what the changes since COMMIT can affect; the default is the
#                                        upstream branch, or main. It implies --long=COMMIT.
#   ./tools/test.sh --quick [WORD...]    only tests that are not slow, without those checks; also with --changed
#
#   --long                  Also plants all mistakes, runs all seeds, rounds and kills, and lints afresh. As root,
#                           one of these tests mounts loop devices and freezes their file systems for some seconds.
#   --long=COMMIT           Runs those tests only in projects that changed since COMMIT, or directly use one that did.
#                           It freezes nothing.
#   --except=JOB,...        Leaves out the tests of these projects, or lint, so that machines can share a run.
#   --expected-skips=FILE   A skipped test fails the run, unless a line of FILE is the start of its name.
#
# --quick needs only the .NET SDK. The other runs install foreign clients and servers, and say so before they call
# sudo. Tests whose programs cannot be installed are skipped. The logs are in artifacts/test-results.
set -uo pipefail
cd "$(dirname "$0")/.."

export PATH="$PATH:/usr/sbin:/sbin"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_USE_MSBUILD_SERVER=0 MSBUILDDISABLENODEREUSE=1
# Thousands of short processes share the cores. Profiling their code, guarding its pages, threads that spin for work and
# collectors with threads of their own would only take processor time from the others.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
export DOTNET_gcServer=0 DOTNET_gcConcurrent=0
readonly runner=artifacts/bin/FastLog.TestRunner/release/FastLog.TestRunner.dll
readonly published=$PWD/artifacts/publish/tests

# The compiler is a server and no child of this script, so the build is measured by the whole machine's time.
busy_seconds() { awk '$1 == "cpu" { print int(($2 + $3 + $4 + $7 + $8) / 100) }' /proc/stat; }
readonly busy_before=$(busy_seconds)
say() { printf '\n== %s (at %d s and %d CPU s)\n' "$*" "$SECONDS" $(($(busy_seconds) - busy_before)); }
give_up() { printf '\n%s\n0 passed, 1 failed\n' "$*"; exit 1; }

# In a process group of its own, which ends with this script.
in_background() { set -m; "$@" & set +m; }
trap 'for job in $(jobs -p); do kill -- -"$job"; done 2>/dev/null' EXIT

# MSBuild and the compiler are done before recompiling most of their own code would pay, and their garbage dies young.
# The test projects would copy gigabytes of the same libraries, so they get links.
compile() {
  DOTNET_TC_CallCountThreshold=0x1000 DOTNET_GCgen0size=0x10000000 \
    dotnet "$@" -c Release --nologo -v minimal "${checks[@]}" \
    -p:CreateHardLinksForCopyLocalIfPossible=true </dev/null |
    sed -uE '/^ +(Restored |Determining |.* up-to-date for restore)|^$| 0 (Warning|Error)|^Build succ|^Time Elapsed/d
      s/^ +([^ ]+) -> .*\/$/compiled \1 ahead of time/
      s/^ +([^ ]+) -> .*/built \1/'
}

# selects 'A|B': whether the tests of one of these projects will run.
selects() { grep -qE "^tests/FastLog\.($1)(\.Tests)?/" <<<"$projects"; }

# These tests run whole nodes or clients in their own process, and would spend seconds compiling each library again.
# A project's next build puts its plain libraries back.
share_precompiled_libraries() {
  local project library
  for project in {Cluster,Console,LoadGen,Server}.Tests Interop Simulation; do
    for library in "artifacts/bin/FastLog.$project/release"/{FastLog.*,fastlog}.dll; do
      [ "$library" -ef "artifacts/bin/FastLog.Server/release/${library##*/}" ] || continue
      ln -f "$published/${library##*/}" "$library" || return
    done
  done
}

build() {
  local paths publish=()
  paths=$(sed 's/.*/"&"/' <<<"$projects" | paste -sd ,)
  echo "{ \"solution\": { \"path\": \"../FastLog.sln\", \"projects\": [$paths] } }" >artifacts/tests.slnf
  [ "${FASTLOG_SERVER:-}" != "$published/fastlog" ] || publish=(-p:TestExecutableFolder="$published")
  # Much of a project's build runs on one thread or waits, so one more project keeps the cores busy.
  compile build artifacts/tests.slnf -m:$(($(nproc) + 1)) "${publish[@]}" || return
  [ "${#publish[@]}" -eq 0 ] || share_precompiled_libraries
}

install_and_build() {
  local building
  source tools/test-programs/install.sh
  install_page_tools
  has_node || export ConsolePage=off
  selects 'Console|Interop|LoadGen|Server' && export FASTLOG_SERVER=${FASTLOG_SERVER:-$published/fastlog}
  if ! selects 'Console|Interop|Tiering'; then
    build
  elif [ -t 0 ] && [ "$EUID" -ne 0 ]; then
    # The lines of the build would scroll over the prompt of sudo.
    install_programs
    build
  else
    in_background build
    building=$!
    install_programs
    wait "$building"
  fi
}

# No quick test needs the console's page, but one that is built is kept.
build_quickly() {
  [ -e artifacts/console-page/index.html ] || export ConsolePage=off
  build
}

case " $* " in
  *" --help "* | *" -h "*) sed -n '2,/^set /s/^# \?//p' tools/test.sh && exit ;;
  *" --quick "*) prepare=build_quickly checks=(-p:RunAnalyzers=false) ;;
  *) prepare=install_and_build checks=(-p:RunAnalyzers=true -warnaserror) ;;
esac

say "build"
type -P dotnet >/dev/null || give_up "The tests need the .NET 11 SDK, and dotnet is not on the PATH."
compile build tools/test-runner || give_up "the build failed"
projects=$(dotnet "$runner" list "$@") || give_up "no test was run"
[ -n "$projects" ] ||
  { printf '\nThe changes affect no test. --changed=COMMIT looks further back.\n0 passed, 0 failed\n' && exit; }
"$prepare" || give_up "the build failed"
# The interop tests need the compiler's memory. After other runs it stays for the next build.
selects Interop && dotnet build-server shutdown --vbcscompiler >/dev/null 2>&1

say "test"
# The tests talk only to their own servers, and reading these certificates takes longer than the rest of Node's start.
unset NODE_EXTRA_CA_CERTS
rm -rf artifacts/test-results
[[ " $* " != *" --long "* ]] || export FASTLOG_TEST_FREEZES=1
exec dotnet "$runner" run "$@"
