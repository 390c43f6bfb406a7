"""kafka_python.py BOOTSTRAP PREFIX REPLICATION_FACTOR: the scenario with kafka-python 3."""
import contextlib
from collections.abc import Iterable, Iterator, Sequence

import scenario
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType
from kafka.structs import OffsetAndMetadata
from scenario import ONE_DAY, TRANSACTION_GROUP, TRANSACTION_PARTITIONS, TRANSACTIONAL_ID, Record, Transaction, until
from steps import BOOTSTRAP, GROUP, PARTITIONS, REPLICATION_FACTOR, TOPIC, TRANSACTION_TOPIC, equal

FIRST_PARTITION = TopicPartition(TOPIC, 0)


def new_consumer(*topics: str, **settings: object) -> KafkaConsumer:
    return KafkaConsumer(*topics, bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest", enable_auto_commit=False,
                         heartbeat_interval_ms=500, **settings)


def poll(consumer: KafkaConsumer, seconds: float = 0.1) -> Iterator[Record]:
    for batch in consumer.poll(timeout_ms=int(seconds * 1000)).values():
        for message in batch:
            yield Record(message.key, message.value, message.timestamp, list(message.headers))


class Member(scenario.Member):
    def __init__(self) -> None:
        self.consumer = new_consumer(TOPIC, group_id=GROUP)

    def poll(self, seconds: float) -> Iterator[Record]:
        return poll(self.consumer, seconds)

    def assigned_partitions(self) -> int:
        return len(self.consumer.assignment())

    def commit(self) -> None:
        self.consumer.commit()

    def close(self) -> None:
        self.consumer.close()


class Library(scenario.Library):
    def __init__(self, admin: KafkaAdminClient) -> None:
        self.admin = admin

    def create_topics(self) -> None:
        topics = {TOPIC: {"num_partitions": PARTITIONS, "replication_factor": REPLICATION_FACTOR, "configs": {"retention.ms": ONE_DAY}},
                  TRANSACTION_TOPIC: {"num_partitions": TRANSACTION_PARTITIONS, "replication_factor": REPLICATION_FACTOR}}
        self.admin.create_topics(topics, wait_for_metadata=True)

    def partition_count(self) -> int:
        return len(self.admin.describe_topics([TOPIC])[0]["partitions"])

    def produce(self, codec: str, records: Sequence[Record]) -> list[tuple[int, int]]:
        producer = KafkaProducer(bootstrap_servers=BOOTSTRAP, compression_type=None if codec == "none" else codec, enable_idempotence=True,
                                 linger_ms=5)
        with contextlib.closing(producer):
            futures = [producer.send(TOPIC, record.value, record.key, record.headers, timestamp_ms=record.timestamp) for record in records]
            producer.flush(60)
            acks = [future.get(10) for future in futures]
        return [(ack.partition, ack.offset) for ack in acks]

    def join(self) -> Member:
        return Member()

    def committed_offsets(self, group: str) -> dict[int, int]:
        offsets = self.admin.list_group_offsets(group)[group]
        return {entry.partition: committed.offset for entry, committed in offsets.items() if entry.topic == TOPIC}

    def end_offsets(self) -> dict[int, int]:
        with contextlib.closing(new_consumer()) as consumer:
            ends = consumer.end_offsets([TopicPartition(TOPIC, partition) for partition in range(PARTITIONS)])
        return {entry.partition: end for entry, end in ends.items()}

    def timestamps_around(self, timestamp: int) -> list[int]:
        timestamps: list[int] = []

        def has_read_two() -> bool:
            timestamps.extend(record.timestamp for record in poll(consumer))
            return len(timestamps) >= 2

        with contextlib.closing(new_consumer()) as consumer:
            consumer.assign([FIRST_PARTITION])
            found = consumer.offsets_for_times({FIRST_PARTITION: timestamp})[FIRST_PARTITION]
            consumer.seek(FIRST_PARTITION, found.offset - 1)
            until("two records are read", has_read_two)
        equal(timestamps[1], found.timestamp, "timestamp of the offset")
        return timestamps[:2]

    def run_transactions(self, transactions: Iterable[Transaction]) -> None:
        with contextlib.closing(KafkaProducer(bootstrap_servers=BOOTSTRAP, transactional_id=TRANSACTIONAL_ID)) as producer:
            producer.init_transactions()
            for transaction in transactions:
                producer.begin_transaction()
                for partition, value in transaction.records:
                    producer.send(TRANSACTION_TOPIC, value, b"k", partition=partition)
                producer.send_offsets_to_transaction({FIRST_PARTITION: OffsetAndMetadata(transaction.offset, "", -1)}, TRANSACTION_GROUP)
                if transaction.commits:
                    producer.commit_transaction()
                else:
                    producer.flush(10)
                    producer.abort_transaction()

    def read_transactions(self, isolation_level: str) -> list[bytes]:
        partitions = [TopicPartition(TRANSACTION_TOPIC, partition) for partition in range(TRANSACTION_PARTITIONS)]
        values: list[bytes] = []

        def has_read_all() -> bool:
            values.extend(record.value for record in poll(consumer))
            return all(consumer.position(partition) >= ends[partition] for partition in partitions)

        with contextlib.closing(new_consumer(isolation_level=isolation_level)) as consumer:
            consumer.assign(partitions)
            consumer.seek_to_beginning(*partitions)
            ends = consumer.end_offsets(partitions)
            until("the topic is read to its end", has_read_all)
        return values

    def retention(self) -> str:
        return self.admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC)])["topic"][TOPIC]["retention.ms"]["value"]

    def set_retention(self, value: str) -> None:
        self.admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC, configs={"retention.ms": value})])

    def delete_topics(self, topics: list[str]) -> None:
        self.admin.delete_topics(topics)

    def list_topics(self) -> Iterable[str]:
        return self.admin.list_topics()


def main() -> None:
    with contextlib.closing(KafkaAdminClient(bootstrap_servers=BOOTSTRAP)) as admin:
        scenario.run(Library(admin))


if __name__ == "__main__":
    main()
