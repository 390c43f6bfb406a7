"""The rows of three brokers: every partition on all of them, acks=all, min.insync.replicas=2."""
import json
import time

from compare import machine
from compare.cluster import Cluster
from compare.rows import KIB, Figure, Row, amount, detail, idle_cpu


def latency(cluster):
    cluster.create("warm", 4)
    cluster.create("bench", 4)
    options = {"partitions": 4, "rate": 1000, "connections": 1, "acks": -1, "batch_bytes": 1200}
    cluster.loadgen("produce", topic="warm", seconds=(2 if cluster.quick else 40) if cluster.is_kafka else 2, **options)
    sent = cluster.measured("produce", topic="bench", seconds=2 if cluster.quick else 20, spin=1, **options)
    return {name: sent["sent"]["latency_us"][name] for name in ("p50", "p99", "p99.9")} | detail(sent)


def idle(cluster):
    cluster.create("bench", 100 if cluster.quick else 1000)
    return idle_cpu(cluster)


def many(cluster):
    """Two of the brokers follow all of them."""
    for topic in ("bench", "more"):  # Apache Kafka's controllers refuse to make more in one request
        cluster.create(topic, 100 if cluster.quick else 5000)
    follower = cluster.pids[1]
    return idle_cpu(cluster) | machine.memory_kb(follower) | {"threads": machine.threads(follower)}


def catch_up(cluster):
    """What the leader pays for a follower that was away, and for a consumer of the same; how live requests fare beside the former."""
    size = amount(cluster, 4e9, 4e9)
    for topic in ("warm", "bench", "live"):
        cluster.create(topic, 4)

    def while_away(topic):
        cluster.halt("3")
        cluster.loadgen("produce", topic=topic, partitions=4, requests=size // (128 * KIB) + 1, batch_bytes=128 * KIB, records=128, depth=5,
                        acks=1)
        machine.flush_disks()

    def come_back(topic):
        before, begin = machine.cpu_seconds(cluster.pid), time.monotonic()
        cluster.resume("3")
        cluster.await_in_sync(topic)
        return machine.cpu_seconds(cluster.pid) - before, time.monotonic() - begin

    while_away("bench")
    follower, seconds = come_back("bench")
    before = machine.cpu_seconds(cluster.pid)
    cluster.loadgen("consume", topic="bench", bytes=size)
    consumer = machine.cpu_seconds(cluster.pid) - before

    while_away("warm")
    live = cluster.loadgen_started("produce", topic="live", partitions=4, rate=1000, connections=32, acks=-1, batch_bytes=1200, seconds=10)
    come_back("warm")
    sent = json.loads(live.communicate(timeout=600)[0])["sent"]
    return {"follower": follower / (size / 1e9), "consumer": consumer / (size / 1e9), "gb_per_s": size / 1e9 / seconds,
            "live_p99": sent["latency_us"]["p99"], "live_errors": sent["errors"]}


CLUSTER_ROWS = [
    Row("replicated-latency", "three brokers: latency, 1,000 requests/s, acks=all", latency,
        [Figure("p50", "us p50", 0.5), Figure("p99", "us p99", 0.3), Figure("p99.9", "us p99.9")], kind=Cluster),
    Row("replicated-idle", "three idle brokers with 1,000 partitions", idle, [Figure("cpu_ms_per_second", "CPU-ms/s", 0.06)],
        kind=Cluster),
    Row("replicated-many", "three idle brokers with 10,000 partitions, two follow all of them", many,
        [Figure("cpu_ms_per_second", "CPU-ms/s"), Figure("threads", "threads of a follower"),
         Figure("pss_kb", "MB of a follower", shift=1 / 1024)], kind=Cluster),
    Row("replicated-catch-up", "a follower that was away: its leader's CPU", catch_up,
        [Figure("follower", "CPU-s/GB", 1.3, peer="consumer"), Figure("consumer", "CPU-s/GB for a consumer"), Figure("gb_per_s", "GB/s"),
         Figure("live_p99", "us p99 of live requests")], kind=Cluster),
]
