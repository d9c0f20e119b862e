# shellcheck shell=bash
# The life of the Debian package. tools/release/package-check.sh runs this inside a Debian that it throws away.
set -euo pipefail
source /check/steps.sh
trap '[ $? -eq 0 ] || journalctl -u fastlog -n 30 --no-pager' EXIT
export HOME=/root
echo 'APT::Get::Assume-Yes "true"; APT::Get::allow-downgrades "true"; APT::Install-Recommends "false";' \
  >/etc/apt/apt.conf.d/unattended

readonly config=/etc/fastlog/server.properties data=/var/lib/fastlog/data
broker_pid() { systemctl show --value -p MainPID fastlog; }
has_new_broker() { [ "$(broker_pid)" != "$1" ] && systemctl is-active fastlog; }
has_logged() { journalctl -u fastlog --grep "$1"; }

check_first_use() {
  expect "there is no .NET" "" command -v dotnet
  local started=${EPOCHREALTIME/./}
  follow install.md "Debian package"
  local took_ms=$(((${EPOCHREALTIME/./} - started) / 1000))
  [ "$took_ms" -lt 60000 ] || fail "the first message took $took_ms ms"
  expect "from package to first message in $took_ms ms" "hello from FastLog" fastlog consume greetings
  expect "the service is enabled" enabled systemctl is-enabled fastlog
  expect "systemd was notified" "Serving on *:9092" systemctl show --value -p StatusText fastlog
  expect "the broker runs as fastlog" fastlog stat -c %U "/proc/$(broker_pid)"
  expect "its system calls are filtered" "*Seccomp:?2*" cat "/proc/$(broker_pid)/status"
  expect "data and configuration are private" "750 fastlog?640 fastlog" stat -c '%a %G' /var/lib/fastlog $config
  expect "systemd finds no fault in the unit" "" systemd-analyze verify fastlog.service
  systemd-analyze security --offline=true /lib/systemd/system/fastlog.service | tail -1
  follow monitoring.md "Health"
  expect "the web console is in the package" "*<script*" curl -fsSL --compressed -H Accept:text/html 127.0.0.1:9644
  follow command-line.md "Profiles"
  expect "doctor measures the disk" "*fdatasync for $data takes*" sudo -u fastlog fastlog doctor
}

check_shells() {
  expect "man shows a page" "*--replication-factor*" man fastlog-topic-create
  expect "no man page has a warning" "" bash -c 'man --warnings -l /usr/share/man/man1/fastlog*.gz >/dev/null'
  expect "fish completes a topic" greetings fish -c 'complete -C "fastlog consume gr"'
  expect "bash completes a topic" "*hello from FastLog*" \
    zsh type.zsh 'bash --norc' 'source /usr/share/bash-completion/bash_completion' $'fastlog cons\tgr\t'
  expect "zsh completes a topic" "*hello from FastLog*" \
    zsh type.zsh 'zsh -f' 'autoload compinit; compinit -u' $'fastlog cons\tgr\t'
}

# The tables of command-line.md that one open broker is enough for. Commands that wait for more records are stopped.
check_examples() {
  local heading example
  quietly fastlog topic create orders orders-copy
  seq 10 >orders.txt
  for heading in Records Groups Configs; do
    while read -r example; do
      quietly timeout --preserve-status 15 bash -o pipefail -c "$example" </dev/null
    done < <(examples command-line.md $heading)
    echo "ok  ran $(examples command-line.md $heading | wc -l) examples of command-line.md: $heading"
  done
}

check_service() {
  echo log.retention.ms=86400000 >>$config
  follow install.md "The service"
  eventually has_logged 'reloaded.*log.retention.ms'
  local killed
  killed=$(broker_pid)
  kill -KILL "$killed"
  eventually has_new_broker "$killed"
  expect "a killed broker comes back with its records" "hello from FastLog" fastlog consume greetings
  follow operations.md "Backup"

  follow install.md "Data on other disks"
  expect "a second disk is used" "*/srv/fastlog*online*" fastlog log-dirs
  follow security.md "With the Debian package"
  follow security.md "Secure a broker" 2
  rm /etc/fastlog/broker.pem
  quietly systemctl revert fastlog
  follow install.md "Remove"
  expect "purge leaves other disks alone" "version=1" head -n 1 /srv/fastlog/fastlog-format
}

check_upgrade() {
  quietly apt-get install ./older.deb
  eventually fastlog topic create orders
  seq 1000 | quietly fastlog produce orders
  quietly fastlog consume orders --group billing --count 400
  echo '# changed by hand' >>$config
  local older
  older=$(broker_pid)
  follow upgrade.md "Upgrade and rollback" 2
  expect "the upgrade replaced the running broker" active has_new_broker "$older"
  expect "records outlast the upgrade" "$(seq 1000)" fastlog consume orders
  expect "offsets outlast it" '*"currentOffset": 400*' fastlog group describe billing --json
  expect "the configuration outlasts it" "# changed by hand" tail -1 $config

  seq 1001 2000 | quietly fastlog produce orders
  quietly apt-get install ./older.deb
  eventually fastlog topic list
  expect "a rollback has the records of both versions" "$(seq 2000)" fastlog consume orders

  systemctl stop fastlog
  quietly apt-get install ./fastlog_*.deb
  expect "an upgrade does not start a stopped broker" inactive systemctl is-active fastlog
  echo version=4 >$data/fastlog-format
  expect "a newer format is refused" "fastlog: $data: has data format 4*" sudo -u fastlog fastlog server $config
  echo version=1 >$data/fastlog-format
  systemctl start fastlog
}

check_removal() {
  quietly apt-get remove fastlog
  expect "remove stops the broker cleanly and keeps its data" "*.kafka_cleanshutdown*orders-0*" ls -A $data
  quietly apt-get install ./fastlog_*.deb
  expect "a new installation serves that data" "$(seq 2000)" fastlog consume orders
  quietly apt-get purge fastlog
  expect "purge leaves no file" "" find /etc /usr /var/lib -name '*fastlog*'
}

check_first_use
check_shells
check_examples
check_service
check_upgrade
check_removal
