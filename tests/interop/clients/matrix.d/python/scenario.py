"""The scenario of the matrix for a Python library, which implements `Library` and `Member`."""
import contextlib
import time
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple, Protocol

from harness import waiting
from steps import CODECS, EXTRA, GROUP, PARTITIONS, RECORDS_PER_CODEC, TOPIC, TRANSACTION_TOPIC, equal, step

TRANSACTION_PARTITIONS = 2
TRANSACTIONAL_ID = f"{TRANSACTION_TOPIC}-id"
TRANSACTION_GROUP = f"{GROUP}-txn"
ONE_DAY = "86400000"
TWO_DAYS = "172800000"
FIRST_TIMESTAMP = int(time.time() * 1000) - 3 * 3_600_000


class Record(NamedTuple):
    key: bytes
    value: bytes
    timestamp: int
    headers: list[tuple[str, bytes]]


class Transaction(NamedTuple):
    records: list[tuple[int, bytes]]  # partitions of TRANSACTION_TOPIC and values
    offset: int  # of TRANSACTION_GROUP, for partition 0 of TOPIC
    commits: bool


class Member(Protocol):
    """A consumer in GROUP that subscribes to TOPIC."""

    def poll(self, seconds: float) -> Iterable[Record]: ...

    def assigned_partitions(self) -> int: ...

    def commit(self) -> None: ...

    def close(self) -> None: ...


class Library(Protocol):
    """Unless a method says otherwise, it is about TOPIC."""

    def create_topics(self) -> None:
        """TOPIC with a retention of ONE_DAY, and TRANSACTION_TOPIC."""

    def partition_count(self) -> int: ...

    def produce(self, codec: str, records: Sequence[Record]) -> list[tuple[int, int]]:
        """Returns the acknowledged partitions and offsets. Those of one partition are in the order of its records."""

    def join(self) -> Member: ...

    def committed_offsets(self, group: str) -> dict[int, int]: ...

    def end_offsets(self) -> dict[int, int]: ...

    def timestamps_around(self, timestamp: int) -> list[int]:
        """Looks up the offset for this time in partition 0. Returns the timestamps of the records before and at that offset."""

    def run_transactions(self, transactions: Iterable[Transaction]) -> None: ...

    def read_transactions(self, isolation_level: str) -> list[bytes]:
        """All values of TRANSACTION_TOPIC."""

    def retention(self) -> str: ...

    def set_retention(self, value: str) -> None: ...

    def delete_topics(self, topics: list[str]) -> None: ...

    def list_topics(self) -> Iterable[str]: ...


def until(what: str, look: Callable[[], object]) -> None:
    """Hardly pauses, because a consumer only makes progress while it is polled."""
    waiting.until(what, look, pause=0.001)


def make_record(label: str, number: int) -> Record:
    return Record(key=f"key-{number % 997}".encode(), value=f"{label}:{number}:{'x' * 80}".encode(),
                  timestamp=FIRST_TIMESTAMP + [*CODECS, EXTRA].index(label) * 20_000 + number,
                  headers=[("label", label.encode()), ("i", str(number).encode())])


class Seen(set[tuple[str, int]]):
    """The labels and numbers of the records that have been read."""

    def poll(self, member: Member, seconds: float = 0.1) -> int:
        """Checks the content of what the member gets, and returns how many records are new."""
        before = len(self)
        for record in member.poll(seconds):
            label, number, _ = record.value.decode().split(":")
            equal(make_record(label, int(number)), record, "record")
            self.add((label, int(number)))
        return len(self) - before

    def read_at_least(self, count: int, member: Member) -> None:
        def has_enough() -> bool:
            self.poll(member)
            return len(self) >= count

        until(f"a member reads {count} records", has_enough)


def create_topic(library: Library) -> None:
    library.create_topics()
    equal(PARTITIONS, library.partition_count(), "partitions")


