"""read.py LIBRARY BOOTSTRAP TOPIC COUNT: prints the values of all records, until there are COUNT and no more within two seconds."""
import asyncio
import sys
import uuid

LIBRARY, BOOTSTRAP, TOPIC, COUNT = sys.argv[1:]
GROUP = str(uuid.uuid4())


def take(values):
    global COUNT
    for value in values:
        print(value.decode())
    COUNT = int(COUNT) - len(values)
    return COUNT > 0 or values


def confluent():
    from confluent_kafka import Consumer
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": GROUP, "auto.offset.reset": "earliest"})
    consumer.subscribe([TOPIC])
    while take([message.value() for message in consumer.consume(500, 2)]):
        pass
    consumer.close()


def kafka_python():
    from kafka import KafkaConsumer
    consumer = KafkaConsumer(TOPIC, bootstrap_servers=BOOTSTRAP, group_id=GROUP, auto_offset_reset="earliest")
    while take([message.value for batch in consumer.poll(2000).values() for message in batch]):
        pass
    consumer.close()


async def aiokafka():
    from aiokafka import AIOKafkaConsumer
    async with AIOKafkaConsumer(TOPIC, bootstrap_servers=BOOTSTRAP, group_id=GROUP, auto_offset_reset="earliest") as consumer:
        while take([message.value for batch in (await consumer.getmany(timeout_ms=2000)).values() for message in batch]):
            pass


match LIBRARY:
    case "confluent-python":
        confluent()
    case "kafka-python":
        kafka_python()
    case "aiokafka":
        asyncio.run(aiokafka())
