"""The work that a broker does most, with one, three and eight shards, beside Apache Kafka and the floors. Each turn takes seconds."""
import pathlib
import re
from collections.abc import Callable
from typing import Any

from compare import machine, subjects
from compare.broker import Broker
from compare.group_rows import OFFSETS_TOPIC
from compare.quorum_rows import Quorum
from compare.rows import GB, KIB, MILLION, THREE_AND_KAFKA, Figure, Row, amount, per_gb, per_million
from compare.warm_kafka import free_space

SUBJECTS = ("tributary-1", "tributary-3", "tributary-8", subjects.KAFKA, *subjects.FLOORS)
SMALL = {"partitions": 4, "batch_bytes": 1200, "depth": 5}
LARGE = {"partitions": 4, "batch_bytes": 128 * KIB, "records": 128, "depth": 5}
MOST_PASSES = 8
RUN_UP = 0.3  # seconds of the same work before the measurement


def window(broker: Broker, seconds: float = 2) -> float:
    return seconds / 10 if broker.quick else seconds


def timed(broker: Broker, mode: str, **load: Any) -> dict:
    broker.loadgen(mode, seconds=RUN_UP, **load)
    return broker.measured(mode, seconds=window(broker), **load)


def switches(result: dict, direction: str = "sent") -> dict:
    return {"switches": result["switches"] / result[direction]["requests"]}


def per_request(result: dict) -> dict:
    latency = result["sent"]["latency_us"]
    return per_million(result) | switches(result) | {"p50": latency["p50"], "p99": latency["p99"],
                                                     "per_second": result["sent"]["requests"] / result["seconds"]}


def requests(mode: str, topic: str, **load: Any) -> Callable:
    def measure(broker: Broker) -> dict:
        broker.create(topic, load["partitions"])
        result = timed(broker, mode, topic=topic, **load)
        return per_request(result) | {"fetches": result["fetched"]["requests"] / result["sent"]["requests"]}
    return measure


def commits(broker: Broker) -> dict:
    """Each connection has a group of its own, and the groups fall on all partitions of __consumer_offsets."""
    broker.create("bench", 1)
    broker.loadgen("coordinator", groups=64)
    return per_request(timed(broker, "commit", topic="bench", connections=64))


def large_batches(count: int, acks: int) -> Callable:
    """So few that the kernel does not begin to write them to the disk."""
    def measure(broker: Broker) -> dict:
        load = LARGE | {"topic": "large", "acks": acks}
        broker.create("large", 4)
        broker.loadgen("produce", requests=100, **load)
        result = broker.measured("produce", requests=amount(broker, count, count), **load)
        free_space(broker, "large")
        return per_gb(result, "sent") | switches(result)
    return measure


def catch_up(broker: Broker) -> dict:
    """A consumer of 16 partitions with the limits that clients have by default."""
    load = {"topic": "old", "partitions": 16}
    if not any(broker.directory.glob("*/old-0")):
        broker.loadgen("produce", create=1, requests=amount(broker, 3200, 3200), **LARGE | load)
    broker.loadgen("consume", **load)
    result = broker.measured("consume", bytes=amount(broker, 5e9, 5e9), **load)
    return per_gb(result, "fetched") | switches(result, "fetched") | {"s_per_gb": result["seconds"] / (result["fetched"]["bytes"] / 1e9)}


def read_from_disk(broker: Broker) -> int:
    return int(re.findall(r"^read_bytes: (\d+)", pathlib.Path(f"/proc/{broker.pids[0]}/io").read_text(), re.MULTILINE)[0])


def one_pass(broker: Broker, load: dict) -> dict:
    before = read_from_disk(broker)
    result = broker.measured("consume", **load)
    gigabytes = result["fetched"]["bytes"] / 1e9
    return per_gb(result, "fetched") | {"with_consumer": (result["cpu_seconds"] + result["client_cpu_seconds"]) / gigabytes,
                                        "s_per_gb": result["seconds"] / gigabytes,
                                        "from_disk": (read_from_disk(broker) - before) / 1e9 / gigabytes}


def catch_up_once(is_cached: bool, **options: Any) -> Callable:
    """One pass over 4 GB. Some machines reclaim idle pages within seconds, so a cached pass is repeated if it had to read the disk."""
    def measure(broker: Broker) -> dict:
        load = {"topic": "older", "partitions": 16} | options
        if not any(broker.directory.glob("*/older-0")):
            broker.loadgen("produce", create=1, requests=amount(broker, 32_000, 32_000), **LARGE | load)
        if not is_cached:
            machine.flush_disks()
            machine.forget_pages(broker.directory, "older")
            machine.touch_memory(5 << 30)  # a broker that runs for the first time would otherwise pay the host for these pages
            return one_pass(broker, load)
        for _ in range(MOST_PASSES):
            if (figures := one_pass(broker, load))["from_disk"] < 0.001:
                return figures
        raise RuntimeError(f"{broker.kind}: this machine does not keep 4 GB in its page cache")
    return measure


def hot(name: str, title: str, measure: Callable, cost: str, *more: Figure, kind: type = Broker) -> Row:
    figures = [Figure(cost, "CPU-s/M" if cost == MILLION else "CPU-s/GB", 1.0, shards=1.2, floor=1.2), *more,
               Figure("switches", "context switches a request")]
    return Row(name, title, measure, figures, OFFSETS_TOPIC, kind, pin=False, subjects=SUBJECTS, group="hot", short=True)


PER_SECOND = Figure("per_second", "requests/s")
# The rows at full speed come first, because they warm a JVM up soonest.
HOT_ROWS = [
    hot("produce-small", "1.2 KB requests at full speed", requests("produce", "small", **SMALL), MILLION, PER_SECOND),
    hot("latency", "5,000 produces a second, one at a time",
        requests("produce", "paced", partitions=4, rate=5000, connections=5, spin=1), MILLION,
        Figure("p50", "us p50", shards=1.15), Figure("p99", "us p99")),
    hot("live", "4,000 small produces a second to 16 partitions, three live consumers",
        requests("tail", "live", partitions=16, rate=4000, connections=4, batch_bytes=512, consumers=3, from_end=1), MILLION,
        Figure("p50", "us p50"), Figure("fetches", "fetches a produce")),
    hot("offset-commit-64", "commits of offsets, 64 connections", commits, MILLION, PER_SECOND),
    hot("produce-large", "128 KiB batches at full speed", large_batches(10_000, acks=1), GB),
    hot("catch-up-all", "a consumer catches up on 16 partitions", catch_up, GB, Figure("s_per_gb", "s/GB")),
    hot("replicated-small", "three brokers, acks=all, 1.2 KB requests", requests("produce", "small", acks=-1, **SMALL), MILLION,
        PER_SECOND, kind=Quorum),
    hot("replicated-large", "three brokers, acks=all, 128 KiB batches", large_batches(4000, acks=-1), GB, kind=Quorum),
    *(Row(name, f"a consumer reads 4 GB of 16 partitions from {place}", catch_up_once(is_cached),
          [Figure(GB, "CPU-s/GB", 1.0 if is_cached else None), Figure("with_consumer", "CPU-s/GB with the consumer", 1.0),
           Figure("s_per_gb", "s/GB", 1.0), Figure("from_disk", "share read from the disk")],
          pin=False, subjects=THREE_AND_KAFKA, group="reads", short=True)
      for name, place, is_cached in [("read-cached", "the page cache", True), ("read-cold", "the disk", False)]),
]
