name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      ConsolePage: "off"
    steps:
      - uses: actions/checkout@v5
        with:
          # The style check asks the history which files are new.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # The files that were clean before. Each line has the hashes of a file, and of the SDK and the rules, so a list
      # from any commit is safe. A cache never changes, so each commit saves its own and starts from the newest.
      - uses: actions/cache@v6
        with:
          path: artifacts/lint-clean.txt
          key: lint-clean-${{ github.sha }}
          restore-keys: lint-clean-
      - run: dotnet build FastLog.sln -c Release
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: tools/lint.sh
      # A changed return type can ask for var in an unchanged file, so at night and by hand all files are read.
      - if: github.event_name != 'push' && github.event_name != 'pull_request'
        run: tools/lint.sh --afresh

  tests:
    name: tests (${{ matrix.part }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - part: simulation
            choice: Simulation
          - part: interop
            choice: Interop
          # This one builds all source with analyzers, and takes every new project.
          - part: rest
            choice: --except=Simulation,Interop
    runs-on: ubuntu-24.04
    # The tests install Debian's builds of foreign clients, trace their own brokers, and mount small disks, which
    # Docker's AppArmor profile forbids. A skip that .ci/expected-skips does not list fails the run.
    container:
      image: node:26-bookworm
      options: >-
        --init --shm-size 4g --cap-add SYS_PTRACE --cap-add SYS_ADMIN --security-opt apparmor=unconfined
        --sysctl net.ipv6.conf.lo.disable_ipv6=0
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # The history tells which projects have changed.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # It installs MinIO and Python's serializers.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # All long tests run when there is no commit to compare with: at night, by hand, or after a forced push.
      - name: .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          CHOICE: ${{ matrix.choice }}
        run: |
          long=--long
          if git merge-base HEAD "$BASE" >/dev/null 2>&1; then long="--long=$BASE"; fi
          .ci/run --except=lint "$long" "$CHOICE"
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-results-${{ matrix.part }}
          path: artifacts/test-results

  embedded:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: dotnet test tests/FastLog.Embedded.Tests -c Release

  new-seeds:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # The script draws new seeds for all profiles, and prints those that fail.
      - run: tools/simulate.sh --minutes 60