def produce(library: Library, label: str, numbers: range) -> None:
    acks = library.produce("none" if label == EXTRA else label, [make_record(label, number) for number in numbers])
    equal(len(numbers), len(acks), "acknowledgements")
    last_offsets: dict[int, int] = {}
    for partition, offset in acks:
        assert offset > last_offsets.get(partition, -1), f"the offsets of partition {partition} do not rise"
        last_offsets[partition] = offset


def consume_group(library: Library) -> None:
    produced = len(CODECS) * RECORDS_PER_CODEC
    seen = Seen()
    members: list[Member] = []
    new_records = [0, 0]

    def share_and_have_read_all() -> bool:
        for member in members:
            seen.poll(member)
        return all(member.assigned_partitions() == 2 for member in members) and len(seen) >= produced

    def have_read_new_records() -> bool:
        for index, member in enumerate(members):
            new_records[index] += seen.poll(member)
        return len(seen) >= produced + 1000

    with contextlib.ExitStack() as closing:
        members.append(closing.enter_context(contextlib.closing(library.join())))
        seen.read_at_least(1000, members[0])
        members[0].commit()
        members.append(closing.enter_context(contextlib.closing(library.join())))
        until("two members share the partitions and read all", share_and_have_read_all)
        produce(library, EXTRA, range(1000))
        until("the members read the new records", have_read_new_records)
        for member in members:
            member.commit()
    equal(produced + 1000, len(seen), "records")
    assert all(new_records), f"a member has read none of the new records: {new_records}"


def resume(library: Library) -> None:
    numbers = range(1000, 1100)
    produce(library, EXTRA, numbers)
    seen = Seen()
    with contextlib.closing(library.join()) as member:
        seen.read_at_least(len(numbers), member)
        seen.poll(member, 0.5)
        member.commit()
    equal({(EXTRA, number) for number in numbers}, seen, "records after the committed offsets")


def lag(library: Library) -> None:
    produce(library, EXTRA, range(1100, 1150))
    committed = library.committed_offsets(GROUP)
    equal(50, sum(end - committed[partition] for partition, end in library.end_offsets().items()), "lag")


def seek_timestamp(library: Library) -> None:
    timestamp = make_record("gzip", 5000).timestamp
    before, found = library.timestamps_around(timestamp)
    assert before < timestamp <= found, f"the offset for {timestamp} has a record of {found}, after one of {before}"


def transaction(library: Library) -> None:
    def records(word: str) -> list[tuple[int, bytes]]:
        return [(number % TRANSACTION_PARTITIONS, f"{word}{number}".encode()) for number in range(100)]

    library.run_transactions([Transaction(records("commit"), offset=7, commits=True),
                              Transaction(records("abort"), offset=99, commits=False),
                              Transaction(records("again"), offset=7, commits=True)])
    committed = library.read_transactions("read_committed")
    equal(200, len(committed), "committed records")
    assert not any(value.startswith(b"abort") for value in committed), "aborted records are read"
    equal(300, len(library.read_transactions("read_uncommitted")), "records")
    equal(7, library.committed_offsets(TRANSACTION_GROUP)[0], "offset committed in the transaction")


def config(library: Library) -> None:
    equal(ONE_DAY, library.retention(), "retention.ms as created")
    library.set_retention(TWO_DAYS)
    until("retention.ms is altered", lambda: library.retention() == TWO_DAYS)


def delete_topic(library: Library) -> None:
    topics = [TOPIC, TRANSACTION_TOPIC]
    library.delete_topics(topics)
    until("the topics are gone", lambda: set(topics).isdisjoint(library.list_topics()))


def run(library: Library) -> None:
    step("create-topic", create_topic, library)
    for codec in CODECS:
        step(f"produce-{codec}", produce, library, codec, range(RECORDS_PER_CODEC))
    step("consume-group", consume_group, library)
    step("resume", resume, library)
    step("lag", lag, library)
    step("seek-timestamp", seek_timestamp, library)
    step("transaction", transaction, library)
    step("config", config, library)
    step("delete-topic", delete_topic, library)
