# Installs the foreign programs that the tests use; tools/test.sh reads this file. What cannot be installed is
# named in FASTLOG_TEST_MISSING, and its tests are skipped. The functions change that variable and PATH, so do not call
# them in a subshell.
# shellcheck shell=bash

export FASTLOG_TEST_MISSING=
root_access=unknown
are_lists_updated=false

has() { type -P "$@" >/dev/null; }
go_without() { FASTLOG_TEST_MISSING+=" $* "; }
as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo -n "$@"; fi; }

# The build runs meanwhile and takes longer. Its last steps leave processor time, which the installers can wait for.
behind_build() { nice -n 5 "$@"; }

is_usable_node() { [[ $1 =~ ([0-9]+)\. ]] && ((BASH_REMATCH[1] >= 26)); }

has_node() { [[ $FASTLOG_TEST_MISSING != *" node "* ]] && has node npm && is_usable_node "$(node --version)"; }

# prepare_apt PURPOSE: says what root is needed for, before sudo is called. Asks for a password at most once, and only
# on a terminal.
prepare_apt() {
  has apt-get && [ "$root_access" != refused ] || return
  if [ "$(id -u)" -eq 0 ]; then
    echo "Running apt-get to $1"
  else
    has sudo || return
    echo "Running sudo apt-get to $1"
    echo "Without sudo the run goes on, and skips the tests that need this."
    sudo -n true 2>/dev/null || { [ -t 0 ] && [ "$root_access" = unknown ] && sudo -v; } ||
      { root_access=refused && return 1; }
  fi
  root_access=granted
  $are_lists_updated || as_root apt-get update -qq </dev/null || echo "apt-get update failed; using the old lists."
  are_lists_updated=true
}

apt_install() {
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-remove "$@" \
    </dev/null >/dev/null
}

# Each line has a Debian package that is missing here, and the programs that do not work without it.
missing_packages() {
  local libraries
  libraries=$(ldconfig -p 2>/dev/null)
  has chromium || has chromium-headless-shell || echo chromium-headless-shell
  has kcat || echo kcat kcat
  has kinit || echo krb5-user kdb5_util
  compgen -G '/usr/lib/*/sasl2/libgssapiv2.so*' >/dev/null || echo libsasl2-modules-gssapi-mit kdb5_util
  [[ $libraries == *libverto-libev.so.1* ]] || echo libverto-libev1 kdb5_util
  [ -x /usr/bin/go ] || echo golang-go go
  has gcc || echo gcc go
  [ -e /usr/include/stdlib.h ] || echo libc6-dev go
  [ -d /usr/share/gocode/src/github.com/Shopify/sarama ] || echo golang-github-shopify-sarama-dev go
  [[ $libraries == *libestr.so.0* ]] || echo libestr0 rsyslogd
  [[ $libraries == *libfastjson.so.4* ]] || echo libfastjson4 rsyslogd
  has mkfs.ext4 || echo e2fsprogs mkfs.ext4
  has openssl || echo openssl openssl
  has strace || echo strace strace
  /usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null || echo python3-confluent-kafka /usr/bin/python3
  [[ $libraries == *liblz4.so.1* ]] || echo liblz4-1
}

install_packages() {
  local package programs packages=() left=() may_install=false
  local -A programs_of
  while read -r package programs; do
    packages+=("$package")
    programs_of[$package]=$programs
  done < <(missing_packages)
  [ "${#packages[@]}" -gt 0 ] || return 0
  prepare_apt "install ${packages[*]}" && may_install=true
  $may_install && apt_install "${packages[@]}" && return
  # apt installs nothing if one package is unavailable, so each gets an attempt of its own.
  for package in "${packages[@]}"; do
    $may_install && apt_install "$package" && continue
    left+=("$package")
    go_without "${programs_of[$package]}"
  done
  [ "${#left[@]}" -eq 0 ] || echo "These Debian packages stay missing, and their tests are skipped: ${left[*]}"
}

install_node_packages() {
  local folder=$1 errors
  has_node || return
  # A build installs only a part of the page's packages, and removes this copy when it does.
  cmp -s "$folder/package-lock.json" "$folder/node_modules/.installed-lock.json" && return
  echo "Running npm ci in $folder"
  errors=$(cd "$folder" &&
    behind_build npm ci --loglevel=error --prefer-offline --no-audit --no-fund </dev/null 2>&1 >/dev/null &&
    cp package-lock.json node_modules/.installed-lock.json) && return
  echo "$errors"
  rm -rf "$folder/node_modules"
  [[ $errors =~ EUSAGE|EJSONPARSE ]] && give_up "package.json and package-lock.json in $folder are broken or disagree."
  echo "npm ci failed in $folder; the tests that need it are skipped."
  return 1
}

download() { (cd "artifacts/$1" && apt-get download -qq "$1" </dev/null 2>/dev/null); }

