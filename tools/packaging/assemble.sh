#!/usr/bin/env bash
# Makes the archive, the Debian package, the container's build folder and the chart from a built program.
#
#   tools/packaging/assemble.sh PROGRAM_FOLDER OUTPUT_FOLDER [ARCHITECTURE COMMAND...]
#
# A program for another architecture cannot print its man pages here: COMMAND starts one that can.
# FASTLOG_GZIP_LEVEL, from 1 to 9, trades the size of both packages for time.
set -euo pipefail
umask 022

program=${1:?the folder with the executable fastlog is missing}
output=${2:?the folder for the packages is missing}
sources=$(cd "$(dirname "$0")" && pwd)
top=$sources/../..
architecture=${3:-$(dpkg --print-architecture)}
fastlog=("${@:4}")
[ "${#fastlog[@]}" -gt 0 ] || fastlog=("$program/fastlog")
build=$("${fastlog[@]}" --version)
# Names of files and tags of images go without the commit.
version=${build%%+*}
gzip_level=${FASTLOG_GZIP_LEVEL:-6}
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT

# Writes standard input to a file, and makes the folders above it.
put() { mkdir -p "$(dirname "$1")" && cat >"$1"; }

# The manual links to the design documents for exact rules, and to the reports for figures.
make_manual() {
  local manual=$1 page
  cp -r --no-preserve=mode "$top"/docs/{*.md,images,examples} "$manual"
  (cd "$top" && find CHANGELOG.md src perf-reports -name node_modules -prune -o \
    \( -name '*.md' ! -name PACKAGE.md -o -path 'perf-reports/*.svg' \) -print) |
    while read -r page; do
      sed -E 's|(]\((\.\./)*)docs/|\1|g' "$top/$page" | put "$manual/$page"
    done
  sed 's|](docs/|](|g' "$top/SECURITY.md" >"$manual/security-model.md"
  sed -i -E 's#]\(\.\./(CHANGELOG|src/|perf-reports/)#](\1#g; s#]\(\.\./SECURITY#](security-model#g' "$manual"/*.md
}

# Both packages hold this tree: the archive at its top, the Debian package under /usr.
make_prefix() {
  local prefix=$1 share=$1/share name
  mkdir -p "$prefix"/{bin,lib/fastlog/kafka-bin} "$share"/{fastlog,doc/fastlog}
  cp -r --no-preserve=mode "$program/." "$prefix/lib/fastlog"
  # The tracing provider would make LTTng a dependency.
  rm -f "$prefix"/lib/fastlog/{*.xml,libcoreclrtraceptprovider.so}
  find "$prefix/lib/fastlog" -type f \( -name fastlog -o -name createdump \) -exec chmod 755 {} +
  ln -s ../lib/fastlog/fastlog "$prefix/bin/fastlog"
  # Not in bin, where they would hide the scripts of a Kafka on the same machine.
  while read -r name; do
    ln -sf ../fastlog "$prefix/lib/fastlog/kafka-bin/$name"
  done <"$top/src/FastLog.Server/Commands/Scripts/names.txt"

  # The pages show defaults, which must not be those of whoever builds them.
  env -u FASTLOG_BOOTSTRAP_SERVER "${fastlog[@]}" man "$share/man/man1"
  gzip -9n "$share"/man/man1/*.1
  "${fastlog[@]}" completion bash | put "$share/bash-completion/completions/fastlog"
  "${fastlog[@]}" completion zsh | put "$share/zsh/vendor-completions/_fastlog"
  "${fastlog[@]}" completion fish | put "$share/fish/vendor_completions.d/fastlog.fish"
  make_manual "$share/doc/fastlog"
  install -m 644 "$sources"/{server.properties,fastlog.service} "$top/tools/prometheus/alerts.yml" "$share/fastlog"
  install -m 644 "$top/tools/grafana/fastlog.json" "$share/fastlog/dashboard.json"
  # Not in doc, which slim systems leave out.
  node "$sources/notices.mjs" "$program/fastlog.deps.json" >"$share/fastlog/THIRD-PARTY-NOTICES.txt"
}

make_chart() {
  mkdir "$stage/chart"
  cp -r --no-preserve=mode "$sources/chart" "$stage/chart/fastlog"
  sed -i -E "s/^(version|appVersion): .*/\1: $version/" "$stage/chart/fastlog/Chart.yaml"
  printf 'annotations:\n  fastlog/build: %s\n' "$build" >>"$stage/chart/fastlog/Chart.yaml"
  tar -C "$stage/chart" --sort=name --owner=0 --group=0 -czf "$output/fastlog-$version.tgz" fastlog
}

make_deb() {
  local prefix=$1 root=$stage/deb
  mkdir -p "$root/DEBIAN"
  mv "$prefix" "$root/usr"
  install -D -m 644 -t "$root/etc/fastlog" "$sources/server.properties"
  install -D -m 644 -t "$root/lib/systemd/system" "$sources/fastlog.service"
  install -m 755 "$sources"/debian/{postinst,prerm,postrm} "$root/DEBIAN"
  echo /etc/fastlog/server.properties >"$root/DEBIAN/conffiles"
  (cd "$root" && find lib usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  # For dpkg, 1.0.0~rc1 comes before 1.0.0.
  sed -e "s/@VERSION@/${version/-/\~}/" -e "s/@BUILD@/$build/" -e "s/@ARCHITECTURE@/$architecture/" \
    -e "s/@SIZE@/$(du -sk "$root" | cut -f1)/" "$sources/debian/control" >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group -Zgzip -z"$gzip_level" --build "$root" "$output" >/dev/null
}

mkdir -p "$output"
make_prefix "$stage/fastlog"
tar -C "$stage" --sort=name --owner=0 --group=0 -I "gzip -$gzip_level" \
  -cf "$output/fastlog-$version-linux-$architecture.tar.gz" fastlog
make_deb "$stage/fastlog"
make_chart
install -m 644 "$sources"/{Containerfile,container.properties,compose.yaml,compose.cluster.yaml} "$output"
node "$sources/notices.mjs" "$program/fastlog.deps.json" --components "$build" >"$output/components.cdx.json"
