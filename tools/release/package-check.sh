#!/usr/bin/env bash
# Tries the packages of tools/package.sh as a user would, and prints a line for each thing that held. It installs
# nothing on this machine: debootstrap makes a bare Debian, and systemd-nspawn boots a copy of it without a network.
#
#   package-check.sh                all four parts, in about ten minutes
#   package-check.sh deb            install, use, upgrade, roll back, remove and purge under systemd
#   package-check.sh archive        unpack and use, as a user without rights
#   package-check.sh container      build the image with buildah; run its command and its health check
#   package-check.sh manual         follow the pages of docs/ that need only the Debian package
#
# OLDER_DEB names the package to upgrade from; without it, this build under a lower version stands in.
# Needs root and Debian's debootstrap, systemd-container, buildah and jq.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export PATH="$PATH:/usr/sbin:/sbin"
source tools/release/package/steps.sh

readonly packages=$PWD/artifacts/packages debian=$PWD/artifacts/debian

[ "$(id -u)" -eq 0 ] || fail "this script needs root"
tools=(debootstrap buildah jq)
[ "$*" = container ] || tools+=(systemd-nspawn)
for tool in "${tools[@]}"; do
  command -v "$tool" >/dev/null || fail "$tool is missing: apt install debootstrap systemd-container buildah jq"
done
[ -e "$packages/SHA256SUMS" ] || tools/package.sh
scratch=$(mktemp -d /var/tmp/fastlog-check.XXXXXX)
trap 'rm -rf --one-file-system "$scratch"' EXIT

# The smallest Debian that boots, and the tools of the check. It is kept for the next run.
make_debian() {
  [ "$debian.tar" -ot tools/release/package-check.sh ] || return 0
  quietly unshare --mount debootstrap --variant=minbase \
    --include=systemd-sysv,adduser,sudo,curl,jq,openssl,man-db,bash-completion,zsh,fish bookworm "$scratch/debian"
  tar -C "$scratch/debian" --exclude='*.deb' --exclude='./dev/*' -cf "$debian.new" .
  mv "$debian.new" "$debian.tar"
}

make_older_deb() {
  if [ -n "${OLDER_DEB:-}" ]; then
    cp "$OLDER_DEB" "$1"
  else
    dpkg-deb --raw-extract "$packages"/fastlog_*.deb "$scratch/older"
    sed -i 's/^Version: .*/&~older/' "$scratch/older/DEBIAN/control"
    quietly dpkg-deb -Znone --build "$scratch/older" "$1"
  fi
}

# Boots a fresh Debian that runs one script of tools/release/package and powers off.
boot() {
  local part=$1 root=$scratch/$1
  mkdir -p "$root/check"
  tar -C "$root" -xf "$debian.tar"
  echo localhost >"$root/etc/hostname"
  echo 127.0.0.1 localhost >"$root/etc/hosts"
  cp -r tools/release/package/. docs "$packages"/*.{deb,tar.gz} "$root/check"
  [ "$part" != deb ] || make_older_deb "$root/check/older.deb"
  timeout 1200 systemd-nspawn --quiet --directory "$root" --private-network --register=no \
    --keep-unit --link-journal=no --console=read-only --boot -- \
    "systemd.run=\"/bin/bash -lc 'cd /check && bash $part.sh >log 2>&1 && touch passed'\"" \
    >"$scratch/console" 2>&1 || true
  cat "$root/check/log" || cat "$scratch/console"
  [ -e "$root/check/passed" ] || fail "$part"
}

make_debian
[ "$#" -gt 0 ] || set -- deb archive container manual
for part; do
  echo "== $part"
  case $part in
    deb | archive | manual) boot "$part" ;;
    container) unshare --mount bash tools/release/package/container.sh "$debian.tar" "$packages" "$scratch" ;;
    *) fail "unknown part $part: expected deb, archive, container or manual" ;;
  esac
done
echo "all checks passed"
