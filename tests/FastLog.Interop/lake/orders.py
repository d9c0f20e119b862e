"""Orders with nested types in every format, through Confluent's serializers.

Version 2 of a schema adds, drops, widens and renames fields, as far as its format can. Version 3 makes the id a
string, which needs another column. `columns` turns a value into what the manual promises for it.
"""
import datetime
import decimal
import functools
import json

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

PARTITIONS = 3
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


def order(number, version):
    """What all formats share. The text is longer than a bound, and is truncated among characters of several bytes."""
    is_new = version > 1
    return {
        "id": str(number) if version == 3 else number - 50,
        "text": f"{number:05}" + "aé€😀"[number % 4] * 20,
        "price": (number - 100) / 8,
        "paid": number % 3 == 0,
        "quantity": number << 32 if is_new else -number,
        "buyer": {"name": f"buyer {number}", "phones": ["", "12"][:number % 3]} | ({"age": number} if is_new else {}),
        "lines": [
            {"item": f"item {line}", "sizes": list(range(line))} | ({"gift": line == 1} if is_new else {})
            for line in range(number % 4)
        ],
        "stock": {f"shop {shop}": {"shelves": [number] * shop} for shop in range(number % 3)},
        "added" if is_new else "dropped": f"only {number}",
    }


class Raw:
    topic = "raw"
    filtered = {"kafka_offset", "kafka_timestamp"}

    def encode(self, number, version, context):
        return bytes(byte % 256 for byte in range(number, number + number % 40))

    def columns(self, value, version, context):
        return {"value": value}


class Avro:
    topic = "avro"
    filtered = {"text", "price", "quantity", "remark", "ratio", "total", "day"}

    def __init__(self, registry):
        self.serializer = functools.cache(lambda version: AvroSerializer(registry, json.dumps(self.schema(version))))
        self.deserializer = AvroDeserializer(registry)

    @staticmethod
    def schema(version):
        def record(name, /, **types):
            fields = [{"name": field, "type": type} for field, type in types.items() if type]
            return {"type": "record", "name": name, "fields": fields}

        def array(items):
            return {"type": "array", "items": items}

        is_new = version > 1
        schema = record(
            "Order", id="string" if version == 3 else "long", text="string", price="double", paid="boolean",
            quantity="long" if is_new else "int", added=is_new and "string", dropped=not is_new and "string",
            buyer=["null", record("Buyer", name="string", age=is_new and "int", phones=array("string"))],
            lines=array(record("Line", item="string", gift=is_new and "boolean", sizes=array("int"))),
            stock={"type": "map", "values": record("Stock", shelves=array("long"))},
            grid=["null", array(["null", array(["null", "int"])])],
            ratio="double" if is_new else "float", either=["null", "long", "string"],
            state={"type": "enum", "name": "State", "symbols": ["OPEN", "SENT"]},
            digest={"type": "fixed", "name": "Digest", "size": 2},
            total={"type": "bytes", "logicalType": "decimal", "precision": 12 if is_new else 9, "scale": 2},
            day={"type": "int", "logicalType": "date"}, placed={"type": "long", "logicalType": "timestamp-micros"})
        name = {"name": "remark", "aliases": ["note"]} if is_new else {"name": "note"}
        schema["fields"].append(name | {"type": ["null", "string"]})
        return schema

    def encode(self, number, version, context):
        value = order(number, version) | {
            "grid": [None, [], [None], [[], [None, number], None, [1]]][number % 4],
            "price": (number - 100) / 8 if number % 7 else float("nan"),
            "ratio": number / 4,
            "either": [None, number, "text"][number % 3],
            "state": ["OPEN", "SENT"][number % 2],
            "digest": bytes([255, number % 256]),
            "total": decimal.Decimal(number * 37 - 2000).scaleb(-2),
            "day": EPOCH.date() + datetime.timedelta(days=number - 20),
            "placed": EPOCH + datetime.timedelta(days=number - 20, microseconds=number),
            "remark" if version > 1 else "note": f"note {number:05}" if number % 6 else None,
        }
        return self.serializer(version)(value if number % 5 else value | {"buyer": None}, context)

    def columns(self, value, version, context):
        row = self.deserializer(value, context)
        if row["either"] is not None:
            row["either"] = {"string" if isinstance(row["either"], str) else "long": row["either"]}
        return renamed(row) | {"stock": list(row["stock"].items())}


