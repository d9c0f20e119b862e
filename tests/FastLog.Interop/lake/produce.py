"""produce.py SERVERS REGISTRY [STEP_MS]: writes a round of transactions for each line, which names schema versions.

A round leaves a transaction open, which the next one commits or aborts. After each round it prints how many rows every
table must get. A key holds the schema's version, or starts with "unfit" if the record belongs among the rejected.
"""
import collections
import itertools
import json
import sys

from confluent_kafka import Producer
from confluent_kafka.serialization import MessageField, SerializationContext

import orders

FIRST_MS = 1_700_000_000_000
STEP_MS = int(sys.argv[3]) if sys.argv[3:] else 600_001
HEADERS = [[], [("trace", b"\xff\x00")], [("twice", b""), ("twice", None), ("é", b"1")]]

servers, registry_url = sys.argv[1:3]
assert servers and registry_url
formats = orders.formats(registry_url)
producer = Producer({
    "bootstrap.servers": servers, "transactional.id": "orders", "transaction.timeout.ms": 900_000,
    "compression.type": "lz4", "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 100, "retry.backoff.ms": 10,
})
numbers = itertools.count()


def record(format, number, version):
    value = format.encode(number, version, SerializationContext(format.topic, MessageField.VALUE))
    if number % 11 == 10:
        return None, None
    if format.topic != "raw" and number % 37 == 5:
        unknown_id = b"\0\0\0\x7f\x7f" + value[5:]
        return "unfit bytes", unknown_id if number == 5 else value[:-1] if number % 2 else b"no id"
    return f"{version} {number}", value


def begin(versions, count):
    rows = collections.Counter()
    producer.begin_transaction()
    for version, number in zip(itertools.cycle(versions), itertools.islice(numbers, count)):
        for format in formats:
            key, value = record(format, number, version)
            producer.produce(
                format.topic, value, key, partition=number // 2 % orders.PARTITIONS,
                timestamp=FIRST_MS + number * STEP_MS, headers=HEADERS[number % 3])
            rows[format.topic + ("_rejected" if key and key.startswith("unfit") else "")] += 1
    producer.flush()
    return rows


# Registers all schemas before a kill can break the connection to the registry.
for format, version in itertools.product(formats, [1, 2, 3]):
    record(format, 0, version)

producer.init_transactions()
committed, undecided = collections.Counter(), begin([1], 6)
for round, line in enumerate(sys.stdin):
    versions = [int(version) for version in line.split()]
    if round % 2:
        producer.abort_transaction()
    else:
        producer.commit_transaction()
        committed += undecided
    committed += begin(versions, 23)
    producer.commit_transaction()
    undecided = begin(versions, 6)
    print(json.dumps(committed), flush=True)
