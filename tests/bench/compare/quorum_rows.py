"""The rows of three brokers that are their own controllers: how soon they take records, and what they need when idle."""
import os
import time

from compare import machine
from compare.broker import Broker
from compare.cluster import IDS, Cluster
from compare.rows import Figure, Row, idle_cpu


class Quorum(Cluster):
    def start(self) -> None:
        self._start_words = ("--brokers", "3")
        self.crashed: set[str] = set()
        self.started_ns = time.monotonic_ns()
        Broker.start(self)

    def stop(self) -> None:
        """With SIGKILL: when all three stop at once, Apache Kafka waits half a minute for a controller."""
        for broker in set(IDS) - self.crashed:
            self.crash(broker)

    def crash(self, broker: str) -> None:
        pid = int((self.directory / f"{broker}.pid").read_text())
        self._adapter("kill", broker)
        machine.await_end(pid)
        self.crashed.add(broker)


class LargeQuorum(Quorum):
    def start(self) -> None:
        self.environment = dict(os.environ, KAFKA_HEAP="2g", KAFKA_PATIENCE="280")
        super().start()


def restart(cluster: Quorum) -> float:
    cluster.halt("3")
    begin = time.monotonic()
    cluster.resume("3")
    return time.monotonic() - begin


def start_idle_restart(cluster: Quorum) -> dict:
    cluster.loadgen("create", topic="first", replicas="1,2,3")
    start = cluster.loadgen("first-produce", topic="first", since=cluster.started_ns)["seconds"]
    cluster.create("bench", 100 if cluster.quick else 1000)
    idle = idle_cpu(cluster) | {"rss_kb": sum(machine.memory_kb(pid)["rss_kb"] for pid in cluster.pids)}
    return idle | {"start": start, "restart": restart(cluster)}


def restart_with_many(cluster: Quorum) -> dict:
    begin = time.monotonic()
    for topic in ("bench", "more"):
        cluster.loadgen("create", topic=topic, partitions=100 if cluster.quick else 5000, replicas="1,2,3")
    cluster.loadgen("first-produce", topic="more")
    return {"creation": time.monotonic() - begin, "restart": restart(cluster)}


QUORUM_ROWS = [
    Row("quorum", "three empty nodes start, idle with 1,000 partitions, and one restarts", start_idle_restart,
        [Figure("start", "s to the first produce", absolute=1.5), Figure("cpu_ms_per_second", "CPU-ms/s", 0.06),
         Figure("rss_kb", "MB", 0.12, shift=1 / 1024), Figure("restart", "s to restart", absolute=2)], kind=Quorum, pin=False),
    Row("quorum-many", "three nodes create 10,000 partitions, and one restarts", restart_with_many,
        [Figure("creation", "s to create them", absolute=20), Figure("restart", "s to restart", absolute=5)], kind=LargeQuorum, pin=False),
]
