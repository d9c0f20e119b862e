"""What the chart does when pods fail."""
import os
import signal

from chart import three_nodes
from steps import expect, run, throughout, until


def check_probes():
    release, client = three_nodes()
    kubelet, pods = release.kubelet, release.pods
    release.fastlog("topic", "create", "pair", "--replica-assignment", "0:1", "--config", "min.insync.replicas=1")
    kubelet.crash("fastlog-1")
    until("pod 1 is down and out of sync", lambda: "pair" in release.fastlog("topic", "list", "--under-replicated"))
    kubelet.crash("fastlog-0")
    # A follower goes on knowing the controller that is gone. If this pod was the controller, it resigns and knows none.
    until("pod 0 is down too, and the last one misses the quorum",
          lambda: pods["fastlog-2"].failed_checks() & {"quorum", "controller"})
    expect("it does not say that it is in sync", pods["fastlog-2"].answers("/in-sync"), False)
    throughout("that one stays ready beyond its session", lambda: pods["fastlog-2"].is_ready, 15)
    until("the Service leads to it", client.describe)
    expect("it cannot be evicted", release.evict("fastlog-2"), 429)
    expect("a pod that is down can", release.evict("fastlog-1"), 201)

    until("it is gone", lambda: pods["fastlog-1"].is_gone)
    kubelet.held.remove("fastlog-1")
    until("a new pod gets ready although one of its partitions has no leader",
          lambda: pods["fastlog-1"].is_ready and not pods["fastlog-1"].answers("/ready"), 180)
    kubelet.held.clear()
    until("all recover", lambda: all(pod.is_ready and pod.answers("/in-sync") for pod in pods.values()), 180)
    release.fastlog("topic", "delete", "pair")


def check_liveness():
    release, client = three_nodes()
    pod = release.pods["fastlog-2"]
    release.fastlog("topic", "create", "large", "--replica-assignment", "0:1:2",
                    "--config", "leader.replication.throttled.replicas=*")
    release.fastlog("config", "set", "leader.replication.throttled.rate=1000", "--broker", "0")
    release.kubelet.crash(pod.name)
    until("a pod is down", lambda: not pod.is_ready and client.has_in_sync(2))
    run(*client.command, "-t", "large", "-P", stdin=("x" * 100_000 + "\n") * 400)
    release.kubelet.held.clear()
    until("it starts again, far behind", lambda: pod.answers("/healthz"))
    throughout("it is not ready while it catches up", lambda: not pod.is_ready, 5)
    hanging = pod.container
    os.kill(hanging.pid, signal.SIGSTOP)
    until("it is restarted when it hangs", lambda: pod.container is not hanging, 100)
    release.fastlog("config", "delete", "leader.replication.throttled.rate", "--broker", "0")
    until("it is ready when it has caught up", lambda: pod.is_ready and pod.answers("/in-sync"), 180)


def check_outage():
    release, client = three_nodes()
    first, last, load = release.pods["fastlog-0"], release.pods["fastlog-2"], client.start_load()
    release.kubelet.crash(first.name)
    until("pod 0 is down", lambda: not first.is_ready)
    release.begin(podAnnotations={"cure": "yes"})
    until("an upgrade deletes pod 2 all the same", lambda: last.is_deleted)
    throughout("pod 2 serves on", last.container.is_running, 135)
    expect("the quorum takes a change", "later" in release.fastlog("topic", "create", "later", pod="fastlog-1"))
    release.api.must("DELETE", f"pods/{first.name}")
    until("pod 0 is deleted by hand", lambda: first.is_gone)
    release.kubelet.held.clear()
    until("it is made again", lambda: release.pods[first.name] is not first)
    expect("with the new values", "cure" in release.api.get(f"pods/{first.name}")["metadata"]["annotations"])
    until("the upgrade finishes", release.is_rolled_out, 400)
    load.finish(client)