# unpack PACKAGE PROGRAM...: a server of Debian without its service. Unless its programs are there, the package is
# unpacked where the build puts things, not installed.
unpack() {
  local package=$1 folder="$PWD/artifacts/$1"
  shift
  export PATH="$folder/usr/bin:$folder/usr/sbin:$PATH"
  { [ -d "$folder/usr" ] || has "$@"; } && return
  if has apt-get dpkg-deb; then
    echo "Unpacking $package into artifacts/$package"
    mkdir -p "$folder"
    { download "$package" || { ! $are_lists_updated && prepare_apt "update its lists" && download "$package"; }; } &&
      dpkg-deb -x "$folder"/*.deb "$folder" && rm "$folder"/*.deb && return
    rm -rf "$folder"
  fi
  echo "Debian's package $package stays missing, and its tests are skipped."
  go_without "$@"
}

# from_conda PROGRAM PACKAGE...: installs into artifacts/PROGRAM.
from_conda() {
  local folder=artifacts/$1
  [ -x "$folder/bin/$1" ] && return
  has micromamba || return
  echo "Installing from conda-forge into $folder: ${*:2}"
  behind_build micromamba create -q -y --no-pyc -p "$PWD/$folder" -c conda-forge "${@:2}" </dev/null >/dev/null &&
    return
  rm -rf "$folder"
  return 1
}

install_table_readers() {
  from_conda weed seaweedfs=4.18 || echo "Iceberg tables are not tested against SeaweedFS: it needs micromamba."
  from_conda pyiceberg pyiceberg=0.11.1 pyarrow python-confluent-kafka fastavro jsonschema protobuf \
    googleapis-common-protos httpx authlib attrs orjson ||
    echo "No engine reads the Iceberg tables: that needs micromamba."
  [ "${FASTLOG_TEST_CLICKHOUSE:-}" = 1 ] && [ ! -d artifacts/clickhouse/node_modules/chdb ] && has_node || return 0
  echo "Installing chdb with npm into artifacts/clickhouse"
  npm install --prefix artifacts/clickhouse --ignore-scripts --loglevel=error --no-audit --no-fund chdb@3.4.0 \
    </dev/null >/dev/null || echo "ClickHouse stays missing, and its tests are skipped."
}

install_node() {
  has_node && return
  if from_conda node nodejs=26; then
    export PATH="$PWD/artifacts/node/bin:$PATH"
  elif has apt-cache && is_usable_node "$(LC_ALL=C apt-cache policy nodejs | grep Candidate:)"; then
    prepare_apt "install nodejs npm" && apt_install nodejs npm
  fi
  has_node && return
  echo "Node.js 26 with npm is missing (found: $(node --version 2>/dev/null || echo none))." \
    "Install it, or micromamba."
  return 1
}

# All that the build needs. The other programs are installed while it runs. Afterwards has_node is true only if the
# page can be built.
install_page_tools() {
  install_node && install_node_packages src/FastLog.Console/Page && return
  echo "The console's page is neither built nor checked, and the tests that need Node.js are skipped."
  go_without node npm
}

install_programs() {
  local folder
  say "foreign programs"
  install_packages
  for folder in tests/FastLog.Interop/{kafkajs,platformatic,serializers} tests/{azurite,FastLog.Console.Tests/browser}; do
    install_node_packages "$folder" || go_without "npm:${folder##*/}"
  done
  # Debian's Python has no fastavro, and a confluent-kafka that knows no references.
  [ -n "${FASTLOG_TEST_PYTHON:-}" ] || from_conda python python=3.12 python-confluent-kafka=2.14.0 fastavro jsonschema \
    protobuf googleapis-common-protos httpx authlib cachetools attrs orjson ||
    echo "Confluent's serializers for Python are not tested: they need micromamba, or FASTLOG_TEST_PYTHON."
  # Debian has no S3 server.
  [ -n "${FASTLOG_TEST_MINIO:-}" ] || from_conda minio minio-server ||
    echo "Tiered storage is not tested against S3: it needs micromamba, or the path of minio in FASTLOG_TEST_MINIO."
  install_table_readers
  has helm || { from_conda helm kubernetes-helm && export PATH="$PWD/artifacts/helm/bin:$PATH"; } ||
    echo "The Helm chart is not rendered: that needs helm, or micromamba."
  unpack prometheus prometheus promtool
  unpack krb5-kdc krb5kdc kdb5_util
  unpack krb5-admin-server kadmin.local
  unpack rsyslog rsyslogd
  unpack rsyslog-kafka omkafka.so
  # Its package lists take long to read, which is in vain without Go.
  [[ $FASTLOG_TEST_MISSING == *" go "* ]] || tools/test-programs/unpack-kafka-go.sh </dev/null 2>/dev/null ||
    echo "kafka-go is not tested: tools/test-programs/unpack-kafka-go.sh says why."
}
