"""The compose files, as Docker Compose reads them, and a service that was written for Kafka's images."""
import json
import socket

from machines import SCRATCH, Container, Host, forward, make_volume, publish
from steps import Kcat, expect, numbers, run, until


class Project:
    def __init__(self, file):
        # `config` only reads the file. Should it ever ask an engine, it finds none.
        config = run("docker-compose", "-H", f"unix://{SCRATCH}/no-engine", "-f", file, "config", "--format", "json")
        self.services = json.loads(config)["services"]
        self.containers = {}
        self.ports = [
            forward(port["host_ip"], int(port["published"]),
                    lambda name=name, target=port["target"]: (self.containers[name].host.address, target))
            for name, service in self.services.items() for port in service["ports"]]

    def up(self, *names):
        for name in names or self.services:
            service, host = self.services[name], Host()
            publish({name: host.address})
            self.containers[name] = Container(
                service.get("hostname", name), host, environment=service["environment"],
                mounts={volume["target"]: make_volume(volume["source"]) for volume in service["volumes"]})
        until("all are healthy", lambda: all(container.is_healthy() for container in self.containers.values()))

    def down(self, *names):
        for name in names or self.services:
            expect(f"{name} stops cleanly", self.containers[name].stop(), 0)
            self.containers[name].host.unplug()
            publish({name: None})

    def close_ports(self):
        for port in self.ports:
            port.shutdown(socket.SHUT_RDWR)
            port.close()


def check():
    check_one_node()
    check_three_nodes()
    check_service_of_kafka()


def check_one_node():
    project, client = Project("tools/packaging/compose.yaml"), Kcat("localhost:9092")
    project.up()
    client.produce(100)
    expect("other containers are told the service's name", Kcat("fastlog:19092").addresses(), ["fastlog:19092"])
    expect("the console answers the host", "<html" in run("curl", "-fsS", "http://localhost:9644/"))
    project.down()
    project.up()
    expect("a new container serves the volume's records", client.consume(), list(range(100)))
    project.down()
    project.close_ports()


def check_three_nodes():
    project, client = Project("tools/packaging/compose.cluster.yaml"), Kcat("localhost:9092,localhost:9093")
    project.up()
    run(*project.containers["fastlog-2"].inside("fastlog", "topic", "create", "orders", "--partitions", "6"))
    until("a topic has three replicas", lambda: client.has_in_sync(3))
    expect("the host reaches all three", client.addresses(), [f"localhost:{port}" for port in (9092, 9093, 9094)])
    load = client.start_load()
    for name in project.services:
        project.down(name)
        project.up(name)
        until(f"{name} is in sync under its new address", lambda: client.has_in_sync(3))
    load.finish(client)


def check_service_of_kafka():
    host, volume = Host(), make_volume("kafka", owner=1000, group=1000)
    publish({"kafka": host.address})
    container = Container("kafka", host, user=(1000, 0), mounts={"/var/lib/kafka/data": volume}, environment={
        "KAFKA_NODE_ID": 7,
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_LISTENERS": "PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": "7@kafka:29093",
    })
    until("a service that was written for Kafka is healthy", container.is_healthy)
    run(*container.inside("/opt/kafka/bin/kafka-broker-api-versions.sh", "--bootstrap-server", "kafka:29092"))
    run(*container.inside("fastlog", "produce", "orders", "-b", "kafka:29092"), stdin=numbers(10))
    expect("its records are in the volume at Kafka's path", (volume / "orders-0").is_dir())
