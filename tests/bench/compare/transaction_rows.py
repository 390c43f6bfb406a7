"""The rows of transactions, and of a large group of the consumer protocol."""
import contextlib
import dataclasses
import io
import os
import pathlib
import socket
import statistics
import struct
import subprocess
import threading
import time
from collections.abc import Callable, Sequence

from harness import waiting

from compare.broker import Broker
from compare.quorum_rows import Quorum
from compare.rows import MILLION, Figure, Row, amount

BENCH = pathlib.Path(__file__).resolve().parents[1]
FIND_COORDINATOR, INIT_PRODUCER_ID, CONSUMER_GROUP_HEARTBEAT = 10, 22, 68
GROUP, TRANSACTION = 0, 1
HEARTBEAT_SECONDS = 5  # the default of both brokers
PRODUCERS, EQUAL_RATE = 4, 20  # transactions a second; three JVMs on two cores have to sustain it
Figures = dict[str, float]


def until(what: str, holds: Callable[[], object]) -> None:
    waiting.until(what, holds, 180, pause=0.005, not_yet=(OSError, struct.error))


def ask_all(broker: Broker, key: int, version: int, bodies: Sequence[bytes]) -> list[bytes]:
    """Over many connections, with one request on each at a time. Returns what follows each correlation id."""
    answers: list[bytes] = []
    with contextlib.ExitStack() as stack:
        peers = [stack.enter_context(socket.create_connection(("127.0.0.1", broker.port), 60)) for _ in bodies[:40]]
        readers = [stack.enter_context(peer.makefile("rb")) for peer in peers]
        while some := bodies[len(answers):len(answers) + len(peers)]:
            for peer, body in zip(peers, some, strict=False):
                peer.sendall(struct.pack(">ihhih", len(body) + 11, key, version, 0, 1) + b"b" + body)
            answers += [reader.read(struct.unpack(">i", reader.read(4))[0])[4:] for reader in readers[:len(some)]]
    return answers


def text(value: str) -> bytes:
    return struct.pack(">h", len(value)) + value.encode()


def coordinator_of(broker: Broker, name: str, kind: int) -> int:
    answer = ask_all(broker, FIND_COORDINATOR, 1, [text(name) + bytes([kind])])[0]
    return struct.unpack_from(">i", answer, 8 + max(struct.unpack_from(">h", answer, 6)[0], 0))[0]


def tool(broker: Broker, *words: str) -> None:
    program = broker.loadgen_program.with_name("tributary")
    subprocess.run([program, "-X", f"127.0.0.1:{broker.port}", *words], check=True, stdout=subprocess.DEVNULL)


