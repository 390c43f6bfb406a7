"""aio_kafka.py BOOTSTRAP PREFIX REPLICATION_FACTOR: the scenario with aiokafka."""
import asyncio
import functools
from collections.abc import Callable, Coroutine, Iterable, Sequence
from typing import Any, ParamSpec, TypeVar

import scenario
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewTopic
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType
from harness.waiting import PATIENCE
from scenario import ONE_DAY, TRANSACTION_GROUP, TRANSACTION_PARTITIONS, TRANSACTIONAL_ID, Record, Transaction
from steps import BOOTSTRAP, GROUP, PARTITIONS, REPLICATION_FACTOR, TOPIC, TRANSACTION_TOPIC, equal

FIRST_PARTITION = TopicPartition(TOPIC, 0)
RUNNER = asyncio.Runner()
P = ParamSpec("P")
T = TypeVar("T")


def blocking(function: Callable[P, Coroutine[Any, Any, T]]) -> Callable[P, T]:
    """All calls share one event loop, so the background tasks of every client run during each of them."""
    @functools.wraps(function)
    def call(*arguments: P.args, **keywords: P.kwargs) -> T:
        return RUNNER.run(asyncio.wait_for(function(*arguments, **keywords), PATIENCE))
    return call


def new_consumer(*topics: str, **settings: object) -> AIOKafkaConsumer:
    return AIOKafkaConsumer(*topics, bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest", enable_auto_commit=False,
                            heartbeat_interval_ms=500, **settings)


async def poll(consumer: AIOKafkaConsumer, seconds: float = 0.1) -> list[Record]:
    batches = await consumer.getmany(timeout_ms=int(seconds * 1000))
    return [Record(message.key, message.value, message.timestamp, list(message.headers)) for batch in batches.values() for message in batch]


class Member(scenario.Member):
    def __init__(self, consumer: AIOKafkaConsumer) -> None:
        self.consumer = consumer

    @blocking
    async def poll(self, seconds: float) -> list[Record]:
        return await poll(self.consumer, seconds)

    def assigned_partitions(self) -> int:
        return len(self.consumer.assignment())

    @blocking
    async def commit(self) -> None:
        await self.consumer.commit()

    @blocking
    async def close(self) -> None:
        await self.consumer.stop()


class Library(scenario.Library):
    def __init__(self, admin: AIOKafkaAdminClient) -> None:
        self.admin = admin

    @blocking
    async def create_topics(self) -> None:
        await self.admin.create_topics([NewTopic(TOPIC, PARTITIONS, REPLICATION_FACTOR, topic_configs={"retention.ms": ONE_DAY}),
                                        NewTopic(TRANSACTION_TOPIC, TRANSACTION_PARTITIONS, REPLICATION_FACTOR)])

    @blocking
    async def partition_count(self) -> int:
        [topic] = await self.admin.describe_topics([TOPIC])
        return len(topic["partitions"])

    @blocking
    async def produce(self, codec: str, records: Sequence[Record]) -> list[tuple[int, int]]:
        async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, compression_type=None if codec == "none" else codec,
                                    enable_idempotence=True, linger_ms=5) as producer:
            futures = [await producer.send(TOPIC, record.value, record.key, timestamp_ms=record.timestamp, headers=record.headers)
                       for record in records]
            return [(ack.partition, ack.offset) for ack in await asyncio.gather(*futures)]

    @blocking
    async def join(self) -> Member:
        consumer = new_consumer(TOPIC, group_id=GROUP)
        await consumer.start()
        return Member(consumer)

    @blocking
    async def committed_offsets(self, group: str) -> dict[int, int]:
        offsets = await self.admin.list_consumer_group_offsets(group)
        return {entry.partition: committed.offset for entry, committed in offsets.items() if entry.topic == TOPIC}

    @blocking
    async def end_offsets(self) -> dict[int, int]:
        async with new_consumer() as consumer:
            ends = await consumer.end_offsets([TopicPartition(TOPIC, partition) for partition in range(PARTITIONS)])
        return {entry.partition: end for entry, end in ends.items()}

    @blocking
    async def timestamps_around(self, timestamp: int) -> list[int]:
        async with new_consumer() as consumer:
            consumer.assign([FIRST_PARTITION])
            found = (await consumer.offsets_for_times({FIRST_PARTITION: timestamp}))[FIRST_PARTITION]
            consumer.seek(FIRST_PARTITION, found.offset - 1)
            timestamps = [(await consumer.getone()).timestamp for _ in range(2)]
        equal(timestamps[1], found.timestamp, "timestamp of the offset")
        return timestamps

    @blocking
    async def run_transactions(self, transactions: Iterable[Transaction]) -> None:
        async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, transactional_id=TRANSACTIONAL_ID) as producer:
            for transaction in transactions:
                await producer.begin_transaction()
                for partition, value in transaction.records:
                    await producer.send(TRANSACTION_TOPIC, value, b"k", partition=partition)
                await producer.send_offsets_to_transaction({FIRST_PARTITION: transaction.offset}, TRANSACTION_GROUP)
                if transaction.commits:
                    await producer.commit_transaction()
                else:
                    await producer.flush()
                    await producer.abort_transaction()

    @blocking
    async def read_transactions(self, isolation_level: str) -> list[bytes]:
        partitions = [TopicPartition(TRANSACTION_TOPIC, partition) for partition in range(TRANSACTION_PARTITIONS)]
        values: list[bytes] = []
        async with new_consumer(isolation_level=isolation_level) as consumer:
            consumer.assign(partitions)
            await consumer.seek_to_beginning(*partitions)
            for partition, end in (await consumer.end_offsets(partitions)).items():
                while await consumer.position(partition) < end:
                    values.extend(record.value for record in await poll(consumer))
        return values

    async def topic_config(self, wanted: str) -> str:
        [response] = await self.admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC)])
        *_, entries = response.resources[0]
        return next(value for name, value, *_ in entries if name == wanted)

    @blocking
    async def retention(self) -> str:
        return await self.topic_config("retention.ms")

    @blocking
    async def set_retention(self, value: str) -> None:
        configs = {"retention.ms": value, "remote.storage.enable": await self.topic_config("remote.storage.enable")}
        await self.admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC, configs=configs)])

    @blocking
    async def delete_topics(self, topics: list[str]) -> None:
        await self.admin.delete_topics(topics)

    @blocking
    async def list_topics(self) -> Iterable[str]:
        return await self.admin.list_topics()


async def start_admin() -> AIOKafkaAdminClient:
    admin = AIOKafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    await admin.start()
    return admin


def main() -> None:
    with RUNNER:
        admin = RUNNER.run(start_admin())
        scenario.run(Library(admin))
        RUNNER.run(admin.close())


if __name__ == "__main__":
    main()
