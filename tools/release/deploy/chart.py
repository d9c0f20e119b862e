"""Installs the chart as the release `fastlog`, and uses it."""
import functools
import json
import os
import time

from kubelet import DOMAIN, Kubelet
from kubernetes import ZONES, Kubernetes
from machines import GATEWAY, SCRATCH, forward, publish
from steps import Kcat, attempt, expect, run, until

CHART = os.environ.get("CHART", "tools/packaging/chart")
SERVICE = f"fastlog.{DOMAIN}:9092"


class Release:
    def __init__(self):
        self.api = Kubernetes()
        self.kubelet = Kubelet(self.api)
        self.pods = self.kubelet.pods
        self.chart = CHART
        self.values = {}

    def upgrade_command(self, values):
        (SCRATCH / "values.json").write_text(json.dumps(self.values | values))
        return self.api.helm("upgrade", "--install", "fastlog", self.chart, "--values", SCRATCH / "values.json")

    def begin(self, **values):
        run(*self.upgrade_command(values))
        self.values |= values

    def apply(self, what, **values):
        self.begin(**values)
        until(what, self.is_rolled_out, 400)

    def expect_refusal(self, reason, **values):
        done = attempt(*self.upgrade_command(values))
        told = reason if reason in done.stderr else done.stderr
        expect(f"Helm refuses {values}", (done.returncode, told), (1, reason))

    def is_rolled_out(self):
        return all(
            one["status"].get("observedGeneration") == one["metadata"]["generation"]
            and one["status"].get("updatedReplicas") == one["status"].get("readyReplicas") == one["spec"]["replicas"]
            for one in self.api.get("/apis/apps/v1/namespaces/logs/statefulsets")["items"])

    def fastlog(self, *arguments, pod="fastlog-0", stdin=""):
        return run(*self.kubelet.pods[pod].container.inside("fastlog", *arguments), stdin=stdin)

    def evict(self, pod):
        return self.api.call("POST", f"pods/{pod}/eviction",
                             {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})[0]

    def roll_under_load(self, client, pods):
        stops, load = [], client.start_load()
        self.kubelet.before_sigterm = lambda pod: stops.append(
            (pod.name, "controller" in pod.name or client.has_in_sync(3)))
        self.apply("a new configuration restarts the pods", config={"log.retention.bytes": 10_000_000_000})
        self.kubelet.before_sigterm = lambda pod: None
        expect("each stopped once, and each broker while all replicas were in sync",
               sorted(stops), sorted((pod, True) for pod in pods))
        expect("the new value is in force", "10000000000" in self.fastlog("config", "describe", "--broker", "0"))
        load.finish(client)


@functools.cache
def three_nodes():
    """A release with the default values, and a client of its topic. The parts of one run share them."""
    release = Release()
    release.apply("three nodes are ready")
    return release, create_orders(release)


def create_orders(release):
    release.fastlog("topic", "create", "orders", "--partitions", "3")
    client = Kcat(SERVICE)
    until("a topic has three replicas", lambda: client.has_in_sync(3))
    return client


def check_single():
    release, client = Release(), Kcat(SERVICE)
    run(*release.api.helm("lint", "--strict", CHART))
    release.expect_refusal("replica", replica=1)
    release.expect_refusal("sets listeners itself", config={"listeners": "PLAINTEXT://:1"})
    release.expect_refusal("needs tls.secretName", sasl={"mechanisms": ["PLAIN"]})
    release.expect_refusal("external.host", external={"enabled": True, "type": "LoadBalancer"})
    release.apply("one node is ready", replicas=1)
    until("the Service leads to it", client.describe)
    client.produce(100)
    expect("it logs no warning", [line for line in release.pods["fastlog-0"].container.log().splitlines()
                                  if " WARN " in line], [])
    release.api.post("secrets", {"metadata": {"name": "keys"}, "stringData": issue_certificate(serial=1)})
    release.apply("it turns TLS on in one step", tls={"secretName": "keys"})
    release.apply("and off again", tls={})
    release.expect_refusal("keep controllers.replicas=1", replicas=3)
    release.apply("two brokers join it", replicas=3, controllers={"replicas": 1})
    until("clients see three brokers", lambda: len((client.describe() or {}).get("brokers", [])) == 3)
    expect("the records have outlasted the restart", client.consume(), list(range(100)))
    run(*release.api.helm("uninstall", "fastlog"))
    release.expect_refusal("keep controllers.replicas=1", controllers={"replicas": 3})


