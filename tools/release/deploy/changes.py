"""Changes to a release that runs, made as docs/kubernetes.md says."""
import os

from chart import CHART, SERVICE, Release, create_orders, define_service_monitors, issue_certificate, three_nodes
from kubelet import DOMAIN
from machines import SCRATCH
from steps import Kcat, attempt, expect, run, throughout, until

RELEASED_COMMIT = "0176be7"
STATEFUL_SET = "/apis/apps/v1/namespaces/logs/statefulsets/fastlog"


def check_shrink():
    release, _ = three_nodes()
    release.apply("a fourth broker joins", replicas=4)
    release.fastlog("topic", "create", "lone", "--replica-assignment", "3")
    release.fastlog("produce", "lone", stdin="kept\n")
    release.expect_refusal("fastlog-drain-check", replicas=3)
    expect("the check's log says what to do",
           "fastlog cluster drain 3 --execute" in release.pods["fastlog-drain-check"].container.log())
    expect("the broker stays", release.api.get(STATEFUL_SET)["spec"]["replicas"], 4)
    release.fastlog("cluster", "drain", "3", "--execute")
    release.apply("after a drain, Helm removes it", replicas=3)
    until("its pod is gone", lambda: release.pods["fastlog-3"].is_gone)
    expect("its record is not", release.fastlog("consume", "lone"), "kept\n")


def check_journal():
    release, client = three_nodes()
    api = release.api
    client.produce(100)
    for enabled in (True, False):
        release.expect_refusal("--cascade=orphan", journal={"enabled": enabled})
        api.must("DELETE", STATEFUL_SET, {"propagationPolicy": "Orphan"})
        until("the StatefulSet is deleted", lambda: api.call("GET", STATEFUL_SET)[0] == 404)
        release.begin(journal={"enabled": enabled})
        for name in ("fastlog-0", "fastlog-1", "fastlog-2"):
            old = release.pods[name]
            api.call("DELETE", f"pods/{name}")
            until(f"{name} is replaced", lambda: release.pods[name] is not old and client.has_in_sync(3), 200)
        until("all pods are ready", release.is_rolled_out, 200)
        expect("brokers with a journal volume", release.fastlog("log-dirs").count("Journal volume"), 3 * enabled)
    expect("the records have stayed", client.consume(), list(range(100)))


def check_volumes():
    release, _ = three_nodes()
    api, before = release.api, [release.pods[f"fastlog-{id}"] for id in range(3)]
    release.expect_refusal("--cascade=orphan", storage={"size": "50Gi"})
    api.post("/apis/storage.k8s.io/v1/storageclasses",
             {"metadata": {"name": "growing"}, "provisioner": "none", "allowVolumeExpansion": True})
    for pod in before:
        # The first two stand in for a storage driver.
        claim = f"persistentvolumeclaims/data-{pod.name}"
        api.must("PATCH", claim, {"spec": {"storageClassName": "growing"}})
        api.must("PATCH", f"{claim}/status", {"status": {"phase": "Bound"}})
        until(f"the claim of {pod.name} grows", lambda: api.call(
            "PATCH", claim, {"spec": {"resources": {"requests": {"storage": "50Gi"}}}})[0] == 200)
    api.must("DELETE", STATEFUL_SET, {"propagationPolicy": "Orphan"})
    until("the StatefulSet is deleted", lambda: api.call("GET", STATEFUL_SET)[0] == 404)
    release.apply("a new one adopts the pods", storage={"size": "50Gi"}, serviceAccount={"annotations": {"role": "a"}})
    [template] = api.get(STATEFUL_SET)["spec"]["volumeClaimTemplates"]
    expect("new claims get the new size", template["spec"]["resources"]["requests"]["storage"], "50Gi")
    expect("no pod has restarted", [pod.name for pod in before if pod.is_deleted], [])
    expect("the ServiceAccount is annotated",
           api.get("serviceaccounts/fastlog")["metadata"]["annotations"]["role"], "a")


