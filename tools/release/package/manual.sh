# shellcheck shell=bash
# A user without rights follows the manual: features.sh and each script in pages/ run in an empty folder, with brokers
# of their own. tools/release/package-check.sh runs this inside a Debian that it throws away.
set -euo pipefail
source /check/steps.sh

quietly apt-get install --yes --no-install-recommends ./fastlog_*.deb
systemctl stop fastlog
useradd --create-home reader
install -d -o reader /data /disk1 /disk2
for n in 1 2 3 4; do echo "127.0.0.1$n host$n"; done >>/etc/hosts
echo 127.0.0.1 broker >>/etc/hosts

for page in /check/pages/*.sh /check/features.sh; do
  # shellcheck disable=SC2016 # for the reader's shell
  setpriv --reuid reader --regid reader --clear-groups --reset-env bash -euo pipefail -c \
    'cd "$(mktemp -d -p ~)"; source /check/steps.sh; source /check/brokers.sh; source "$0"' "$page"
  find /data /disk1 /disk2 -mindepth 1 -delete
done
