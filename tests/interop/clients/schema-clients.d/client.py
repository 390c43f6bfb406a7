"""The client of schema-clients with confluent-kafka. Each format has a reference, and a second topic with the id in a header."""
import json
import sys
import uuid
from collections.abc import Callable
from typing import Any

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format, timestamp_pb2

BOOTSTRAP, URL, VERB, NUMBER = *sys.argv[1:4], int(sys.argv[4])
REGISTRY = SchemaRegistryClient({"url": URL})
Coder = Callable[[Any, SerializationContext], Any]


def with_reference(kind: str, schema: dict[str, Any], name: str, other: dict[str, Any]) -> Schema:
    REGISTRY.register_schema(name, Schema(json.dumps(other), kind))
    return Schema(json.dumps(schema), kind, [SchemaReference(name, name, 1)])


def avro_writer(version: int, conf: dict[str, Any]) -> Coder:
    fields = [{"name": "id", "type": "string" if version == 3 else "long"},
              {"name": "price", "type": ["null", "shop.Price"], "default": None},
              *[{"name": "note", "type": "string", "default": ""}] * (version > 1)]
    price = {"type": "record", "name": "shop.Price", "fields": [{"name": "cents", "type": "int"}]}
    return AvroSerializer(REGISTRY, with_reference("AVRO", {"type": "record", "name": "Order", "fields": fields}, "shop.Price", price),
                          conf=conf)


def json_writer(version: int, conf: dict[str, Any]) -> Coder:
    properties = {"id": {"type": "string" if version == 3 else "integer"}, "price": {"$ref": "price.json"}}
    if version > 1:
        properties["note"] = {"type": "string"}
    order = {"title": "Order", "type": "object", "properties": properties, "additionalProperties": False}
    price = {"type": "object", "properties": {"cents": {"type": "integer"}}}
    return JSONSerializer(with_reference("JSON", order, "price.json", price), REGISTRY, conf=conf)


def message_class(version: int) -> Any:
    """A nested message behind a map, whose entry also takes an index."""
    price = 'name: "price.proto" syntax: "proto3" message_type { name: "Price" field { name: "cents" number: 1 type: TYPE_INT32 } }'
    order = f"""name: "order.proto" syntax: "proto3" package: "shop" dependency: ["price.proto", "google/protobuf/timestamp.proto"]
        message_type {{ name: "Outer" field {{ name: "tags" number: 1 label: LABEL_REPEATED type_name: "TagsEntry" }}
          nested_type {{ name: "TagsEntry" options {{ map_entry: true }}
            field {{ name: "key" number: 1 type: TYPE_STRING }} field {{ name: "value" number: 2 type: TYPE_STRING }} }}
          nested_type {{ name: "Order" field {{ name: "id" number: 1 type: {"TYPE_STRING" if version == 3 else "TYPE_INT64"} }}
            field {{ name: "price" number: 2 type_name: ".Price" }} field {{ name: "at" number: 3 type_name: ".google.protobuf.Timestamp" }}
            {'field { name: "note" number: 4 type: TYPE_STRING }' * (version > 1)} }} }}"""
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    for text in (price, order):
        pool.AddSerializedFile(text_format.Parse(text, descriptor_pb2.FileDescriptorProto()).SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Outer.Order"))


def protobuf_writer(version: int, conf: dict[str, Any]) -> Coder:
    order = message_class(version)
    serializer = ProtobufSerializer(order, REGISTRY, conf)
    return lambda record, context: serializer(order(**record), context)


def protobuf_reader() -> Coder:
    deserializer = ProtobufDeserializer(message_class(2), schema_registry_client=REGISTRY)
    return lambda data, context: json_format.MessageToDict(deserializer(data, context))


FORMATS = {"avro": (avro_writer, lambda: AvroDeserializer(REGISTRY)), "protobuf": (protobuf_writer, protobuf_reader),
           "json": (json_writer, lambda: JSONDeserializer(None, schema_registry_client=REGISTRY))}
TOPICS = {f"python-{name}{suffix}": coders for name, coders in FORMATS.items() for suffix in ("", "-header")}


def write(producer: Producer, topic: str) -> str | None:
    conf = {"schema.id.serializer": header_schema_id_serializer} if topic.endswith("-header") else {}
    record = {"id": "3" if NUMBER == 3 else NUMBER, "price": {"cents": 123456789}} | ({"note": "new"} if NUMBER > 1 else {})
    context, errors = SerializationContext(topic, MessageField.VALUE, []), []
    try:
        value = TOPICS[topic][0](NUMBER, conf)(record, context)
    except SchemaRegistryError as error:
        return str(error)
    producer.produce(topic, value, headers=context.headers, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] and str(errors[0])


def read(consumer: Consumer, topic: str) -> list[Any]:
    consumer.assign([TopicPartition(topic, 0, 0)])
    decode = TOPICS[topic][1]()
    return [decode(message.value(), SerializationContext(topic, MessageField.VALUE, message.headers()))
            for message in consumer.consume(NUMBER, 60)]


if VERB == "write":
    sender = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True})
    print(json.dumps({topic: write(sender, topic) for topic in TOPICS}))
else:
    receiver = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": str(uuid.uuid4()), "enable.auto.commit": False})
    print(json.dumps({topic: read(receiver, topic) for topic in TOPICS}))
    receiver.close()