def check_tls():
    release, plain = three_nodes()
    api, tls = release.api, {"secretName": "keys"}
    define_service_monitors(api)
    api.post("secrets", {"metadata": {"name": "keys"}, "stringData": issue_certificate(serial=1)})
    release.expect_refusal("set tls.migration to listen", tls=tls)
    release.expect_refusal("set tls.migration to listen", tls=tls | {"migration": "connect"})
    release.fastlog("user", "add", "alice", stdin="made-up\n")
    load = plain.start_load()
    release.apply("the nodes listen with TLS too", tls=tls | {"migration": "listen"})
    release.apply("they connect with TLS", tls=tls | {"migration": "connect"})
    load.finish(plain)
    records = plain.consume()
    release.apply("they speak only TLS", tls=tls | {"migration": "done", "http": True},
                  sasl={"mechanisms": ["SCRAM-SHA-512"]}, serviceMonitor={"enabled": True})

    trust = f"ssl.ca.location={SCRATCH}/ca.crt"
    pod, host = release.pods["fastlog-0"], f"fastlog-0.fastlog-nodes.{DOMAIN}"
    client = Kcat(SERVICE, "security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", "sasl.username=alice",
                  "sasl.password=made-up", trust)
    expect("a client that logs in reads all records", client.consume(), records)
    listening = run("ip", "netns", "exec", pod.host.name, "ss", "-Htln").splitlines()
    expect("the plain ports between nodes are closed", {line.split()[3].rsplit(":", 1)[1] for line in listening},
           {"9092", "9193", "9194", "9644"})
    expect("their twins ask for a certificate", Kcat(f"{host}:9194", "security.protocol=SSL", trust).describe(), None)
    expect("plain HTTP is refused", pod.answers("/healthz"), False)
    [endpoint] = api.get("/apis/monitoring.coreos.com/v1/namespaces/logs/servicemonitors/fastlog")["spec"]["endpoints"]
    expect("the ServiceMonitor leads to the metrics over HTTPS", "fastlog_ready 1" in run(
        "curl", "-fsS", "--cacert", SCRATCH / endpoint["tlsConfig"]["ca"]["secret"]["key"], "--user", "alice:made-up",
        "--header", f"Host: {pod.host.address}",
        f"{endpoint['scheme']}://{endpoint['tlsConfig']['serverName']}:9644{endpoint['path']}"))
    release.expect_refusal("keep it at done", tls=tls)


def check_uninstall():
    release, _ = three_nodes()
    first, second, third = (release.pods[f"fastlog-{id}"] for id in range(3))
    release.kubelet.crash(first.name)
    release.kubelet.held.add(second.name)
    release.api.must("DELETE", f"pods/{second.name}")
    throughout("a deleted pod waits for one that is down", second.container.is_running, 15)
    attempt(*second.container.inside("bash", "-c", "kill 1"))
    until("a signal stops it cleanly all the same", lambda: second.is_gone, 120)
    run(*release.api.helm("uninstall", "fastlog"))
    until("after an uninstall, the last pod does not wait for the others", lambda: third.is_gone, 240)


def check_namespace():
    release, _ = three_nodes()
    waiting = [release.pods[f"fastlog-{id}"] for id in (1, 2)]
    release.kubelet.crash("fastlog-0")
    release.api.must("DELETE", "/api/v1/namespaces/logs")
    until("deleting the namespace deletes the pods", lambda: all(pod.is_deleted for pod in waiting))
    throughout("their Service stays, so they wait", lambda: release.api.call("GET", "services/fastlog-nodes")[0] == 200
               and all(pod.container.is_running() for pod in waiting), 15)
    release.api.must("DELETE", "services/fastlog-nodes")
    until("they stop once it is deleted by hand", lambda: all(pod.is_gone for pod in waiting), 240)


def check_upgrade():
    release = Release()
    release.chart = SCRATCH / "released.tgz"
    run("git", "archive", "--prefix=fastlog/", "-o", release.chart, f"{RELEASED_COMMIT}:tools/packaging/chart")
    release.apply(f"the released chart runs {os.environ.get('OLDER_SERVER', 'this build')}", image={"tag": "older"})
    client = create_orders(release)
    load, release.chart = client.start_load(), CHART
    release.kubelet.crash("fastlog-0")
    until("pod 0 is down", lambda: not release.pods["fastlog-0"].is_ready)
    release.expect_refusal("fastlog-0 is not ready", image={"tag": ""})
    release.kubelet.held.clear()
    until("it is back", lambda: all(pod.is_ready for pod in release.pods.values()), 180)
    run(*release.api.helm("upgrade", "fastlog", CHART, "--reuse-values"))
    until("the new chart rolls out with the old values and the old image", release.is_rolled_out, 400)
    release.apply("and with the new ones", image={"tag": ""})
    load.finish(client)
