"""Names that resolve late or to the wrong host, and hosts that vanish and return with another address."""
import signal
import time

from machines import Container, Host, make_volume, publish
from steps import Kcat, Load, attempt, expect, run, until


def start(name, node_id, roles, voters):
    """Starts a node that listens on its name. The caller publishes that."""
    listeners = {"broker": f"PLAINTEXT://{name}.test:9092", "controller": f"CONTROLLER://{name}.test:9093"}
    return Container(name, Host(), mounts={"/var/lib/fastlog": make_volume(name)}, command=[
        "fastlog", "server", "--override", f"node.id={node_id}", "cluster.id=names", f"process.roles={','.join(roles)}",
        f"listeners={','.join(listeners[role] for role in roles)}", "controller.listener.names=CONTROLLER",
        f"controller.quorum.voters={voters}", "http.listeners=http://0.0.0.0:9644"])


def start_voter(node_id):
    voters = ",".join(f"{id}@node{id}.test:9093" for id in (1, 2, 3))
    return start(f"node{node_id}", node_id, ["broker", "controller"], voters)


def announce(*nodes):
    publish({f"{node.name}.test": node.host.address for node in nodes})


def vanish(node):
    node.host.unplug()
    node.stop(signal.SIGKILL)


def check():
    check_three_voters()
    check_lone_controller()


def check_three_voters():
    client = Kcat("node1.test:9092,node2.test:9092,node3.test:9092")
    shell = Container("client", Host(), command=["sleep", "infinity"])
    nodes = {node_id: start_voter(node_id) for node_id in (1, 2, 3)}
    until("nodes wait for their own names", lambda: all("waiting for it" in node.log() for node in nodes.values()), 30)
    for node in nodes.values():
        announce(node)
        time.sleep(2)
    until("they form a cluster as the names appear", lambda: all(node.is_healthy() for node in nodes.values()))
    run(*shell.inside("fastlog", "topic", "create", "orders", "-b", "node1.test:9092", "--partitions", "6",
                      "--replication-factor", "3"))

    load = Load(shell.inside("fastlog", "produce", "orders", "-b", "node1.test:9092"), earlier=[])
    until("FastLog's producer is at work", client.consume)

    vanish(nodes[1])
    nodes[1] = start_voter(1)
    until("a node waits while its name has its old address", lambda: "no address of this" in nodes[1].log(), 30)
    publish({"node1.test": None})
    time.sleep(2)
    announce(nodes[1])
    until("it is ready under the new address", nodes[1].is_healthy)
    until("and in sync", lambda: client.has_in_sync(3), 25)
    load.finish(client)

    # Only node 3 keeps a connection to the wrong host: the others are connected to node 2 already.
    attempt(*shell.inside("fastlog", "cluster", "elect", "-b", "node1.test:9092", "--execute"))
    expect("node 3 stops cleanly", nodes[3].stop(), 0)
    client.produce(100)
    nodes[3] = start_voter(3)
    announce(nodes[3])
    publish({"node2.test": nodes[1].host.address})
    time.sleep(6)
    announce(nodes[2])
    until("a node that was led to the wrong host gets in sync", lambda: client.has_in_sync(3), 40)
    for node in nodes.values():
        node.stop(signal.SIGKILL)


def check_lone_controller():
    voters = "9@controller.test:9093"
    broker = start("broker", 1, ["broker"], voters)
    announce(broker)
    time.sleep(3)
    old = start("controller", 9, ["controller"], voters)
    announce(old)
    until("a broker waits for its controller's name", broker.is_healthy)

    vanish(old)
    new = start("controller", 9, ["controller"], voters)
    announce(new)
    until("it gives up the controller's old address", lambda: not broker.host.is_connected_to(old.host, 9093), 12)
    until("the controller is back", new.is_healthy)
    # Longer than a session, which would end without heartbeats.
    time.sleep(12)
    expect("the broker was never fenced", [line for line in (broker.log() + new.log()).splitlines()
                                           if " fenced" in line], [])
    Kcat("broker.test:9092").produce(1)
