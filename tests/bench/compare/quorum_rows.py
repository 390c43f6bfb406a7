"""The rows of three brokers that are their own controllers: how soon they take records, and what they need when idle."""
import json
import os
import signal
import subprocess
import time

from compare import machine
from compare.broker import Broker
from compare.cluster import Cluster
from compare.rows import Figure, Row, idle_cpu


class Quorum(Cluster):
    def start(self) -> None:
        self._start_words = ("--brokers", "3")
        self.started_ns = time.monotonic_ns()
        Broker.start(self)

    def active_controller(self) -> int:
        command = [self.loadgen_program.with_name("tributary"), "-X", f"127.0.0.1:{self.port}", "quorum", "describe", "--output", "json"]
        return json.loads(subprocess.run(command, capture_output=True, check=True, timeout=60).stdout)["leader"]


def first_start(cluster: Quorum) -> dict:
    cluster.loadgen("create", topic="first", replicas="1,2,3")
    return cluster.loadgen("first-produce", topic="first", since=cluster.started_ns)


def hang(cluster: Quorum) -> dict:
    """The active controller leads a partition and gets SIGSTOP. The client asks the next replica, so its own timeouts do not count."""
    leader = cluster.active_controller()
    successor, third = sorted({1, 2, 3} - {leader})
    first_port = cluster.port
    cluster.port = first_port + 3 * (leader - 1)
    cluster.loadgen("create", topic="bench", replicas=f"{leader},{successor},{third}")
    cluster.loadgen("first-produce", topic="bench")
    cluster.port = first_port + 3 * (successor - 1)
    os.kill(cluster.pids[leader - 1], signal.SIGSTOP)
    try:
        return cluster.loadgen("first-produce", topic="bench", since=time.monotonic_ns())
    finally:
        os.kill(cluster.pids[leader - 1], signal.SIGCONT)


def restart(cluster: Quorum) -> float:
    cluster.halt("3")
    begin = time.monotonic()
    cluster.resume("3")
    return time.monotonic() - begin


def restart_with_some(cluster: Quorum) -> dict:
    cluster.create("bench", 100 if cluster.quick else 1000)
    return {"seconds": restart(cluster)}


def restart_with_many(cluster: Quorum) -> dict:
    begin = time.monotonic()
    for topic in ("bench", "more"):
        cluster.loadgen("create", topic=topic, partitions=100 if cluster.quick else 5000, replicas="1,2,3")
    cluster.loadgen("first-produce", topic="more")
    return {"creation": time.monotonic() - begin, "seconds": restart(cluster)}


def idle(cluster: Quorum) -> dict:
    cluster.create("bench", 100 if cluster.quick else 1000)
    return idle_cpu(cluster) | {"rss_kb": sum(machine.memory_kb(pid)["rss_kb"] for pid in cluster.pids)}


QUORUM_ROWS = [
    Row("quorum-start", "three empty nodes to the first acknowledged produce", first_start, [Figure("seconds", "s", absolute=1.5)],
        kind=Quorum, pin=False),
    Row("quorum-hang", "SIGSTOP of the active controller until another broker takes its records", hang,
        [Figure("seconds", "s", absolute=3)], kind=Quorum, pin=False),
    Row("quorum-restart", "one of three brokers restarts with 1,000 partitions", restart_with_some, [Figure("seconds", "s", absolute=2)],
        kind=Quorum, pin=False),
    Row("quorum-many", "the same with 10,000 partitions", restart_with_many,
        [Figure("seconds", "s", absolute=5), Figure("creation", "s to create them", absolute=20)], kind=Quorum, pin=False, alone=True),
    Row("quorum-idle", "three idle brokers with 1,000 partitions", idle,
        [Figure("cpu_ms_per_second", "CPU-ms/s", 0.06), Figure("rss_kb", "MB", 0.12, shift=1 / 1024)], kind=Quorum, pin=False),
]
