"""client.py LIBRARY ...: two clients of ../secure-clients."""
import logging
import os
import sys

LIBRARY, VERB, BOOTSTRAP, TOPIC = sys.argv[1:]
CA, MECHANISM, USER, PASSWORD = (os.environ[f"LOGIN_{name}"] for name in ("CA", "MECHANISM", "USER", "PASSWORD"))


def librdkafka() -> None:
    from confluent_kafka import Consumer, KafkaError, Producer

    def check(error: KafkaError | None, *_: object) -> None:
        if error:
            print(error, file=sys.stderr, flush=True)
            os._exit(1)  # an exception in a callback does not end flush()

    settings = {"bootstrap.servers": BOOTSTRAP, "security.protocol": "SASL_SSL", "ssl.ca.location": CA, "sasl.mechanism": MECHANISM,
                "sasl.username": USER, "sasl.password": PASSWORD,
                "error_cb": lambda error: check(error if error.code() == KafkaError._AUTHENTICATION else None)}
    if VERB == "produce":
        producer = Producer(settings)
        for line in sys.stdin:
            producer.produce(TOPIC, line.strip(), on_delivery=check)
            producer.flush()
        return
    consumer = Consumer(settings | {"group.id": TOPIC, "auto.offset.reset": "earliest"})
    consumer.subscribe([TOPIC])
    while True:
        if (message := consumer.poll(1)) is not None:
            check(message.error())
            print(message.value().decode(), flush=True)


def kafka_python() -> None:
    from kafka import KafkaConsumer, KafkaProducer

    logging.basicConfig()  # only its log tells of a failed login
    settings = {"bootstrap_servers": BOOTSTRAP, "security_protocol": "SASL_SSL", "ssl_cafile": CA, "sasl_mechanism": MECHANISM,
                "sasl_plain_username": USER, "sasl_plain_password": PASSWORD}
    if VERB == "produce":
        producer = KafkaProducer(**settings)
        for line in sys.stdin:
            producer.send(TOPIC, line.strip().encode()).get(60)
        producer.close()
        return
    for message in KafkaConsumer(TOPIC, group_id=TOPIC, auto_offset_reset="earliest", **settings):
        print(message.value.decode(), flush=True)


{"librdkafka": librdkafka, "kafka-python": kafka_python}[LIBRARY]()
