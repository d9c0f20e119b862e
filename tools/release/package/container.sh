# shellcheck shell=bash
# The container image without an engine: buildah builds it on the bare Debian, and runs the command and the health
# check that the image names, as the image's user, in a network of their own. The image's files and settings stay in
# artifacts/image for tools/release/deploy-check.sh.
#   container.sh DEBIAN_TAR PACKAGES SCRATCH
set -euo pipefail
source "$(dirname "$0")/steps.sh"
readonly debian=$1 packages=$2 scratch=$3
export BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker
readonly buildah=(buildah --root "$scratch/images" --runroot "$scratch/run" --storage-driver vfs)

base=$("${buildah[@]}" from scratch)
quietly "${buildah[@]}" add "$base" "$debian" /
quietly "${buildah[@]}" config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$base"
quietly "${buildah[@]}" commit --rm "$base" localhost/debian
quietly "${buildah[@]}" build --pull-never --build-arg BASE=localhost/debian -t localhost/fastlog "$packages"
echo "ok  the image builds"

config() { "${buildah[@]}" inspect --type image localhost/fastlog | jq -r ".Docker.config | $1"; }
mapfile -t command < <(config '(.Entrypoint + .Cmd)[]')
mapfile -t health_check < <(config '.Healthcheck.Test[1:][]')
expect "it has one volume" /var/lib/fastlog config '.Volumes | keys[]'

rm -rf artifacts/image && mkdir artifacts/image
cp -a "$("${buildah[@]}" mount "$("${buildah[@]}" from --pull-never localhost/fastlog)")" artifacts/image/root
config . >artifacts/image/config.json

touch "$scratch/network"
unshare --net="$scratch/network" ip link set lo up
inside() {
  nsenter --net="$scratch/network" "${buildah[@]}" run --volume "$scratch/volume:/var/lib/fastlog" "$container" -- "$@"
}

start() {
  container=$("${buildah[@]}" from --pull-never localhost/fastlog)
  # An engine gives a new volume the owner and mode that its folder has in the image.
  [ -e "$scratch/volume" ] || cp -a "$("${buildah[@]}" mount "$container")/var/lib/fastlog" "$scratch/volume"
  # shellcheck disable=SC2016 # for the shell in the container
  inside sh -c 'echo $$ >pid && exec "$@"' sh "${command[@]}" >"$scratch/server.log" 2>&1 &
  eventually inside "${health_check[@]}"
}

stop() { kill "$(cat "$scratch/volume/pid")" && rm "$scratch/volume/pid" && wait; }
trap '[ $? -eq 0 ] || cat "$scratch/server.log"; [ ! -e "$scratch/volume/pid" ] || stop' EXIT

start
echo "ok  its health check passes"
expect "the broker is not root" 9092 stat -c %u "$scratch/volume/data"
quietly inside sh -c 'seq 1000 | fastlog produce orders'
for script in kafka-topics kafka-topics.sh /opt/{,bitnami/}kafka/bin/kafka-topics.sh; do
  expect "$script answers" orders inside bash -c "$script --bootstrap-server localhost:9092 --list"
done
expect "nc finds the port" "*succeeded*" inside nc -vz 127.0.0.1 9092
expect "the other images' data folders are writable" "" inside touch /var/lib/kafka/data/file /bitnami/kafka/file
expect "it has Kerberos" "*libgssapi_krb5.so.2*" inside /sbin/ldconfig -p
expect "it has the notices" "*Arrow's NOTICE.txt*Snappier*preact*" \
  inside cat /opt/fastlog/share/fastlog/THIRD-PARTY-NOTICES.txt
stop
expect "SIGTERM stops it cleanly" "*Stopped cleanly*" cat "$scratch/server.log"
expect "then the health check fails" "curl: (7)*" inside "${health_check[@]}"
start
expect "a new container serves the volume's records" "$(seq 1000)" inside fastlog consume orders
