# shellcheck shell=bash
# The archive, used by a user without rights. ../package-check.sh runs this inside a Debian that it throws away.
set -euo pipefail
source /check/steps.sh

useradd --create-home user
cp fastlog-*.tar.gz /home/user
cd /home/user
readonly as_user=(setpriv --reuid user --regid user --clear-groups --reset-env)
fastlog() { "${as_user[@]}" fastlog/bin/fastlog "$@"; }

# Bash becomes the last command of the section, which is the broker.
unpack_and_start() {
  "${as_user[@]}" bash -c "$(commands install.md Archive)" >>server.log 2>&1 &
  eventually curl -fsS http://127.0.0.1:9644/ready
}

expect "there is no .NET" "" command -v dotnet
unpack_and_start
seq 1000 | quietly fastlog produce orders --compression zstd
expect "followed install.md: Archive" "$(seq 1000)" fastlog consume orders
expect "man finds the pages by PATH" "*fastlog-doctor*" env PATH="$PWD/fastlog/bin:$PATH" man fastlog
kill $! && wait $!
expect "the broker stops cleanly" "*Stopped cleanly*" tail -1 server.log
rm -r fastlog
unpack_and_start
expect "the data outlasts the program's folder" "$(seq 1000)" fastlog consume orders

"${as_user[@]}" mkdir measured
expect "bench local measures the machine" "*records/s*p99*" \
  fastlog bench local --dir measured --warmup-seconds 2 --duration-seconds 2
expect "it leaves only its report" fastlog-bench.html find measured fastlog-bench.html -not -name measured

kill $! && wait $!
# shellcheck disable=SC2016 # for the user's shell
"${as_user[@]}" bash -euo pipefail -c 'PATH=$PWD/fastlog/bin:$PATH; cd "$(mktemp -d -p ~)"
  source /check/steps.sh; source /check/brokers.sh; source /check/features.sh'
