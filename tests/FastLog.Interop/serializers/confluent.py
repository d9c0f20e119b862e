"""Confluent's serializers for Python, with the arguments of confluent.js."""
import json
import pathlib
import sys

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

url, action, argument = sys.argv[1:]
client = SchemaRegistryClient({"url": url})
schemas = json.loads(pathlib.Path(__file__).with_name("schemas.json").read_text())
ORDER = {"id": 7, "customer": {"name": "Ada"}}


def order_class():
    pool = descriptor_pool.DescriptorPool()
    customer = {"name": "customer", "number": 2, "type": 11, "type_name": ".shop.Customer", "label": 1}
    for name, imports, message, fields in [
        ("python/customer.proto", [], "Customer", [{"name": "name", "number": 1, "type": 9, "label": 1}]),
        ("order.proto", ["python/customer.proto"], "Order", [{"name": "id", "number": 1, "type": 5, "label": 1}, customer]),
    ]:
        pool.Add(descriptor_pb2.FileDescriptorProto(
            name=name, package="shop", syntax="proto3", dependency=imports,
            message_type=[{"name": message, "field": fields}]))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def referring(format):
    given, subject = schemas[format], f"{argument}-{format}-customer"
    client.register_schema(subject, Schema(json.dumps(given["customer"]), given["schemaType"]))
    return Schema(json.dumps(given["order"]), given["schemaType"], [SchemaReference(given["reference"], subject, 1)])


def write():
    def context(format, headers=None):
        return SerializationContext(f"{argument}-{format}", MessageField.VALUE, headers)

    Order = order_class()
    records = {
        "avro": AvroSerializer(client, referring("avro"))(ORDER, context("avro")),
        "json": JSONSerializer(referring("json"), client)(ORDER, context("json")),
        "protobuf": ProtobufSerializer(Order, client)(Order(**ORDER), context("protobuf")),
    }

    # The schema's GUID in a header, in place of its id in the value. The reader has nothing cached.
    # It refuses every value of less than six bytes.
    with_header, longer = context("avro", []), {"id": 7, "customer": {"name": "Ada Lovelace"}}
    serializer = AvroSerializer(client, referring("avro"), conf={"schema.id.serializer": header_schema_id_serializer})
    assert AvroDeserializer(SchemaRegistryClient({"url": url}))(serializer(longer, with_header), with_header) == longer
    assert with_header.headers
    return {format: record.hex() for format, record in records.items()}


def read():
    protobuf = ProtobufDeserializer(order_class(), schema_registry_client=client)
    deserializers = {
        "avro": AvroDeserializer(client),
        "json": JSONDeserializer(None, schema_registry_client=client),
        "protobuf": lambda data, context: json_format.MessageToDict(protobuf(data, context)),
    }
    orders = [
        deserializers[one["format"]](bytes.fromhex(one["hex"]), SerializationContext(one["topic"], MessageField.VALUE))
        for one in json.loads(argument)
    ]
    return [f"{order['id']} {order['customer']['name']}" for order in orders]


print(json.dumps({"write": write, "read": read}[action]()))
