"""Real clients: confluent-kafka, which is librdkafka, kafka-python, and Kafka's Java tools."""
import contextlib
import os
import pathlib
import subprocess
import time
from collections.abc import Callable
from typing import Any

import confluent_kafka
import kafka
from accounts import WAYS, Account
from acls import allow
from bodies import Topic
from brokers import Broker
from cases import Cases, at_least, raises, same
from confluent_kafka import KafkaError, admin
from harness.kafka import QUICK, java
from harness.secured import client_file, properties
from harness.waiting import PATIENCE, until
from setups import BRIEF_SESSION_MS

PATIENCE_MS = int(PATIENCE * 1000)
EACH_WAY = {way: way for way in WAYS}
cases = Cases()


def random_values() -> list[bytes]:
    """With sizes around that of a TLS record, and one far above."""
    return [os.urandom(size) for size in (1, 100, 16383, 16384, 16385, 900_000, *range(1, 2000, 40))]


def expect_values(poll: Callable[[], list[bytes]], written: list[bytes]) -> None:
    read: list[bytes] = []

    def has_all() -> bool:
        read.extend(poll())
        return len(read) >= len(written)

    until("all records are read", has_all, pause=0)
    assert read == written, "the records differ from those that were written"


def confluent_producer(account: Account, more: dict[str, Any] | None = None) -> confluent_kafka.Producer:
    return confluent_kafka.Producer(account.confluent_settings() | (more or {}))


def confluent_consumer(account: Account, group: str) -> contextlib.closing[confluent_kafka.Consumer]:
    more = {"group.id": group, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 50}
    return contextlib.closing(confluent_kafka.Consumer(account.confluent_settings() | more))


def first_message(consumer: confluent_kafka.Consumer) -> confluent_kafka.Message:
    return until("the consumer gets a record or an error", lambda: consumer.consume(1, 0.1), pause=0)[0]


def deliver(producer: confluent_kafka.Producer, topic: Topic, values: list[bytes]) -> list[int]:
    """Returns the error codes of the deliveries that have failed."""
    reports: list[KafkaError | None] = []
    for value in values:
        producer.produce(topic.name, value, on_delivery=lambda error, _: reports.append(error))
    producer.flush(PATIENCE)
    same(len(reports), len(values), "delivery reports")
    return [error.code() for error in reports if error]


def reported_error(account: Account, code: int, more: dict[str, Any]) -> str:
    """The text of librdkafka's first error with this code."""
    producer = confluent_producer(account, more)

    def texts() -> list[str]:
        producer.poll(0.05)
        return [error.str() for error in account.errors if error.code() == code]

    return until("the client reports the error", texts, pause=0)[0]


def java_tool(broker: Broker, tool: str, listener: str, settings: pathlib.Path, *arguments: str) -> None:
    command = java(QUICK, f"org.apache.kafka.tools.{tool}", "--bootstrap-server", broker.listeners[listener].address,
                   "--command-config", settings, *arguments)
    done = subprocess.run(command, capture_output=True, text=True, timeout=2 * PATIENCE)
    assert done.returncode == 0, f"{tool} has failed: {done.stdout}{done.stderr}"


@cases.for_each("confluent-over-{}", EACH_WAY)
def confluent_round_trip(way: str, broker: Broker) -> None:
    account = Account(broker, way)
    topic = broker.create_topic()
    group = broker.new_name("group")
    account.may_use(topic, group)
    values = random_values()
    same(deliver(confluent_producer(account, {"enable.idempotence": True}), topic, values), [])
    with confluent_consumer(account, group) as consumer:
        consumer.subscribe([topic.name])
        expect_values(lambda: [message.value() for message in consumer.consume(100, 0.1)], values)
        same([partition.offset for partition in consumer.commit(asynchronous=False)], [len(values)], "the committed offsets")


@cases.for_each("kafka-python-over-{}", EACH_WAY)
def kafka_python_round_trip(way: str, broker: Broker) -> None:
    account = Account(broker, way)
    topic = broker.create_topic()
    group = broker.new_name("group")
    account.may_use(topic, group)
    values = random_values()
    producer = kafka.KafkaProducer(**account.kafka_python_settings(), max_block_ms=PATIENCE_MS)
    try:
        for delivery in [producer.send(topic.name, value) for value in values]:
            delivery.get(PATIENCE)
    finally:
        producer.close(timeout=2)
    settings = account.kafka_python_settings() | {"group_id": group, "auto_offset_reset": "earliest", "fetch_max_wait_ms": 50}
    with contextlib.closing(kafka.KafkaConsumer(topic.name, **settings)) as consumer:
        # The polls are long, because this client loses its assignment if one ends while it joins for the second time.
        expect_values(lambda: [record.value for records in consumer.poll(PATIENCE_MS).values() for record in records], values)
        consumer.commit(timeout_ms=PATIENCE_MS)


@cases.add
def confluent_names_a_wrong_password(broker: Broker) -> None:
    for way in "PLAIN", "SCRAM-SHA-512":
        text = reported_error(Account(broker, way), KafkaError._AUTHENTICATION, {"sasl.password": "wrong"})
        assert "Authentication failed" in text, text


@cases.add
def confluent_names_the_mechanisms_on_offer(broker: Broker) -> None:
    text = reported_error(Account(broker, listener="BRIEF"), KafkaError._AUTHENTICATION, {"sasl.mechanism": "SCRAM-SHA-512"})
    assert "PLAIN" in text and "SCRAM-SHA-256" in text, text


@cases.add
def confluent_refuses_an_unknown_authority(broker: Broker) -> None:
    text = reported_error(Account(broker, "tls"), KafkaError._SSL, {"ssl.ca.location": broker.credentials.file("other-ca.crt")})
    assert "verify" in text, text