def transactions(cluster: Quorum) -> Figures:
    tool(cluster, "topic", "create", "bench", "-p", "3", "-r", "3")
    jars = subprocess.run([BENCH.parent / "interop/apache-kafka", "jars"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    brokers, output = (cluster.directory / "bootstrap").read_text().strip(), cluster.directory / "commits"

    def commits() -> list[tuple[str, int, int]]:
        lines = [line.split() for line in output.read_text().split("\n")[:-1] if line.startswith("bench-")]
        return [(name, int(began), int(ended)) for name, began, ended in lines]

    def run(interval_ms: int, seconds: float) -> tuple[float, list[float]]:
        """Returns the CPU-ms of a transaction, and the ms that each has taken."""
        print(interval_ms, file=load.stdin, flush=True)
        with cluster.meter() as used:
            first = time.monotonic_ns()
            time.sleep(seconds)
            last = time.monotonic_ns()
        took = [(ended - began) / 1e6 for _, began, ended in commits() if first < ended <= last]
        return used["cpu_seconds"] * 1000 / len(took), took
    command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{jars}/*", BENCH / "TransactionLoad.java", brokers,
               str(PRODUCERS)]
    with output.open("w") as file, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=file, text=True) as load:
        try:
            until("a transaction is committed", commits)
            time.sleep(amount(cluster, 5, 120))
            seconds = amount(cluster, 10, 20)
            paced_ms, paced = run(1000 * PRODUCERS // EQUAL_RATE, seconds)
            cpu_ms, took = run(0, seconds)
            last = time.monotonic_ns()
            victim = str(coordinator_of(cluster, "bench-0", TRANSACTION))
            cluster.crash(victim)
            killed = time.monotonic_ns()
            time.sleep(2)  # to read the output would slow the failover down
            until("commits go on", lambda: any(name == "bench-0" and began > killed for name, began, _ in commits()))
        finally:
            load.kill()
    stall = max(ended - began for name, began, ended in commits() if name == "bench-0" and ended > last)
    return {"cpu_ms": cpu_ms, "p50": statistics.median(took), "p99": sorted(took)[len(took) * 99 // 100], "stall": stall / 1e9,
            "paced_cpu_ms": paced_ms, "sustained": len(paced) / seconds}


def initialized(broker: Broker, numbers: range) -> bool:
    answers = ask_all(broker, INIT_PRODUCER_ID, 1, [text(f"id-{n}") + struct.pack(">i", 60_000) for n in numbers])
    return all(answer[4:6] == b"\0\0" for answer in answers)


def restart_with_ids(broker: Broker) -> Figures:
    until("there is a coordinator", lambda: coordinator_of(broker, "id", TRANSACTION) > 0)
    for first in range(0, amount(broker, 100_000, 100_000), 2000):
        until("the ids have producers", lambda first=first: initialized(broker, range(first, first + 2000)))
    broker.kill("TERM")
    began, starter = time.monotonic(), threading.Thread(target=broker.resume)
    starter.start()
    until("InitProducerId is answered", lambda: initialized(broker, range(1)))
    seconds = time.monotonic() - began
    starter.join()
    return {"seconds": seconds}


class LargeBroker(Broker):
    def start(self) -> None:
        self.environment = dict(os.environ, KAFKA_HEAP="2g")
        super().start()

    def stop(self) -> None:
        self.kill("KILL")


@dataclasses.dataclass
class Member:
    """It takes and gives up partitions at once."""
    name: str
    epoch: int = 0
    assignment: bytes = b"\1"  # as both messages encode it
    interval_ms: int = 0
    has_news: bool = True

    def heartbeat(self) -> bytes:
        subscription = struct.pack(">i", 300_000) + b"\2\6bench" if self.epoch == 0 else struct.pack(">ib", -1, 0)
        return (b"\0\6large" + bytes([len(self.name) + 1]) + self.name.encode() + struct.pack(">i", self.epoch) + b"\0\0" + subscription +
                b"\0\0" + (self.assignment if self.has_news else b"\0") + b"\0")

    def take(self, answer: bytes) -> None:
        fields = io.BytesIO(answer)
        if error := struct.unpack(">xih", fields.read(7))[1]:
            if error not in (14, 15, 16):  # the coordinator is not ready
                raise RuntimeError(f"a heartbeat has failed with error {error}: {answer!r}")
            return
        for _text in range(2):
            fields.read(max(fields.read(1)[0] - 1, 0))
        self.epoch, self.interval_ms, presence = struct.unpack(">iib", fields.read(9))
        self.has_news = presence > 0
        if self.has_news:
            self.assignment = fields.read()[:-2]

    def is_assigned(self) -> bool:
        return self.assignment != b"\1"


def beat(broker: Broker, members: Sequence[Member]) -> None:
    for member, answer in zip(members, ask_all(broker, CONSUMER_GROUP_HEARTBEAT, 1, [one.heartbeat() for one in members]), strict=True):
        member.take(answer)


def time_to_join(broker: Broker, members: Sequence[Member]) -> float:
    """Members keep to their interval, and confirm a change at once. The new one asks again when it is told to."""
    new, began, due, slots = Member("new"), time.monotonic(), 0.0, 50
    for slot in range(20 * slots):
        time.sleep(max(began + slot * HEARTBEAT_SECONDS / slots - time.monotonic(), 0))
        if time.monotonic() >= due:
            beat(broker, [new])
            due = time.monotonic() + new.interval_ms / 1000
        if new.is_assigned():
            return time.monotonic() - began
        beat(broker, members[slot % slots::slots])
        beat(broker, [one for one in members[slot % slots::slots] if one.has_news])
    raise RuntimeError("the new member gets no partition")


def large_group(broker: Broker) -> Figures:
    members = [Member(f"member-{n}") for n in range(amount(broker, 10_000, 10_000))]
    broker.loadgen("create", topic="bench", partitions=len(members) - 1)  # one request may not create 10,000
    tool(broker, "topic", "add-partitions", "bench", "-n", "2")
    until("there is a coordinator", lambda: coordinator_of(broker, "large", GROUP) > 0)

    def is_stable() -> bool:
        beat(broker, members)
        return all(one.is_assigned() and not one.has_news and one.epoch == members[0].epoch for one in members)
    until("the group is stable", is_stable)
    beat(broker, members * (20 if broker.is_kafka else 1))
    before = broker.cpu_seconds()
    beat(broker, members * 20)
    return {MILLION: (broker.cpu_seconds() - before) * 1e6 / (20 * len(members)), "seconds": time_to_join(broker, members)}


TRANSACTION_ROWS = [
    Row("transactions", "three brokers: transactions of ten records and an offset", transactions,
        [Figure("cpu_ms", "CPU-ms", 0.25), Figure("p50", "ms p50", 0.5), Figure("p99", "ms p99", 0.3),
         Figure("paced_cpu_ms", f"CPU-ms at {EQUAL_RATE}/s", 0.2), Figure("sustained", f"a second of these {EQUAL_RATE}"),
         Figure("stall", "s when the coordinator is killed", absolute=1)], kind=Quorum, pin=False),
    Row("start-ids", "start to first InitProducerId, 100,000 transactional ids", restart_with_ids, [Figure("seconds", "s", absolute=0.5)],
        pin=False),
    Row("large-group", "10,000 members in one consumer group", large_group,
        [Figure(MILLION, "CPU-s/M heartbeats", 0.2), Figure("seconds", "s to assign one more", absolute=HEARTBEAT_SECONDS + 1)],
        kind=LargeBroker, pin=False),
]
