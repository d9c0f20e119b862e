#!/usr/bin/env bash
# Runs the Helm chart and the compose files without a container engine, and prints a line for each thing that held.
# Containers are processes in the image's files, each with its own namespaces. All of it lives in one more network
# namespace that leads nowhere, and names resolve only through a hosts file there.
#
#   deploy-check.sh            all parts
#   deploy-check.sh compose    both compose files
#   deploy-check.sh names      names that resolve late or to the wrong host, and hosts that change their address
#   deploy-check.sh single     the chart with one node, and changes that it must refuse
#   deploy-check.sh cluster    three nodes: racks, node ports, a rolling restart under load, evictions
#   deploy-check.sh secured    dedicated controllers, TLS, SASL, load balancers, a renewed certificate
#   deploy-check.sh probes     two pods down, and a partition without a leader: the Service, and evictions
#   deploy-check.sh liveness   a node that hangs while it catches up
#   deploy-check.sh outage     an upgrade while pod 0 is down
#   deploy-check.sh shrink     fewer brokers, before and after a drain
#   deploy-check.sh volumes    larger volumes, and annotations for the ServiceAccount
#   deploy-check.sh journal    a journal volume is added and removed
#   deploy-check.sh tls        TLS for a cluster that runs, and HTTPS
#   deploy-check.sh uninstall  the pods of a release that is gone do not wait for each other
#   deploy-check.sh namespace  a namespace that is deleted without an uninstall
#   deploy-check.sh upgrade    from the chart of 0.3.0, which it takes from Git
#
# The parts from probes to uninstall share one cluster when commas join them in this order, as in probes,outage.
# The part namespace can take the place of uninstall.
#
#   FASTLOG_SERVER=PATH   an executable that is built already: it runs in this machine's files, and no image is made.
#                         The part compose needs the image.
#   OLDER_SERVER=PATH     the executable that the part upgrade begins with; without it, the same as afterwards
#   CHART=FOLDER          another chart
#
# The chart's parts use a real API server and controller manager; tools/release/deploy/kubelet.py stands in for
# scheduler, kubelet, DNS and kube-proxy. Needs root, what `tools/release/package-check.sh container` needs, and:
#
#   apt install python3 iproute2 kcat openssl
#   micromamba create -y -p artifacts/kubernetes -c conda-forge kubernetes-helm kubernetes-server etcd docker-compose
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export PATH="$PWD/artifacts/kubernetes/bin:$PATH:/usr/sbin:/sbin"
source tools/release/package/steps.sh

[ "$(id -u)" -eq 0 ] || fail "this script needs root"
for tool in python3 ip kcat openssl helm etcd kube-apiserver kube-controller-manager docker-compose; do
  command -v "$tool" >/dev/null || fail "$tool is missing: the head of $0 says how to get it"
done
parts=(names single cluster secured "probes,liveness,outage,shrink,volumes,namespace" journal "tls,uninstall" upgrade)
if [ -z "${FASTLOG_SERVER:-}" ]; then
  [ artifacts/image/config.json -nt artifacts/packages/SHA256SUMS ] || tools/release/package-check.sh container
  parts+=(compose)
fi

[ "$#" -gt 0 ] || set -- "${parts[@]}"
for part; do
  echo "== $part"
  # Whatever a part has started or mounted ends with its namespaces.
  unshare --net --mount --pid --fork --kill-child --mount-proc \
    python3 -B -u tools/release/deploy/main.py "$part"
done
echo "all checks passed"
