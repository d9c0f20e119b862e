"""check.py ENGINE SERVERS REGISTRY CATALOG: fails unless the engine returns what a read_committed consumer sees.

CATALOG is a JSON object of PyIceberg's properties. Prints how many rows of each table were compared.
"""
import collections
import datetime
import functools
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition
from confluent_kafka.serialization import MessageField, SerializationContext

import engines
import orders


def consume(servers, topics):
    consumer = Consumer({
        "bootstrap.servers": servers, "group.id": "check", "isolation.level": "read_committed",
        "enable.partition.eof": True, "enable.auto.commit": False, "fetch.wait.max.ms": 10,
    })
    unread = {(topic, partition) for topic in topics for partition in range(orders.PARTITIONS)}
    consumer.assign([TopicPartition(*partition, OFFSET_BEGINNING) for partition in unread])
    while unread:
        record = consumer.poll()
        if record.error():
            assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
            unread.discard((record.topic(), record.partition()))
        else:
            yield record
    consumer.close()


def envelope(record):
    return {
        "kafka_partition": record.partition(), "kafka_offset": record.offset(), "kafka_key": record.key(),
        "kafka_timestamp": orders.EPOCH + datetime.timedelta(milliseconds=record.timestamp()[1]),
        "kafka_headers": [{"key": name, "value": data} for name, data in record.headers() or []],
    }


def table_and_row(format, record):
    key, value, row = record.key(), record.value(), envelope(record)
    if key and key.startswith(b"unfit"):
        return f"{format.topic}_rejected", row | {"value": value}
    if format.topic != "raw":
        row["kafka_tombstone"] = value is None
    if format.topic != "raw" and value is not None:
        row |= {"kafka_schema_name": "Order", "kafka_schema_id": int.from_bytes(value[1:5])}
    if value is not None:
        row |= format.columns(value, int(key.split()[0]), SerializationContext(format.topic, MessageField.VALUE))
    return format.topic, row


def place(row):
    return row["kafka_partition"], row["kafka_offset"]


def check_places(what, expected, found):
    wanted, got = collections.Counter(map(place, expected)), collections.Counter(map(place, found))
    assert wanted == got, f"{what}: missing {sorted(wanted - got)}, surplus {sorted(got - wanted)}"


def check_rows(engine, table, expected):
    found = engine.rows(table)
    check_places(table, expected, found)
    (topic_id,) = {row.pop("kafka_topic_id") for row in found}
    assert topic_id
    for wanted, got in zip(sorted(expected, key=place), sorted(found, key=place)):
        assert not table.endswith("_rejected") or got.pop("reason")
        wanted, got = engine.comparable(wanted), engine.comparable(got)
        pairs = {name: (wanted.get(name), got.get(name)) for name in wanted | got}
        different = {name: pair for name, pair in pairs.items() if pair[0] != pair[1]}
        assert not different, f"{table} at {place(wanted)}, as (consumed, queried): {different}"


def check_filter(engine, table, expected, column):
    """A column's least and greatest values are bounds of their files, so a bound that is too tight loses them."""
    def value_of(row):
        return functools.reduce(lambda parent, name: (parent or {}).get(name), column.split("."), row)

    values = sorted(value for value in map(value_of, expected) if value is not None and value == value)
    chosen = [values[0], values[len(values) // 2], values[-1]]
    wanted = [row for row in expected if value_of(row) in chosen]
    check_places(f"{table} where {column} in {chosen}", wanted, engine.places(table, column, chosen))


def main(engine_name, servers, registry_url, catalog):
    properties = json.loads(catalog)
    assert servers and registry_url and properties["uri"]
    engine = getattr(engines, engine_name)(properties)
    formats = {format.topic: format for format in orders.formats(registry_url)}
    tables = collections.defaultdict(list)
    for record in consume(servers, formats):
        table, row = table_and_row(formats[record.topic()], record)
        tables[table].append(row)

    # SeaweedFS lists a namespace as its own child, which ClickHouse follows without end.
    if engine_name == "PyIceberg" or properties["uri"].endswith("/iceberg"):
        assert tables.keys() <= engine.tables(), engine.tables()
    for table, expected in tables.items():
        check_rows(engine, table, expected)
    for table, format in formats.items():
        for column in sorted(format.filtered - engine.unfilterable):
            check_filter(engine, table, tables[table], column)
    # ClickHouse uses the bounds only of columns without nulls. Each partition's first record is in one file.
    assert 0 < engine.files_read("avro", "kafka_offset = 0") <= orders.PARTITIONS, "Bounds excluded too few files."
    print(json.dumps({table: len(rows) for table, rows in tables.items()}))


if __name__ == "__main__":
    main(*sys.argv[1:])
