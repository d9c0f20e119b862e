#!/usr/bin/python3
"""Takes three nodes from one executable to another and back, one node at a time, as docs/upgrade.md says.

Meanwhile librdkafka writes with acks=all, with and without transactions, and a group reads. The check fails if a write
fails, or if a record is missing, doubled or out of order. It needs python3-confluent-kafka, and keeps the nodes' folders
only after a failure.
"""
import argparse
import json
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer

NODES = (1, 2, 3)
TOPICS = ("plain", "transactional")
PARTITIONS = 6
WAIT_SECONDS = 120


def require(condition, problem):
    if not condition:
        sys.exit(f"FAILED: {problem}")


def until(what, condition):
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting until {what}")
        time.sleep(0.1)


def run(*command):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    require(done.returncode == 0, f"{' '.join(done.args)}\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def free_ports():
    """Below those of outgoing connections, which could take the port of a node while it restarts."""
    for port in random.sample(range(10_000, 30_000), 1000):
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        yield port


class Cluster:
    """Three nodes on this machine, each a broker and a controller."""

    def __init__(self, folder, tool):
        self.folder, self.tool, self.processes = folder, tool, {}
        ports = free_ports()
        brokers, controllers = ({node: f"127.0.0.1:{next(ports)}" for node in NODES} for _ in range(2))
        self.brokers, self.servers = brokers, ",".join(brokers.values())
        for node in NODES:
            (folder / f"{node}.properties").write_text(f"""
                node.id={node}
                cluster.id=upgrade-check
                listeners=PLAINTEXT://{brokers[node]},CONTROLLER://{controllers[node]}
                controller.listener.names=CONTROLLER
                controller.quorum.voters={",".join(f"{voter}@{controllers[voter]}" for voter in NODES)}
                default.replication.factor=3
                min.insync.replicas=2
                offsets.topic.num.partitions=3
                transaction.state.log.num.partitions=3
                http.listeners=
                log.dirs={folder}/{node}
                """)

    def ask(self, *words, node=None):
        return run(self.tool, *words, "-b", self.brokers.get(node, self.servers))

    def start(self, node, executable):
        with open(self.folder / f"{node}.log", "a") as log:
            self.processes[node] = subprocess.Popen(
                [executable, "server", self.folder / f"{node}.properties"], stdout=log, stderr=log)

    def await_health(self, node):
        self.ask("cluster", "health", "--wait", WAIT_SECONDS, node=node)

    def replace(self, node, executable):
        self.ask("cluster", "safe-to-stop", node, "--wait", WAIT_SECONDS)
        self.processes[node].terminate()
        require(self.processes[node].wait(WAIT_SECONDS) == 0, f"node {node} did not stop cleanly")
        self.start(node, executable)
        self.await_health(node)
        # Both releases are to lead, and to follow each other.
        self.ask("cluster", "elect", "--execute")

    def nodes_with(self, version, asked):
        described = json.loads(self.ask("cluster", "describe", "--json", node=asked))
        return {node["id"] for node in described["nodes"] if node["version"] == version}

    def kill(self):
        for process in self.processes.values():
            process.kill()
            process.wait()


class Writer:
    """Writes the numbers from 0 on to every partition of a topic."""

    def __init__(self, servers, topic):
        self.topic, self.count, self.seconds_max = topic, 0, 0
        self.is_transactional = topic == "transactional"
        self.producer = Producer({
            "bootstrap.servers": servers, "enable.idempotence": True, "log_level": 2,
            **({"transactional.id": topic} if self.is_transactional else {})})

    def write_until(self, stop):
        if self.is_transactional:
            self.producer.init_transactions(WAIT_SECONDS)
        while not stop.wait(0.02):
            began = time.monotonic()
            self.write(20)
            self.seconds_max = max(self.seconds_max, time.monotonic() - began)

    def write(self, count):
        errors = []
        if self.is_transactional:
            self.producer.begin_transaction()
        for partition in range(PARTITIONS):
            for number in range(self.count, self.count + count):
                self.producer.produce(
                    self.topic, f"{number:100}", partition=partition, on_delivery=lambda error, _: errors.append(error))
        require(self.producer.flush(WAIT_SECONDS) == 0, f"writes to {self.topic} got no answer")
        for error in errors:
            require(error is None, f"a write to {self.topic} failed: {error}")
        if self.is_transactional:
            self.producer.commit_transaction(WAIT_SECONDS)
        self.count += count


class Reader:
    """A group of one member, which expects each partition's numbers in order and each at one offset."""

    def __init__(self, servers, group):
        self.offsets = defaultdict(list)
        self.consumer = Consumer({
            "bootstrap.servers": servers, "group.id": group, "auto.offset.reset": "earliest",
            "isolation.level": "read_committed", "check.crcs": True, "log_level": 2})
        self.consumer.subscribe(list(TOPICS))

    def read(self):
        for record in self.consumer.consume(50_000, 0.1):
            if record.error():
                raise KafkaException(record.error())
            offsets, number = self.offsets[record.topic(), record.partition()], int(record.value())
            if number == len(offsets):
                offsets.append(record.offset())
            # After a rebalance a group may read a record again, but only at the same offset.
            require(
                offsets[number:number + 1] == [record.offset()],
                f"{record.topic()}-{record.partition()} has {number} at offset {record.offset()}")

    def has_read(self, counts):
        self.read()
        return all(len(self.offsets[topic, index]) >= counts[topic] for topic in TOPICS for index in range(PARTITIONS))


def roll(cluster, old, new, await_traffic):
    version, upgraded = run(new, "--version"), set()
    require(version != run(old, "--version"), f"both executables are {version}")
    await_traffic()
    for step, executable in (("upgraded", new), ("rolled back", old)):
        for node in NODES:
            cluster.replace(node, executable)
            await_traffic()
            upgraded ^= {node}
            if upgraded:
                until(f"{upgraded} show {version}", lambda: cluster.nodes_with(version, min(upgraded)) == upgraded)
            print(f"ok  {step} node {node}; on {version}: {sorted(upgraded)}", flush=True)


def check(cluster, old, new):
    for node in NODES:
        cluster.start(node, old)
    for node in NODES:
        cluster.await_health(node)
    cluster.ask("topic", "create", *TOPICS, "--partitions", PARTITIONS, "--config", "segment.bytes=1048576")
    writers = [Writer(cluster.servers, topic) for topic in TOPICS]
    reader, stop = Reader(cluster.servers, "live"), threading.Event()

    def await_traffic():
        counts = {writer.topic: writer.count + 200 for writer in writers}
        until("new records are read", lambda: any(job.done() for job in jobs) or reader.has_read(counts))
        for job in jobs:
            if job.done():
                job.result()

    with ThreadPoolExecutor() as pool:
        jobs = [pool.submit(writer.write_until, stop) for writer in writers]
        try:
            roll(cluster, old, new, await_traffic)
        finally:
            stop.set()
    for job in jobs:
        job.result()

    again = Reader(cluster.servers, "afterwards")
    for group in (reader, again):
        until("all records are read", lambda: group.has_read({writer.topic: writer.count for writer in writers}))
        group.consumer.close()
    require(reader.offsets == again.offsets, "records have changed their offsets")
    cluster.ask("cluster", "verify")
    for writer in writers:
        print(f"ok  {writer.count * PARTITIONS} {writer.topic} writes, none failed or lost; "
              f"the slowest took {writer.seconds_max:.1f} s")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the executable fastlog of the older release")
    parser.add_argument("new", help="that of the newer one")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    folder = Path(tempfile.mkdtemp(prefix="fastlog-upgrade-"))
    print(f"logs and data are in {folder}", flush=True)
    cluster = Cluster(folder, arguments.new)
    try:
        check(cluster, arguments.old, arguments.new)
    finally:
        cluster.kill()
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
