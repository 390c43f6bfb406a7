"""confluent.py BOOTSTRAP PREFIX REPLICATION_FACTOR [GROUP_PROTOCOL]: the scenario with confluent-kafka, which wraps librdkafka."""
import contextlib
import sys
from collections.abc import Iterable, Iterator, Sequence

import scenario
from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaError, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, OffsetSpec, ResourceType
from scenario import ONE_DAY, TRANSACTION_GROUP, TRANSACTION_PARTITIONS, TRANSACTIONAL_ID, Record, Transaction
from steps import BOOTSTRAP, GROUP, PARTITIONS, REPLICATION_FACTOR, TOPIC, TRANSACTION_TOPIC

TIMEOUT = 30
CLUSTER = {"bootstrap.servers": BOOTSTRAP}
GROUP_PROTOCOL = {"group.protocol": "consumer"} if sys.argv[4:] == ["consumer"] else {"heartbeat.interval.ms": 500}


def new_consumer(settings: dict[str, object]) -> Consumer:
    defaults = {"group.id": f"{GROUP}-none", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    return Consumer(CLUSTER | GROUP_PROTOCOL | defaults | settings)


def next_message(consumer: Consumer) -> Message:
    message = consumer.poll(TIMEOUT)
    assert message is not None, f"no record within {TIMEOUT} s"
    return message


class Member(scenario.Member):
    def __init__(self) -> None:
        self.consumer = new_consumer({"group.id": GROUP})
        self.consumer.subscribe([TOPIC])

    def poll(self, seconds: float) -> Iterator[Record]:
        for message in self.consumer.consume(500, seconds):
            assert not message.error(), message.error()
            yield Record(message.key(), message.value(), message.timestamp()[1], message.headers())

    def assigned_partitions(self) -> int:
        return len(self.consumer.assignment())

    def commit(self) -> None:
        self.consumer.commit(asynchronous=False)

    def close(self) -> None:
        self.consumer.close()


class Library(scenario.Library):
    def __init__(self) -> None:
        self.admin = AdminClient(CLUSTER)

    def create_topics(self) -> None:
        topics = [NewTopic(TOPIC, PARTITIONS, REPLICATION_FACTOR, config={"retention.ms": ONE_DAY}),
                  NewTopic(TRANSACTION_TOPIC, TRANSACTION_PARTITIONS, REPLICATION_FACTOR)]
        for future in self.admin.create_topics(topics).values():
            future.result()

    def partition_count(self) -> int:
        return len(self.admin.list_topics(TOPIC, timeout=TIMEOUT).topics[TOPIC].partitions)

    def produce(self, codec: str, records: Sequence[Record]) -> list[tuple[int, int]]:
        acks = []

        def on_delivery(error: KafkaError | None, message: Message) -> None:
            assert error is None, error
            acks.append((message.partition(), message.offset()))

        producer = Producer(CLUSTER | {"compression.type": codec, "enable.idempotence": True, "linger.ms": 5})
        for record in records:
            producer.produce(TOPIC, record.value, record.key, timestamp=record.timestamp, headers=record.headers, on_delivery=on_delivery)
            producer.poll(0)
        producer.flush(60)
        return acks

    def join(self) -> Member:
        return Member()

    def committed_offsets(self, group: str) -> dict[int, int]:
        offsets = self.admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])[group].result()
        return {entry.partition: entry.offset for entry in offsets.topic_partitions if entry.topic == TOPIC}

    def end_offsets(self) -> dict[int, int]:
        futures = self.admin.list_offsets({TopicPartition(TOPIC, partition): OffsetSpec.latest() for partition in range(PARTITIONS)})
        return {entry.partition: future.result().offset for entry, future in futures.items()}

    def timestamps_around(self, timestamp: int) -> list[int]:
        with contextlib.closing(new_consumer({})) as consumer:
            [found] = consumer.offsets_for_times([TopicPartition(TOPIC, 0, timestamp)], TIMEOUT)
            consumer.assign([TopicPartition(TOPIC, 0, found.offset - 1)])
            return [next_message(consumer).timestamp()[1] for _ in range(2)]

    def run_transactions(self, transactions: Iterable[Transaction]) -> None:
        producer = Producer(CLUSTER | {"transactional.id": TRANSACTIONAL_ID})
        producer.init_transactions(TIMEOUT)
        with contextlib.closing(new_consumer({"group.id": TRANSACTION_GROUP})) as consumer:
            for transaction in transactions:
                producer.begin_transaction()
                for partition, value in transaction.records:
                    producer.produce(TRANSACTION_TOPIC, value, "k", partition=partition)
                offsets = [TopicPartition(TOPIC, 0, transaction.offset)]
                producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), TIMEOUT)
                if transaction.commits:
                    producer.commit_transaction(TIMEOUT)
                else:
                    producer.flush(TIMEOUT)
                    producer.abort_transaction(TIMEOUT)

    def read_transactions(self, isolation_level: str) -> list[bytes]:
        values = []
        finished = set()
        with contextlib.closing(new_consumer({"isolation.level": isolation_level, "enable.partition.eof": True})) as consumer:
            consumer.assign([TopicPartition(TRANSACTION_TOPIC, partition, 0) for partition in range(TRANSACTION_PARTITIONS)])
            while len(finished) < TRANSACTION_PARTITIONS:
                message = next_message(consumer)
                if error := message.error():
                    assert error.code() == KafkaError._PARTITION_EOF, error
                    finished.add(message.partition())
                else:
                    values.append(message.value())
        return values

    def retention(self) -> str:
        resource = ConfigResource(ResourceType.TOPIC, TOPIC)
        return self.admin.describe_configs([resource])[resource].result()["retention.ms"].value

    def set_retention(self, value: str) -> None:
        entry = ConfigEntry("retention.ms", value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.TOPIC, TOPIC, incremental_configs=[entry])
        for future in self.admin.incremental_alter_configs([resource]).values():
            future.result()

    def delete_topics(self, topics: list[str]) -> None:
        for future in self.admin.delete_topics(topics).values():
            future.result()

    def list_topics(self) -> Iterable[str]:
        return self.admin.list_topics(timeout=TIMEOUT).topics


if __name__ == "__main__":
    scenario.run(Library())
