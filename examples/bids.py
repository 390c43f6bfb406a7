"""Writes two Avro records to the topic "bids", and reads the topic back. The serializer registers the schema.

    examples/run bids.py

Needs confluent-kafka with Avro support: pip install 'confluent-kafka[avro]'
"""
import json
import os

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

BROKERS = os.environ.get("TRIBUTARY_BROKERS", "localhost:9092")
REGISTRY = os.environ.get("SCHEMA_REGISTRY_URL", "http://localhost:8081")
VALUE = SerializationContext("bids", MessageField.VALUE)  # selects the subject bids-value
SCHEMA = {"type": "record", "name": "Bid", "fields": [{"name": "event", "type": "string"}, {"name": "price", "type": "double"}]}
BIDS = [{"event": "loss", "price": 2.25}, {"event": "win", "price": 7.5}]


def write(registry: SchemaRegistryClient) -> None:
    serialize = AvroSerializer(registry, json.dumps(SCHEMA))
    producer = Producer({"bootstrap.servers": BROKERS})
    errors = []
    for bid in BIDS:
        producer.produce("bids", value=serialize(bid, VALUE), on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    for error in filter(None, errors):
        raise KafkaException(error)


def read(registry: SchemaRegistryClient) -> None:
    """Prints the records that the group has not read yet."""
    deserialize = AvroDeserializer(registry)
    consumer = Consumer({"bootstrap.servers": BROKERS, "group.id": "bid-readers", "auto.offset.reset": "earliest"})
    consumer.subscribe(["bids"])
    timeout = 30  # the first poll includes the time to join the group
    try:
        while (message := consumer.poll(timeout)) is not None:
            if message.error():
                raise KafkaException(message.error())
            print(deserialize(message.value(), VALUE))
            timeout = 1
    finally:
        consumer.close()


if __name__ == "__main__":
    client = SchemaRegistryClient({"url": REGISTRY})
    write(client)
    read(client)