@cases.add
def confluent_producer_denied(broker: Broker) -> None:
    account = Account(broker)
    topic = broker.create_topic()
    broker.add(allow(account.user, "READ", "topic", topic.name))
    same(deliver(confluent_producer(account), topic, [b"x"]), [KafkaError.TOPIC_AUTHORIZATION_FAILED])
    same(broker.offset(topic), 0, "records in the topic")


@cases.add
def confluent_consumer_without_its_group(broker: Broker) -> None:
    account = Account(broker)
    topic = broker.create_topic(records=[b"x"])
    account.may_use(topic)
    with confluent_consumer(account, "not-mine") as consumer:
        consumer.subscribe([topic.name])
        error = first_message(consumer).error()
        same(error and error.code(), KafkaError.GROUP_AUTHORIZATION_FAILED)


@cases.add
def confluent_pattern_finds_only_allowed_topics(broker: Broker) -> None:
    account = Account(broker)
    mine = broker.create_topic("pattern-mine", [b"mine"])
    broker.create_topic("pattern-other", [b"other"])
    account.may_use(mine, "pattern")
    with confluent_consumer(account, "pattern") as consumer:
        consumer.subscribe(["^pattern-.*"])
        same(first_message(consumer).value(), b"mine")
        same([partition.topic for partition in consumer.assignment()], [mine.name])


@cases.add
def confluent_administers_rules(broker: Broker) -> None:
    account = Account(broker)
    broker.add(allow(account.user, "ALTER", "cluster"))
    client = admin.AdminClient(account.confluent_settings())
    fields = (admin.ResourceType.TOPIC, "made-", admin.ResourcePatternType.PREFIXED, "User:someone", "*", admin.AclOperation.READ,
              admin.AclPermissionType.ALLOW)
    acl = admin.AclBinding(*fields)
    matching = admin.AclBindingFilter(*fields)
    client.create_acls([acl])[acl].result(PATIENCE)
    until("the ACL is listed", lambda: client.describe_acls(matching).result(PATIENCE) == [acl])
    same(client.delete_acls([matching])[matching].result(PATIENCE), [acl])
    until("the ACL is gone", lambda: client.describe_acls(matching).result(PATIENCE) == [])


@cases.add
def confluent_logs_in_again_without_a_break(broker: Broker) -> None:
    """It writes for more than two sessions."""
    account = Account(broker, "SCRAM-SHA-256", "BRIEF")
    topic = broker.create_topic()
    account.may_use(topic)
    producer = confluent_producer(account, {"retries": 0})
    end = time.monotonic() + 2 * BRIEF_SESSION_MS / 1000 + 1
    written = 0
    while time.monotonic() < end:
        same(deliver(producer, topic, [b"x"]), [])
        written += 1
        time.sleep(0.05)
    same([error.str() for error in account.errors], [], "errors of the client")
    same(broker.offset(topic), written, "records in the topic")


@cases.add
def confluent_producer_is_throttled(broker: Broker) -> None:
    """Ten seconds' worth passes at once; the other 600 kB take about six seconds."""
    account = Account(broker)
    topic = broker.create_topic()
    account.may_use(topic)
    broker.set_quota({"user": account.user}, "producer_byte_rate", 100_000)
    pauses: list[float] = []
    producer = confluent_producer(account, {"batch.size": 50_000, "throttle_cb": lambda event: pauses.append(event.throttle_time)})
    start = time.monotonic()
    same(deliver(producer, topic, [os.urandom(10_000) for _ in range(160)]), [])
    at_least(time.monotonic() - start, 3, "seconds for 1.6 MB at 100 kB/s")
    assert any(pauses), "the client was never told that it is throttled"
    same(broker.offset(topic), 160, "records in the topic")


@cases.add
def kafka_python_producer_denied(broker: Broker) -> None:
    topic = broker.create_topic()
    producer = kafka.KafkaProducer(**Account(broker).kafka_python_settings(), enable_idempotence=False, max_block_ms=PATIENCE_MS)
    try:
        with raises(kafka.errors.TopicAuthorizationFailedError, what="the record"):
            producer.send(topic.name, b"x").get(PATIENCE)
    finally:
        producer.close(timeout=2)


@cases.add
def java_over_mtls(broker: Broker) -> None:
    topic = broker.create_topic()
    Account(broker, "mtls").may_use(topic)
    broker.add(allow("carol", "READ", "group", "test-group-", "prefixed"))
    settings = broker.credentials.folder / "carol.properties"
    settings.write_text(properties({"security.protocol": "SSL",
                                    "ssl.truststore.type": "PEM", "ssl.truststore.location": broker.credentials.file("ca.crt"),
                                    "ssl.keystore.type": "PEM", "ssl.keystore.location": broker.credentials.file("carol.pem")}))
    java_tool(broker, "EndToEndLatency", "MUTUAL", settings,
              "--topic", topic.name, "--num-records", "20", "--producer-acks", "all", "--record-size", "50000")
    same(broker.offset(topic), 20, "records in the topic")


@cases.add
def java_tools_make_a_user_and_its_rules(broker: Broker) -> None:
    settings = client_file(broker.credentials.folder.parent, "admin")
    java_tool(broker, "ConfigCommand", "LOGIN", settings,
              "--alter", "--entity-type", "users", "--entity-name", "dave", "--add-config", "SCRAM-SHA-512=[password=from-the-tool]")
    java_tool(broker, "AclCommand", "LOGIN", settings,
              "--add", "--allow-principal", "User:dave", "--producer", "--topic", "daves")
    until("the three ACLs of a producer are listed", lambda: len(broker.acls("User:dave")) == 3)
    broker.expect_principal(broker.connect().scram("dave", "from-the-tool", 512), "dave")