class Protobuf:
    topic = "protobuf"
    filtered = {"id", "serial", "buyer.name"}

    def __init__(self, registry):
        self.serializer = functools.cache(lambda version: ProtobufSerializer(self.message(version), registry))
        self.deserializer = functools.cache(lambda version: ProtobufDeserializer(self.message(version)))

    @staticmethod
    @functools.cache
    def message(version):
        def field(number, declaration):
            *repeated, type, name = declaration.split()
            kind = {"type": f"TYPE_{type.upper()}"} if type.islower() else {"type": "TYPE_MESSAGE", "type_name": type}
            return {"name": name, "number": number, "label": "LABEL_REPEATED" if repeated else "LABEL_OPTIONAL"} | kind

        def message(name, *fields, **more):
            return {"name": name, "field": [field(*one) for one in enumerate(fields, 1) if one[1]]} | more

        is_new = version > 1
        entry = message("StockEntry", "string key", ".Stock value", options={"map_entry": True})
        pool = descriptor_pool.DescriptorPool()
        pool.Add(descriptor_pb2.FileDescriptorProto(name="order.proto", syntax="proto3", message_type=[
            message("Buyer", "string name", "repeated string phones", is_new and "uint32 age"),
            message("Line", "string item", "repeated sint32 sizes", is_new and "bool gift"),
            message("Stock", "repeated sfixed64 shelves"),
            message(
                "Order", "string id" if version == 3 else "sint64 id", "string text", "double price", "bool paid",
                "int64 quantity" if is_new else "int32 quantity", is_new and "string added",
                not is_new and "string dropped", ".Buyer buyer", "repeated .Line lines",
                "repeated .Order.StockEntry stock", "string remark" if is_new else "string note", "uint64 serial",
                nested_type=[entry]),
        ]))
        return message_factory.GetMessageClass(pool.FindMessageTypeByName("Order"))

    def encode(self, number, version, context):
        value = order(number, version) | {"serial": 2**64 - 1 - number, "remark" if version > 1 else "note": "a note"}
        message = self.message(version)(**value if number % 5 else value | {"buyer": None})
        return self.serializer(version)(message, context)

    def columns(self, value, version, context):
        row = self.plain(self.deserializer(version)(value, context))
        return renamed(row) | {"serial": decimal.Decimal(row["serial"])}

    def plain(self, value):
        if isinstance(value, str | int | float):
            return value
        if hasattr(value, "DESCRIPTOR"):
            names = [one.name for one in value.DESCRIPTOR.fields if not one.has_presence or value.HasField(one.name)]
            return {name: self.plain(getattr(value, name)) for name in names}
        if hasattr(value, "items"):
            return [(key, self.plain(item)) for key, item in value.items()]
        return [self.plain(item) for item in value]


class Json:
    topic = "json"
    filtered = {"added"}

    def __init__(self, registry):
        self.serializer = functools.cache(lambda version: JSONSerializer(json.dumps(self.schema(version)), registry))

    @staticmethod
    def schema(version):
        def having(**properties):
            return {"type": "object", "properties": {name: type for name, type in properties.items() if type}}

        def array(items):
            return {"type": "array", "items": items}

        string, integer, number, boolean = ({"type": type} for type in ["string", "integer", "number", "boolean"])
        is_new = version > 1
        return {"title": "Order"} | having(
            id=string if version == 3 else integer, text=string, price=number, paid=boolean, quantity=integer,
            added=is_new and string, dropped=not is_new and string,
            buyer=having(name=string, age=is_new and integer, phones=array(string)) | {"type": ["object", "null"]},
            lines=array(having(item=string, gift=is_new and boolean, sizes=array(integer))),
            stock={"type": "object", "additionalProperties": having(shelves=array(integer))})

    def encode(self, number, version, context):
        more = {} if number % 5 else {"buyer": None, "undeclared": [number]}
        return self.serializer(version)(order(number, version) | more, context)

    def columns(self, value, version, context):
        row = json.loads(value[5:])
        if "undeclared" in row:
            row["_other"] = [("undeclared", json.dumps(row.pop("undeclared")))]
        return renamed(row) | {"stock": list(row["stock"].items())}


def renamed(row):
    names = {"note": "remark", "id": "id_string" if isinstance(row["id"], str) else "id"}
    return {names.get(name, name): value for name, value in row.items()}


def formats(registry_url):
    # A registry refuses requests for a while after its broker has started.
    registry = SchemaRegistryClient({"url": registry_url, "max.retries": 60, "retries.max.wait.ms": 2000})
    registry.set_compatibility(level="NONE")
    return [Raw(), Avro(registry), Protobuf(registry), Json(registry)]