def check_cluster():
    release, client = Release(), Kcat(f"{GATEWAY}:30092,{GATEWAY}:30093,{GATEWAY}:30094")
    api, pods = release.api, release.pods
    define_service_monitors(api)
    release.apply("three nodes are ready", rack={"enabled": True}, external={"enabled": True},
                  serviceMonitor={"enabled": True})
    description = release.fastlog("cluster", "describe")
    expect("their racks are their zones", [zone for zone in ZONES if zone in description], ZONES)
    release.fastlog("topic", "create", "orders", "--partitions", "6")
    until("a topic has three replicas", lambda: client.has_in_sync(3))
    expect("clients outside get node ports", client.addresses(), [f"{GATEWAY}:{30092 + id}" for id in range(3)])
    expect("clients inside get the pods' names", Kcat(SERVICE).addresses(),
           [f"fastlog-{id}.fastlog-nodes.{DOMAIN}:9092" for id in range(3)])
    check_monitor(api, pods["fastlog-0"])
    release.roll_under_load(client, list(pods))

    until("the budget allows one disruption", lambda: api.get(
        "/apis/policy/v1/namespaces/logs/poddisruptionbudgets/fastlog")["status"]["disruptionsAllowed"] == 1)
    first, second = pods["fastlog-0"], pods["fastlog-1"]
    release.kubelet.held.add(first.name)
    expect("one pod can be evicted", release.evict(first.name), 201)
    expect("a second one cannot", release.evict(second.name), 429)
    until("the first has stopped", lambda: not first.container.is_running())
    api.must("DELETE", f"pods/{second.name}")
    time.sleep(8)
    expect("a pod that is deleted anyway waits in its preStop hook", second.container.is_running())
    client.produce(1)
    release.kubelet.held.clear()
    until("it stops when the first is back", lambda: not second.container.is_running())
    until("all replicas get in sync again", lambda: client.has_in_sync(3))


def check_secured():
    release = Release()
    api, pods = release.api, release.pods
    api.post("secrets", {"metadata": {"name": "keys"}, "stringData": issue_certificate(serial=1)})
    release.apply(
        "three controllers and three brokers are ready", controllers={"dedicated": True}, tls={"secretName": "keys"},
        sasl={"mechanisms": ["SCRAM-SHA-512"]},
        external={"enabled": True, "type": "LoadBalancer", "host": "kafka-{id}.example.test"})
    for id in range(3):
        port = api.get(f"services/fastlog-{id}-external")["spec"]["ports"][0]
        publish({f"kafka-{id}.example.test": f"127.0.1.{id + 1}"})
        forward(f"127.0.1.{id + 1}", port["port"], lambda port=port: (GATEWAY, port["nodePort"]))
    release.fastlog("user", "add", "alice", stdin="a made-up password\n", pod="fastlog-controller-0")
    release.fastlog("topic", "create", "orders", "--partitions", "6")
    trust = f"ssl.ca.location={SCRATCH}/ca.crt", "ssl.endpoint.identification.algorithm=https"
    login = ("security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", "sasl.username=alice",
             "sasl.password=a made-up password", *trust)
    client = Kcat(",".join(f"kafka-{id}.example.test:9092" for id in range(3)), *login)
    until("a client logs in through the load balancers", lambda: client.has_in_sync(3))
    expect("and through the Service", Kcat(SERVICE, *login).has_in_sync(3))
    expect("one without a login is refused", Kcat(SERVICE, "security.protocol=SSL", *trust).describe(), None)
    expect("so is one without a certificate, between the nodes",
           Kcat(f"fastlog-0.fastlog-nodes.{DOMAIN}:9094", "security.protocol=SSL", *trust).describe(), None)

    api.must("PATCH", "secrets/keys", {"stringData": issue_certificate(serial=2)})
    for pod in pods.values():
        pod.mount("tls")
    until("a renewed certificate is used without a restart", lambda: "serial=02" in attempt(
        "sh", "-c", "openssl s_client -connect kafka-0.example.test:9092 | openssl x509 -noout -serial").stdout)
    release.roll_under_load(client, list(pods))


def define_service_monitors(api):
    """Only the kind: the Prometheus Operator's schema is not checked."""
    api.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "servicemonitors.monitoring.coreos.com"},
        "spec": {
            "group": "monitoring.coreos.com", "scope": "Namespaced",
            "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}})
    until("the API server knows ServiceMonitors", lambda: api.call("GET", "/apis/monitoring.coreos.com/v1")[0] == 200)


def check_monitor(api, pod):
    monitor = api.get("/apis/monitoring.coreos.com/v1/namespaces/logs/servicemonitors/fastlog")["spec"]
    [service] = [one for one in api.get("services")["items"]
                 if monitor["selector"]["matchLabels"].items() <= one["metadata"]["labels"].items()]
    [endpoint] = monitor["endpoints"]
    [port] = [port["targetPort"] for port in service["spec"]["ports"] if port["name"] == endpoint["port"]]
    expect("the ServiceMonitor leads to the metrics",
           "fastlog_ready 1" in run("curl", "-fsS", f"http://{pod.host.address}:{port}{endpoint['path']}"))
    expect("under a job of its own", endpoint["relabelings"][0]["replacement"], "fastlog/logs/fastlog")


def issue_certificate(serial):
    ca, ca_key, certificate, key = (SCRATCH / name for name in ("ca.crt", "ca.key", "tls.crt", "tls.key"))
    request = "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"
    if not ca.exists():
        run(*request, "-subj", "/CN=ca", "-keyout", ca_key, "-out", ca)
    run(*request, "-subj", "/CN=fastlog", "-keyout", key, "-out", certificate, "-CA", ca, "-CAkey", ca_key,
        "-set_serial", serial, "-addext", "basicConstraints=CA:FALSE",
        "-addext", f"subjectAltName=DNS:*.fastlog-nodes.{DOMAIN},DNS:fastlog.{DOMAIN},DNS:*.example.test")
    return {file.name: file.read_text() for file in (ca, certificate, key)}
