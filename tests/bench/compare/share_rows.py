"""The rows of share groups. Their CPU time is that of the brokers for all of a record's way: produce, delivery and acknowledgement."""
import base64
import contextlib
import functools
import itertools
import json
import pathlib
import socket
import statistics
import struct
import subprocess
import time
from collections.abc import Callable, Iterator

from harness import BIN
from harness.nodes import memory_mb

from compare.broker import Broker
from compare.quorum_rows import Quorum
from compare.rows import Figure, Row, amount, idle_cpu
from compare.transaction_rows import BENCH, GROUP, Figures, ask_all, coordinator_of, tool, until

FIND_COORDINATOR, SHARE_GROUP_HEARTBEAT, SHARE_FETCH = 10, 76, 78
Deliveries = Callable[[], list[tuple[int, ...]]]


def described(broker: Broker) -> dict:
    command = [BIN / "tributary", "-X", f"127.0.0.1:{broker.port}", "topic", "describe", "bench", "--output", "json"]
    return json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)[0]


def compact(text: str) -> bytes:
    return bytes([len(text) + 1]) + text.encode()


@contextlib.contextmanager
def share_load(cluster: Quorum, records: int, rate: int) -> Iterator[Deliveries]:
    tool(cluster, "topic", "create", "bench", "-p", "3", "-r", "3")
    jars = subprocess.run([BENCH.parent / "interop/apache-kafka", "jars"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    output: pathlib.Path = cluster.directory / "deliveries"
    command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{jars}/*", BENCH / "ShareLoad.java",
               (cluster.directory / "bootstrap").read_text().strip(), str(records), str(rate)]

    def deliveries() -> list[tuple[int, ...]]:
        return [tuple(map(int, line.split()[1:])) for line in output.read_text().split("\n")[:-1] if line.startswith("batch ")]
    with output.open("w") as file, subprocess.Popen(command, stdout=file, stderr=subprocess.DEVNULL) as load:
        try:
            until("all partitions deliver", lambda: len({one[0] for one in deliveries()}) == 3)
            yield deliveries
        finally:
            load.kill()


def steady(cluster: Quorum, records: int, rate: int) -> Figures:
    with share_load(cluster, records, rate) as deliveries:
        time.sleep(amount(cluster, 8, 90))
        with cluster.meter() as used:
            first = time.monotonic_ns()
            time.sleep(amount(cluster, 10, 15))
            last = time.monotonic_ns()
        took = sorted((ended - sent) / 1e6 for _, sent, ended in deliveries() if first < ended <= last)
    return {"cpu_us": used["cpu_seconds"] * 1e6 / (len(took) * records), "p50": statistics.median(took), "p99": took[len(took) * 99 // 100]}


def share_coordinator(cluster: Quorum, partition: int) -> int:
    key = compact(f"bench:{described(cluster)['topic_id']}:{partition}")
    return struct.unpack_from(">i", ask_all(cluster, FIND_COORDINATOR, 6, [b"\0\2\2" + key + b"\0"])[0], 6 + len(key))[0]


def longest_pause(cluster: Quorum) -> Figures:
    """Kills the coordinator of the first partition. That broker leads a partition, too."""
    with share_load(cluster, 1, 60) as deliveries:
        time.sleep(amount(cluster, 8, 20))
        victim, before = str(share_coordinator(cluster, 0)), time.monotonic_ns()
        cluster.crash(victim)
        killed = time.monotonic_ns()
        time.sleep(4)
        until("all partitions deliver again", lambda: len({one[0] for one in deliveries() if one[1] > killed + 3e9}) == 3)
        times = [sorted(ended for index, _, ended in deliveries() if index == partition) for partition in range(3)]
    return {"stall": max(b - a for some in times for a, b in itertools.pairwise(some) if b > before) / 1e9}


def idle_partitions(broker: Broker) -> Figures:
    """100 groups have a session each on 100 partitions."""
    groups, partitions = [f"group-{n}" for n in range(100)], 100
    tool(broker, "topic", "create", "bench", "-p", str(partitions))
    tool(broker, "cluster", "health", "--wait", "60s")
    topic = base64.urlsafe_b64decode(described(broker)["topic_id"] + "==")
    until("there is a coordinator", lambda: coordinator_of(broker, groups[0], GROUP) > 0)

    def open_sessions(names: list[str], stack: contextlib.ExitStack) -> None:
        joins = [b"\0" + compact(name) + compact("m") + struct.pack(">i", 0) + b"\0\2" + compact("bench") + b"\0" for name in names]
        until("the members have partitions", lambda: all(topic in one for one in ask_all(broker, SHARE_GROUP_HEARTBEAT, 1, joins)))
        wanted = b"".join(struct.pack(">i", index) + b"\1\0" for index in range(partitions))
        for name in names:
            body = (b"\0" + compact(name) + compact("m") + struct.pack(">6i", 0, 0, 1, 1 << 20, 500, 500) + b"\2" + topic +
                    bytes([partitions + 1]) + wanted + b"\0\1\0")
            peer = stack.enter_context(socket.create_connection(("127.0.0.1", broker.port), 60))
            peer.sendall(struct.pack(">ihhih", len(body) + 11, SHARE_FETCH, 1, 0, 1) + b"b" + body)
            assert peer.recv(65536)[13:15] == b"\0\0", "a session was refused"
        time.sleep(3)
    with contextlib.ExitStack() as stack:
        open_sessions(["first"], stack)
        before = memory_mb([broker.pid])
        open_sessions(groups, stack)
        return idle_cpu(broker) | {"kb": (memory_mb([broker.pid]) - before) * 1024 / (len(groups) * partitions)}


STEADY = [Figure("cpu_us", "CPU-µs a record", 0.25), Figure("p50", "ms p50"), Figure("p99", "ms p99", 0.3)]
SHARE_ROWS = [
    Row("share-1", "three brokers: a share group takes 50 single records a second", functools.partial(steady, records=1, rate=50), STEADY,
        kind=Quorum, pin=False, group="share"),
    Row("share-100", "three brokers: a share group takes 50 batches of 100 a second", functools.partial(steady, records=100, rate=50),
        STEADY, kind=Quorum, pin=False, group="share"),
    Row("share-kill", "a leader and share coordinator is killed", longest_pause, [Figure("stall", "s without delivery", absolute=1)],
        kind=Quorum, pin=False, group="share"),
    Row("share-idle", "10,000 idle share partitions", idle_partitions,
        [Figure("kb", "KB each", absolute=2), Figure("cpu_ms_per_second", "CPU-ms/s")], pin=False, alone=True, group="share"),
]
