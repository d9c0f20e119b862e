# shellcheck shell=bash
# The container image without an engine: buildah builds it on the bare Debian, and runs the command and the health
# check that the image names, as the image's user, in a network of their own.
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
stop
expect "SIGTERM stops it cleanly" "*Stopped cleanly*" cat "$scratch/server.log"
expect "then the health check fails" "curl: (7)*" inside "${health_check[@]}"
start
expect "a new container serves the volume's records" "$(seq 1000)" inside fastlog consume orders
