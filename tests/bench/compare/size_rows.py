"""The same work at ten times the size, on this broker alone, to show costs that grow faster than the work. And what live records suffer
from a consumer that reads old ones from the disk."""
import contextlib
import socket
import struct
import subprocess
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from compare import machine
from compare.broker import Broker
from compare.group_rows import OFFSETS_TOPIC, prepare
from compare.rows import KIB, MILLION, Figure, Row, amount, per_million, warm_up

LARGER = "ten_times"
THREE_SHARDS = ("tributary-3",)


def at_both_sizes(measure: Callable, size: int) -> Callable:
    """What `measure(broker, size)` says of the size and of ten times as much."""
    def both(broker: Broker) -> dict:
        size_now = size // 10 if broker.quick else size
        return {MILLION: measure(broker, size_now), LARGER: measure(broker, 10 * size_now)}
    return both


def partitions(broker: Broker, count: int) -> float:
    options = {"topic": f"bench-{count}", "partitions": count, "batch_bytes": 1200}
    broker.loadgen("create", topic=options["topic"], partitions=count)
    broker.loadgen("produce", partitions_per_request=50, requests=count // 50 * 2, **options)  # makes their files
    machine.touch_memory(1 << 30)  # the host has taken free pages back while the partitions were created
    return per_million(broker.measured("produce", depth=5, requests=amount(broker, 100_000, 0), **options))[MILLION]


def connections(broker: Broker, count: int) -> float:
    options = {"connections": count, "batch_bytes": 1200, "partitions": 4}
    warm_up(broker, "produce", 20_000, **options)
    return per_million(broker.measured("produce", topic="warm", requests=amount(broker, 120_000, 0), **options))[MILLION]


def groups(broker: Broker, count: int) -> float:
    prepare(broker)
    options = {"groups": count, "connections": 4, "depth": 5}
    broker.loadgen("heartbeat", requests=count, **options)
    joining = broker.measured("heartbeat", requests=4, **options)
    whole = broker.measured("heartbeat", requests=amount(broker, 400_000, 0), **options)
    whole["cpu_seconds"] -= joining["cpu_seconds"]
    return per_million(whole)[MILLION]


def topics(broker: Broker) -> dict:
    """CPU seconds for a million topics in responses to Metadata."""
    found, count = {}, 0
    for figure, more in ((MILLION, 500), (LARGER, 4500)):
        broker.loadgen("create", topic=figure, topics=more)
        count += more
        warm_up(broker, "metadata", 200)
        found[figure] = per_million(broker.measured("metadata", requests=amount(broker, 20_000_000, 0) // count))[MILLION] / count
    return found


def p99_beside(broker: Broker, live: dict, read_once: Callable[[], object]) -> float:
    over = threading.Event()

    def read_again_and_again() -> None:
        machine.yield_cpu()
        while not over.is_set():
            machine.forget_pages(broker.directory, "old")
            read_once()

    with ThreadPoolExecutor(1) as pool:
        reader = pool.submit(read_again_and_again)
        try:
            beside = broker.loadgen("tail", **live)
        finally:
            over.set()
        reader.result()
    return beside["sent"]["latency_us"]["p99"]


def beside_old_records(broker: Broker) -> dict:
    """Latency of live records: alone, while a consumer reads records that are no longer in memory, and while cat reads their files."""
    broker.loadgen("produce", topic="old", create=1, partitions=4, requests=amount(broker, 1e9, 1e9) // (128 * KIB) + 1,
                   batch_bytes=128 * KIB, records=128, depth=5)
    live = {"partitions": 4, "connections": 5, "rate": 2000, "consumers": 2, "from_end": 1}
    warm_up(broker, "tail", 100_000, **live)
    machine.flush_disks()
    live |= {"topic": "live", "seconds": 1 if broker.quick else 3}
    files = list(broker.directory.rglob("old-*/*.log"))
    return {"alone_p99": broker.loadgen("tail", create=1, **live)["sent"]["latency_us"]["p99"],
            "p99": p99_beside(broker, live, lambda: broker.loadgen("consume", topic="old", partitions=4)),
            "cat_p99": p99_beside(broker, live, lambda: subprocess.run(["cat", *files], stdout=subprocess.DEVNULL, check=True))}


def fetch_request(topic: str, partitions: int) -> bytes:
    """Fetch version 4 from offset 0, with the limits that clients have by default."""
    header = struct.pack(">hhih", 1, 4, 0, -1)
    limits = struct.pack(">iiiib", -1, 500, 1, 50 << 20, 0)
    topics = struct.pack(f">ih{len(topic)}si", 1, len(topic), topic.encode(), partitions)
    request = header + limits + topics + b"".join(struct.pack(">iqi", index, 0, 1 << 20) for index in range(partitions))
    return struct.pack(">i", len(request)) + request


def slow_readers(broker: Broker) -> dict:
    """The broker's memory while a thousand clients have read only the first bytes of a response of 14 MB."""
    count = 20 if broker.quick else 1000
    broker.loadgen("produce", topic="bench", create=1, partitions=16, requests=256, batch_bytes=128 * KIB, records=128, depth=5)
    before = machine.memory_kb(broker.pid)
    with contextlib.ExitStack() as clients:
        for _ in range(count):
            client = clients.enter_context(socket.create_connection(("127.0.0.1", broker.port), timeout=60))
            client.sendall(fetch_request("bench", 16))
            if (size := int.from_bytes(client.recv(4), "big")) < 14e6:
                raise RuntimeError(f"{broker.kind}: a response has only {size} bytes")
        return {"kb_per_reader": (machine.memory_kb(broker.pid)["rss_kb"] - before["rss_kb"]) / count}


def size_row(name: str, title: str, measure: Callable, properties: dict | None = None) -> Row:
    figures = [Figure(MILLION, "CPU-s/M"), Figure(LARGER, "CPU-s/M at ten times the size", 1.25, peer=MILLION)]
    return Row(name, title, measure, figures, properties or {}, pin=False, alone=True, subjects=THREE_SHARDS, group="size", short=True)


SIZE_ROWS = [
    size_row("size-partitions", "produce to 500 partitions", at_both_sizes(partitions, 500)),
    size_row("size-connections", "produce over 50 connections", at_both_sizes(connections, 50)),
    size_row("size-groups", "heartbeats of 2,000 groups", at_both_sizes(groups, 2000), OFFSETS_TOPIC),
    size_row("size-topics", "Metadata of 500 topics, for each topic", topics),
    Row("slow-readers", "1,000 consumers that stop reading", slow_readers, [Figure("kb_per_reader", "KB each")], alone=True),
    Row("old-records", "latency beside a consumer of old records", beside_old_records,
        [Figure("p99", "us p99", 1.2, peer="alone_p99"), Figure("alone_p99", "us p99 without it"), Figure("cat_p99", "us p99 beside cat")],
        pin=False, subjects=THREE_SHARDS, group="size", short=True),
]
