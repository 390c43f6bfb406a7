"""One Apache Kafka for all pairs of short rows. It warms up once for each row, and is stopped with SIGSTOP while others are measured."""
import argparse
import contextlib
import os
import signal
import struct
import time
from collections.abc import Iterator

from compare import results, subjects
from compare.broker import Broker
from compare.rows import Row

PORTS = 20  # above those of the other subjects
HOUR = 3_600_000
PATIENT = dict.fromkeys(["broker.session.timeout.ms", "controller.quorum.fetch.timeout.ms", "replica.lag.time.max.ms",
                         "replica.socket.timeout.ms", "request.timeout.ms", "connections.max.idle.ms"], HOUR)
DELETES_SOON = {"log.segment.delete.delay.ms": 200, "log.initial.task.delay.ms": 200}
SETTLED_ROUNDS = 3  # in a row; the compilers work in bursts
DELETE_TOPICS = 20


@contextlib.contextmanager
def compiling(broker: Broker) -> Iterator[dict]:
    """Afterwards the dictionary has the share of the CPU time that the JVM's compilers took. If a part is metered, only that counts:
    the creation and deletion of topics keep the compilers busy for many minutes."""
    found: dict = {}
    broker.metered.clear()
    cpu, compilers = broker.cpu_seconds(), broker.compiler_seconds()
    yield found
    compilers = broker.compiler_seconds() - compilers
    parts = broker.metered or [(broker.cpu_seconds() - cpu - compilers, compilers)]
    found["compiling"] = sum(part[1] for part in parts) / sum(map(sum, parts))


class WarmKafka:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.broker: Broker | None = None
        self.row: Row | None = None  # for which it is warm

    @contextlib.contextmanager
    def running(self, row: Row) -> Iterator[Broker]:
        if self.row and (self.row.kind, self.row.properties) != (row.kind, row.properties):
            self.close()
        try:
            broker = self.broker or self._start(row)
            self._signal(broker, signal.SIGCONT)
            if self.row is not row:
                self._warm_up(broker, row)
            yield broker
            self._signal(broker, signal.SIGSTOP)
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        broker, self.broker, self.row = self.broker, None, None
        if broker:
            broker.discard()

    def _start(self, row: Row) -> Broker:
        self.broker = broker = row.kind(subjects.KAFKA, self.options, self.options.port + PORTS, row.properties | PATIENT | DELETES_SOON)
        broker.pin = False
        broker.variables["KAFKA_HEAP"] = os.environ.get("KAFKA_HEAP", "1g")
        broker.start()
        return broker

    def _warm_up(self, broker: Broker, row: Row) -> None:
        """Does the row's work until the compilers have little left to do, or the time is up."""
        begin = time.monotonic()
        most = 0 if broker.quick else self.options.warm_up * (2 if len(broker.ids) > 1 else 1) / (2 if self.row else 1)
        settled = 0
        while True:
            with compiling(broker) as jvm:
                (row.warm or row.measure)(broker)
            share = jvm["compiling"]
            settled = settled + 1 if results.has_settled(jvm) else 0
            if settled == SETTLED_ROUNDS or time.monotonic() - begin > most:
                break
        print(f"{row.name}: Apache Kafka warmed up for {time.monotonic() - begin:.0f} s; compiling last took {share:.0%} of its CPU",
              flush=True)
        self.row = row

    @staticmethod
    def _signal(broker: Broker, number: int) -> None:
        for pid in broker.pids:
            os.kill(pid, number)


def free_space(broker: Broker, topic: str) -> None:
    """Apache Kafka deletes the topic, or it would fill the page cache from pair to pair. The other subjects begin anew anyway."""
    if not broker.is_kafka:
        return
    answer = broker.call(DELETE_TOPICS, 1, struct.pack(f">ih{len(topic)}si", 1, len(topic), topic.encode(), 60_000))
    end = time.monotonic() + 60
    while any(broker.directory.glob(f"*/{topic}-[0-9]*")):
        if answer[-2:] != b"\0\0" or time.monotonic() > end:
            raise RuntimeError(f"{broker.kind}: {topic} was not deleted: {answer!r}")
        time.sleep(0.02)
