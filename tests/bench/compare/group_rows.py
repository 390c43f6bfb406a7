"""The rows of consumer groups and of compaction; the same rules as in rows.py."""
import time
from collections.abc import Callable

from compare import machine
from compare.rows import KIB, MILLION, Figure, Row, amount, per_million, warm_up

GROUPS, OFFSETS_EACH, MEMBERS = 10_000, 100, 100
OFFSETS_TOPIC = {"offsets.topic.num.partitions": "8", "group.initial.rebalance.delay.ms": "0"}
CLEANED = OFFSETS_TOPIC | {
    "log.cleanup.policy": "compact", "log.segment.bytes": str(16 << 20), "log.cleaner.min.cleanable.ratio": "0.01",
    "log.cleaner.min.compaction.lag.ms": str(10**12), "log.cleaner.backoff.ms": "100"}
THROTTLED = CLEANED | {"log.cleaner.io.max.bytes.per.second": str(100 << 20)}


def prepare(broker, partitions=1):
    broker.loadgen("create", topic="bench", partitions=partitions)
    broker.loadgen("coordinator", topic="bench")


def requests_of(mode: str, ours: int, kafka: int) -> Callable:
    def measure(broker):
        prepare(broker)
        options = {"topic": "bench", "connections": 4, "depth": 5}
        warm_up(broker, mode, 200_000, **options)
        return per_million(broker.measured(mode, requests=amount(broker, ours, kafka), **options))
    return measure


def heartbeats(broker):
    """Members join before the clock starts to run; what they weigh is what memory has grown by."""
    prepare(broker)
    groups = GROUPS // 20 if broker.quick else GROUPS
    broker.loadgen("commit", topic="bench", connections=4, requests=2000)
    before = machine.memory_kb(broker.pid)
    broker.loadgen("heartbeat", groups=groups, connections=4, requests=groups)
    after = machine.memory_kb(broker.pid)
    options = {"groups": 100, "connections": 4, "depth": 5}
    warm_up(broker, "heartbeat", 200_000, **options)
    joining = broker.measured("heartbeat", groups=groups, connections=4, depth=5, requests=4)
    whole = broker.measured("heartbeat", groups=groups, connections=4, depth=5, requests=amount(broker, 600_000, 200_000))
    whole["cpu_seconds"] -= joining["cpu_seconds"]
    return per_million(whole) | {"kb_per_group": (after["rss_kb"] - before["rss_kb"]) / groups}


def rebalance(broker):
    prepare(broker)
    options = {"connections": MEMBERS}
    broker.loadgen("rebalance", requests=amount(broker, 20, 200), **options)
    result = broker.measured("rebalance", requests=amount(broker, 1000, 300), **options)
    return {"cpu_ms": result["cpu_seconds"] * 1000 / result["rounds"], "ms": result["seconds"] * 1000 / result["rounds"]}


def restart_with_offsets(broker):
    groups = GROUPS // 50 if broker.quick else GROUPS
    prepare(broker, OFFSETS_EACH)
    filled = broker.loadgen("fill-offsets", topic="bench", partitions=OFFSETS_EACH, groups=groups, connections=4, requests=groups)
    if filled["sent"]["errors"]:
        raise RuntimeError(f"{broker.kind}: commits were refused")
    broker.kill("TERM")
    begin = time.monotonic_ns()
    asked = {"topic": "bench", "partitions": OFFSETS_EACH, "groups": groups, "since": begin}
    return {"seconds": broker.after_resume("first-offset-fetch", **asked)}


def fill_compacted(broker):
    batch = 128 * KIB
    size = amount(broker, 3e9, 3e9)
    broker.loadgen("produce", topic="bench", create=1, requests=int(size // batch) + 1, batch_bytes=batch, records=128, keys=8192,
                   depth=5)
    machine.flush_disks()
    return size / 1e9


def clean(broker):
    gigabytes = fill_compacted(broker)
    before, begin = machine.cpu_seconds(broker.pid), time.monotonic()
    broker.loadgen("alter-topic", topic="bench", set="min.compaction.lag.ms=0")
    broker.await_cleaned("bench")
    used = machine.cpu_seconds(broker.pid) - before
    return {"cpu_s_per_gb": used / gigabytes, "seconds": time.monotonic() - begin}


def latency_beside(broker):
    seconds = 2 if broker.quick else 15
    fill_compacted(broker)
    options = {"topic": "beside", "rate": 5000, "connections": 5, "partitions": 4, "seconds": seconds, "spin": 1,
               "keys": 64}
    warm_up(broker, "produce", 150_000, partitions=4, rate=5000, connections=5, keys=64)
    alone = broker.loadgen("produce", create=1, **options)
    broker.loadgen("alter-topic", topic="bench", set="min.compaction.lag.ms=0")
    beside = broker.loadgen("produce", **options)
    return {name + "p99": result["sent"]["latency_us"]["p99"] for name, result in (("", beside), ("alone_", alone))}


GROUP_ROWS = [
    Row("offset-commit", "OffsetCommit, one partition, depth 5", requests_of("commit", 500_000, 200_000),
        [Figure(MILLION, "CPU-s/M", 0.25)], OFFSETS_TOPIC),
    Row("offset-fetch", "OffsetFetch, one partition, depth 5", requests_of("offset-fetch", 700_000, 300_000),
        [Figure(MILLION, "CPU-s/M", 0.25)], OFFSETS_TOPIC),
    Row("heartbeats", "heartbeats of 10,000 groups", heartbeats,
        [Figure(MILLION, "CPU-s/M", 0.25), Figure("kb_per_group", "KB a group", 0.25)], OFFSETS_TOPIC),
    Row("rebalance", "rebalance of 100 members", rebalance, [Figure("cpu_ms", "CPU-ms", 0.3), Figure("ms", "ms", 0.3)],
        OFFSETS_TOPIC),
    Row("start-offsets", "start to first OffsetFetch, 1,000,000 offsets", restart_with_offsets, [Figure("seconds", "s", 0.1)],
        OFFSETS_TOPIC),
    Row("cleaner", "cleaning a compacted topic", clean, [Figure("cpu_s_per_gb", "CPU-s/GB cleaned", 0.4)], CLEANED),
    Row("latency-cleaner", "latency beside the cleaner", latency_beside, [Figure("p99", "us p99", 1.5, peer="alone_p99")],
        THROTTLED),
]
