"""The rows in which the broker's CPU is the limit: whether it uses a second core, and what a busy partition does to others."""
import json
import os
import subprocess

from compare import subjects
from compare.broker import Broker
from compare.group_rows import OFFSETS_TOPIC
from compare.hot_rows import LARGE, RUN_UP, timed, window
from compare.rows import KIB, Figure, Row
from compare.tls import TlsBroker
from compare.verdicts import BUSY
from compare.warm_kafka import free_space

JSON = {"batch_bytes": 64 * KIB, "records": 64, "json": 1, "depth": 2}


def throughput(result: dict) -> dict:
    broker, client = (result[name] / result["seconds"] for name in ("cpu_seconds", "client_cpu_seconds"))
    return {"mb_per_s": result["sent"]["bytes"] / 1e6 / result["seconds"], "cores": broker, "client_cores": client,
            BUSY: (broker + client) / len(os.sched_getaffinity(0))}


def create_compressed(broker: Broker, topic: str, partitions: int) -> None:
    broker.create(topic, partitions)
    broker.loadgen("alter-topic", topic=topic, set="compression.type=gzip")


def check_compressed(broker: Broker, topic: str, partitions: int) -> None:
    stored = broker.loadgen("consume", topic=topic, partitions=partitions, max_wait_ms=0)["fetched"]
    if stored["bytes"] / stored["records"] > 0.8 * JSON["batch_bytes"] / JSON["records"]:
        raise RuntimeError(f"{broker.kind}: {topic} does not compress its batches")


def recompress(broker: Broker) -> dict:
    create_compressed(broker, "gzip", 8)
    result = timed(broker, "produce", topic="gzip", partitions=8, connections=8, **JSON)
    check_compressed(broker, "gzip", 8)
    return throughput(result)


def tls(broker: TlsBroker) -> dict:
    load = LARGE | broker.tls | {"topic": "tls", "partitions": 8, "connections": 8, "depth": 2}
    broker.create("tls", 8)
    broker.loadgen("produce", seconds=RUN_UP, **load)
    result = broker.measured("produce", seconds=window(broker, 1.5), **load)
    free_space(broker, "tls")
    return throughput(result)


def beside_hot_partition(broker: Broker) -> dict:
    """The light producer writes to 16 partitions, so that some of them share the shard of the hot one."""
    light, seconds = {"topic": "light", "partitions": 16, "connections": 4, "rate": 1000}, window(broker)
    broker.create("light", 16)
    create_compressed(broker, "hot", 1)
    alone = timed(broker, "produce", **light)
    with broker.loadgen_started("produce", topic="hot", connections=2, seconds=seconds + 2 * RUN_UP, **JSON) as hot:
        broker.loadgen("produce", seconds=RUN_UP, **light)
        beside = broker.loadgen("produce", seconds=seconds, **light)
        output = hot.communicate()[0]
    if hot.returncode:
        raise subprocess.CalledProcessError(hot.returncode, hot.args)
    check_compressed(broker, "hot", 1)
    written = json.loads(output)
    return {"p99": beside["sent"]["latency_us"]["p99"], "alone_p99": alone["sent"]["latency_us"]["p99"],
            "mb_per_s": written["sent"]["bytes"] / 1e6 / written["seconds"]}


THROUGHPUT = [Figure("mb_per_s", "MB/s", shards=1.6, at_least=True), Figure("cores", "cores of the broker"),
              Figure("client_cores", "cores of the load generator")]
ONE_AND_TWO = ("tributary-1", "tributary-2")
CORE_ROWS = [
    Row("recompress", "the broker compresses with gzip, 8 connections", recompress, THROUGHPUT, pin=False, subjects=ONE_AND_TWO,
        group="cores", short=True),
    Row("beside-hot", "a light producer beside a partition that compresses at full speed", beside_hot_partition,
        [Figure("p99", "us p99"), Figure("alone_p99", "us p99 without it"), Figure("mb_per_s", "MB/s of the hot partition")], OFFSETS_TOPIC,
        pin=False, subjects=("tributary-1", "tributary-3", subjects.KAFKA), group="cores", short=True),
    Row("tls-throughput", "128 KiB batches over TLS, 8 connections", tls, THROUGHPUT, kind=TlsBroker, pin=False, subjects=ONE_AND_TWO,
        group="cores", short=True),
]
