"""A producer with librdkafka's default settings, which writes numbers to all partitions of a topic while something is done to a cluster.

    with Load(client("10.77.0.11:9092", "admin", password, authority), "load") as load:
        roll_the_cluster()
    print(load.report)

The block begins when each partition has acknowledged a record. At its end everything is read back: a failed send or a lost record is an
AssertionError. The producer is a process of its own, so that a busy test adds nothing to its waits. Needs `.ci/install network`.
"""
import collections
import dataclasses
import functools
import json
import os
import select
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator, Sequence
from typing import Any, Self

RECORDS_A_SECOND = 100
PATIENCE = 90
Client = dict[str, str]  # properties of librdkafka


def client(bootstrap: str, user: str = "", password: str = "", authority: os.PathLike[str] | str = "") -> Client:
    login = {"security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user, "sasl.password": password,
             "ssl.ca.location": str(authority)}
    return {"bootstrap.servers": bootstrap} | (login if user else {})


@dataclasses.dataclass
class Report:
    sent: int
    failed: int
    longest_wait: float  # seconds from a send to its answer
    longest_wait_began: str  # the time of day, to look it up in the brokers' logs
    lost: int  # acknowledged, and not read back
    doubled: int  # by default librdkafka is not idempotent, so a retry may write a record again
    errors: list[str]

    def __str__(self) -> str:
        return (f"{self.sent:,} sends, {self.failed} failed, {self.lost} lost, {self.doubled} doubled; "
                f"longest wait {self.longest_wait:.2f} s (at {self.longest_wait_began})" + "".join(f"; {one}" for one in self.errors))


class Load:
    """The topic must exist, and may have other records. `wrapper` is a command before the producer's, such as nsenter."""
    report: Report

    def __init__(self, properties: Client, topic: str, wrapper: Sequence[str] = ()) -> None:
        self._order, self._wrapper = json.dumps([properties, topic]), wrapper

    def __enter__(self) -> Self:
        self._process = subprocess.Popen([*self._wrapper, "/usr/bin/python3", "-B", os.path.abspath(__file__)], text=True,
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        print(self._order, file=self._process.stdin, flush=True)
        assert self._process.stdout and self._process.stdout.readline(), "the producer could not begin"
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        if failure:
            self._process.kill()
        output = self._process.communicate()[0]
        if not failure:
            assert self._process.returncode == 0, "the producer has failed"
            self.report = Report(**json.loads(output))
            assert self.report.failed == self.report.lost == 0, str(self.report)


class _Writer:
    def __init__(self, properties: Client, topic: str) -> None:
        import confluent_kafka  # only Debian's Python has it
        self.kafka, self.properties, self.topic = confluent_kafka, properties | {"log_level": "0"}, topic
        self.producer = confluent_kafka.Producer(self.properties)
        self.key = uuid.uuid4().hex.encode()
        self.sent, self.longest = 0, (0.0, 0.0)
        self.acknowledged: set[int] = set()
        self.first_offsets: dict[int, int] = {}
        self.errors: set[str] = set()
        self.partitions = self.count_partitions()

    def count_partitions(self) -> int:
        """A broker may learn of a new topic a moment after another."""
        end = time.monotonic() + PATIENCE
        while not (found := self.producer.list_topics(timeout=PATIENCE).topics.get(self.topic)):
            assert time.monotonic() < end, f"there is no topic {self.topic}"
            time.sleep(0.2)
        return len(found.partitions)

    def send(self) -> None:
        self.producer.produce(self.topic, str(self.sent), self.key, self.sent % self.partitions,
                              on_delivery=functools.partial(self.take_answer, self.sent, time.monotonic()))
        self.sent += 1

    def take_answer(self, number: int, began: float, error: Any, record: Any) -> None:
        waited = time.monotonic() - began
        self.longest = max(self.longest, (waited, time.time() - waited))
        if error:
            self.errors.add(error.str())
        else:
            self.acknowledged.add(number)
            self.first_offsets.setdefault(record.partition(), record.offset())

    def write_until_input_ends(self) -> None:
        for _ in range(self.partitions):
            self.send()
        assert self.producer.flush(PATIENCE) == 0 and not self.errors, f"{self.topic} takes no records: {self.errors or 'no answer'}"
        self.longest = (0.0, 0.0)
        print("writing", flush=True)
        while not select.select([sys.stdin], [], [], 1 / RECORDS_A_SECOND)[0]:
            self.send()
            self.producer.poll(0)
        self.producer.flush(PATIENCE)

    def read_back(self) -> Iterator[int]:
        consumer = self.kafka.Consumer(self.properties | {"group.id": "load", "enable.auto.commit": False, "enable.partition.eof": True})
        consumer.assign([self.kafka.TopicPartition(self.topic, *first) for first in self.first_offsets.items()])
        unread, end = set(self.first_offsets), time.monotonic() + PATIENCE
        while unread:
            assert time.monotonic() < end, f"cannot read the partitions {sorted(unread)} of {self.topic} to their ends"
            for record in consumer.consume(1000, 0.2):
                error = record.error()
                if not error and record.key() == self.key:
                    yield int(record.value() or b"")
                elif error and error.code() == self.kafka.KafkaError._PARTITION_EOF:
                    unread.discard(record.partition())
        consumer.close()

    def report(self) -> Report:
        read = collections.Counter(self.read_back())
        waited, began = self.longest
        return Report(self.sent, self.sent - len(self.acknowledged), waited, time.strftime("%T", time.localtime(began)),
                      len(self.acknowledged - read.keys()), read.total() - len(read), sorted(self.errors))


if __name__ == "__main__":
    writer = _Writer(*json.loads(input()))
    writer.write_until_input_ends()
    print(json.dumps(dataclasses.asdict(writer.report())))
