"""Plain JSON whose properties appear, vanish and change their types, and the way back from a row to its record."""
import json
import re
import urllib.parse

import check
import engines
import orders

TOPIC = "plain"
ODD = [
    {"Text": "capital", "a.b": 1, "a": {"b": 2}, "@at": "x", "größe, #1": 3, "": 4, "2026-01-31": 5},
    {"kafka_offset": -1, "_file": "f", "$path": "p", "_other": 1, "_json": 2, "list": [{"Element": 1}]},
    {"paid": "maybe", "buyer": [1], "lines": [{"item": 7}, None], "quantity": 2 ** 70, "price": 2 ** 53 + 1},
    {"grid": [[], [1, None], None], "empty": {}, "mixed": [1, "one"], "text": "\ud800"},
    {"carts": {"SKU-1001": {"qty": 1, "Value": 0.5}, "SKU-1002": None}, "counts": {"2026-01-31": 5}},
]


def produce(producer, number, version):
    value = orders.order(number, version) | (ODD[number % len(ODD)] if version > 1 and number % 3 == 0 else {})
    text = None if number % 11 == 10 else json.dumps([value] if number % 17 == 16 else value)
    producer.produce(TOPIC, text, json.dumps({"shop": number % 5}), number % orders.PARTITIONS, timestamp=1 + number)


def restored(value, type):
    """The JSON that a value stands for, by the manual's rules."""
    if value is None or isinstance(type, str):
        return value
    if type["type"] == "list":
        return [restored(one, type["element"]) for one in value]
    if type["type"] == "map":
        return {key: restored(one, type["value"]) for key, one in value}
    value = {name.lower(): one for name, one in value.items()}
    if value.get("_json") is not None:
        return json.loads(value["_json"])
    properties = {}
    for field in type["fields"]:
        if field["name"] != "_other" and not field["name"].startswith("kafka_"):
            source = re.search("from-field#(.*)", field.get("doc", ""))
            name = urllib.parse.unquote(source[1]) if source else field["name"]
            if properties.get(name) is None:
                properties[name] = restored(value[field["name"].lower()], field["type"])
    other = {name: json.loads(text) for name, text in value["_other"] or []}
    for name, kept in other.items():
        second = properties.get(name)
        assert second is None or engines.comparable(second) == engines.comparable(kept), f"{name}: {second}, {kept}"
    return properties | other


def compare(trino, servers, schema):
    records = {(one.partition(), one.offset()): one for one in check.consume(servers, [TOPIC])}
    rows = trino.rows(TOPIC)
    check.check_places(TOPIC, map(check.envelope, records.values()), rows)
    for row in rows:
        record = records[check.place(row)]
        wanted, got = json.loads(record.value() or "{}"), restored(row, schema)
        assert engines.comparable(wanted) == engines.comparable(got), f"consumed {wanted}, queried {got}"
        assert (check.envelope(record) | {"kafka_tombstone": record.value() is None}).items() <= row.items(), row
        assert engines.comparable(row["kafka_key_fields"]) == json.loads(record.key()), row
    for column in "id", "price", "added", "buyer.age", "kafka_key_fields.shop":
        check.check_filter(trino, TOPIC, rows, column)
    price = "coalesce(price, try_cast(element_at(_other, 'price') AS double))"
    assert trino.query(f"SELECT max({price}) AS most FROM {TOPIC}") == [{"most": 2.0 ** 53}], "the manual's query"
    assert trino.query(f"SELECT max(price_long) AS most FROM {TOPIC}") == [{"most": 2 ** 53 + 1}], "a second column"
    return len(rows)
