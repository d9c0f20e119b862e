"""main.py TRINO NEW [OLD]: the steps of trino-check.sh."""
import collections
import contextlib
import itertools
import json
import pathlib
import socket
import subprocess
import sys
import tempfile
import time

import httpx
from confluent_kafka import Producer

import check
import orders
import plain
import trino

LOGIN = "engine:made-up"
ROUNDS = [[1]] * 2 + [[2, 1]] * 3 + [[2, 3, 2, 1]] * 12


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def until(what, is_done):
    deadline = time.monotonic() + 180
    while time.monotonic() < deadline:
        with contextlib.suppress(httpx.HTTPError):
            if is_done():
                return
        time.sleep(0.2)
    raise TimeoutError(what)


class Run:
    def __init__(self, stack, folder):
        self.stack, self.folder = stack, folder
        kafka, sasl, web, registry, self.trino_port = free_ports(5)
        self.servers, self.catalog = f"127.0.0.1:{kafka}", f"http://127.0.0.1:{web}/iceberg"
        self.registry = f"http://{LOGIN}@127.0.0.1:{registry}"
        self.http = httpx.Client(base_url=f"{self.catalog}/v1", auth=tuple(LOGIN.split(":")), trust_env=False)
        self.executable = self.broker = self.producer = None
        (folder / "server.properties").write_text("\n".join([
            f"listeners=PLAINTEXT://{self.servers},SASL_PLAINTEXT://127.0.0.1:{sasl}", "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain."
            'PlainLoginModule required user_{}="{}";'.format(*LOGIN.split(":")),
            f"http.listeners=http://127.0.0.1:{web}", f"schema.registry.listeners=http://127.0.0.1:{registry}",
            f"log.dirs={folder}/data", f"num.partitions={orders.PARTITIONS}", "log.retention.ms=-1",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
            "group.initial.rebalance.delay.ms=0"]))

    def start(self, name, command, **pipes):
        log = self.stack.enter_context(open(self.folder / f"{name}.log", "a"))
        process = subprocess.Popen(command, cwd=self.folder, stderr=log, text=True, **{"stdout": log} | pipes)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process

    def start_broker(self, executable):
        if self.broker:
            self.broker.terminate()
            self.broker.wait()
        self.executable = executable
        self.broker = self.start("broker", [executable, "server", "server.properties"])
        until("the broker starts", lambda: self.http.get("config").is_success)

    def create(self, topic, *options):
        subprocess.run(
            [self.executable, "table", "create", topic, "--commit-interval-ms=300", "-b", self.servers, *options],
            check=True, stdout=subprocess.DEVNULL)

    def produce(self, versions):
        """Returns how many rows each table must get. All are of one day, so that their files are merged."""
        script = pathlib.Path(orders.__file__).with_name("produce.py")
        self.producer = self.producer or self.start(
            "producer", [sys.executable, script, self.servers, self.registry, "1001"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        print(*versions, file=self.producer.stdin, flush=True)
        return json.loads(self.producer.stdout.readline())

    def metadata(self, table):
        return self.http.get(f"namespaces/fastlog/tables/{table}").raise_for_status().json()["metadata"]

    def progress(self, table):
        return json.loads(self.metadata(table)["properties"]["fastlog.progress"])

    def wait_for(self, table, key, value):
        until(f"{table} has {key} {value}", lambda: any(
            snapshot["summary"].get(key) == value for snapshot in self.metadata(table)["snapshots"]))

    def catch_up(self, counts):
        for table, count in counts.items():
            self.wait_for(table, "total-records", str(count))


def write(run, formats, new, is_upgrade):
    """Returns for each table the offsets below which an earlier release has written rows without schema names."""
    run.produce([1])
    for topic in formats:
        run.create(topic, "--values", "bytes" if topic == "raw" else "schema")
    for versions in [1], [2, 1]:
        run.catch_up(run.produce(versions))
    unnamed = {
        topic: run.progress(topic)["offsets"] for topic in formats
        if is_upgrade and "kafka_schema_id" not in json.dumps(run.metadata(topic)["schemas"])}
    if is_upgrade:
        run.start_broker(new)

    producer, numbers = Producer({"bootstrap.servers": run.servers, "enable.idempotence": True}), itertools.count()
    for round, versions in enumerate(ROUNDS):
        for version, number in zip(itertools.cycle(versions), itertools.islice(numbers, 25)):
            plain.produce(producer, number, version)
        producer.flush()
        if round == 0:
            run.create(plain.TOPIC, "--values", "json", "--keys", "json")
        run.catch_up(run.produce(versions) | {plain.TOPIC: number + 1})
    return unnamed


def compare(run, engine, formats, unnamed):
    tables = collections.defaultdict(list)
    for record in check.consume(run.servers, formats):
        table, row = check.table_and_row(formats[record.topic()], record)
        if table in unnamed and record.offset() < unnamed[table][record.partition()]:
            row |= {"kafka_schema_name": None, "kafka_schema_id": None}
        tables[table].append(row)
    for table, rows in tables.items():
        check.check_rows(engine, table, rows)
        for column in sorted(formats[table].filtered) if table in formats else []:
            check.check_filter(engine, table, rows, column)
    schema = run.metadata(plain.TOPIC)["schemas"][-1]
    return {table: len(rows) for table, rows in tables.items()} | {"plain": plain.compare(engine, run.servers, schema)}


def main(run, installed, new, old=None):
    run.start_broker(old or new)
    assert run.http.get("config", auth=None).status_code == 401, "The catalog must need a login."
    formats = {format.topic: format for format in orders.formats(run.registry)}
    unnamed = write(run, formats, new, is_upgrade=bool(old))

    run.start("trino", trino.command(pathlib.Path(installed), run.folder, run.trino_port, run.catalog, LOGIN))
    engine = trino.Trino(run.trino_port)
    until("Trino starts", engine.is_ready)
    for table in *formats, plain.TOPIC:
        run.wait_for(table, "operation", "replace")
        assert not run.progress(table)["gaps"], run.progress(table)
        assert engine.query(f'SHOW STATS FOR "{table}"')
    print("Trino returns exactly the consumer's records:", json.dumps(compare(run, engine, formats, unnamed)))


with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as processes:
    try:
        main(Run(processes, pathlib.Path(scratch)), *sys.argv[1:])
    except Exception:
        for path in pathlib.Path(scratch).glob("*.log"):
            print(f"The end of {path.name}:", *path.read_text().splitlines()[-15:], sep="\n", file=sys.stderr)
        raise
