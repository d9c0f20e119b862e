#!/usr/bin/env bash
# Unpacks the source of kafka-go into artifacts/kafka-go, for the interop tests, which are skipped without it.
# Debian 12 and 13 have 0.2.1, whose requests Kafka 4 has removed. So this takes it from Debian unstable, with package
# lists of its own: the system's lists and packages do not change. The versions are those that were tried.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."

readonly target=$PWD/artifacts/kafka-go
[ ! -d "$target" ] || exit 0
mkdir -p artifacts
scratch=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

# shellcheck disable=SC2016 # a field of apt
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror sid main" >sources.list
mkdir -p lists/partial
readonly apt=(apt-get -qq -o "Dir::Etc::sourcelist=$scratch/sources.list" -o Dir::Etc::sourceparts=-
  -o "Dir::State::lists=$scratch/lists" -o "Dir::Cache=$scratch")
"${apt[@]}" update
"${apt[@]}" download 'golang-github-segmentio-kafka-go-dev=0.4.51*' 'golang-github-pierrec-lz4-dev=4.1.18*'
for package in *.deb; do
  dpkg-deb -x "$package" root
done
mv root "$target"
