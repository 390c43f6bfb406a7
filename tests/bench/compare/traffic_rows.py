"""What real clients send: JSON through librdkafka, compressed or over TLS, and fetches with sessions as the Java client makes them."""
import functools
import pathlib
import subprocess
from collections.abc import Callable

from harness import ROOT

from compare import floors, machine, subjects
from compare.hot_rows import catch_up_once, requests
from compare.rows import GB, MILLION, THREE_AND_KAFKA, Figure, Row
from compare.tls import TlsBroker
from compare.warm_kafka import free_space

PARTITIONS, PASSES = 16, 4
BASELINE = "baseline"  # a figure: what it costs only to decompress or decrypt the same bytes


@functools.cache
def flights(is_quick: bool) -> pathlib.Path:
    """113 MB of lines, each with a key and a JSON object."""
    lines = subprocess.run([ROOT / "examples/flights"], check=True, stdout=subprocess.PIPE).stdout.splitlines(keepends=True)
    path = ROOT / "build/flights.tsv"
    path.write_bytes(b"".join(lines[:5000] if is_quick else lines))
    return path


def kcat(broker: TlsBroker, has_tls: bool, *words: object) -> int:
    """Returns the number of lines that it has printed."""
    tls = ["-b", broker.tls_addresses[0], "-X", "security.protocol=SSL", "-X", f"ssl.ca.location={broker.directory / 'crt'}"]
    address = tls if has_tls else ["-b", f"127.0.0.1:{broker.port}"]
    return subprocess.run(["kcat", *address, "-t", "json", *map(str, words)], check=True, stdout=subprocess.PIPE,
                          timeout=300).stdout.count(b"\n")


def send(broker: TlsBroker, codec: str, has_tls: bool) -> float:
    """Returns the gigabytes before compression."""
    for _ in range(PASSES):
        machine.touch_memory(256 << 20)  # some hosts take free pages back within seconds
        kcat(broker, has_tls, "-P", "-K", "\t", "-X", f"compression.codec={codec}", "-l", flights(broker.quick))
    return PASSES * flights(broker.quick).stat().st_size / 1e9


def baseline(broker: TlsBroker, has_tls: bool) -> float:
    """In CPU seconds, for all records of the topic."""
    segments = list(broker.directory.glob("*/json-[0-9]*/*.log"))
    inflating = subprocess.run([broker.loadgen_program.with_name("inflate_cost"), *segments], check=True, stdout=subprocess.PIPE).stdout
    stored = sum(segment.stat().st_size for segment in segments) / 1e9
    return float(inflating) + (stored * floors.cipher_cpu_s_per_gb() if has_tls else 0)


def figures_of(broker: TlsBroker, used: dict, gigabytes: float, has_tls: bool) -> dict:
    found = {GB: used["cpu_seconds"] / gigabytes} | ({} if broker.is_kafka else {BASELINE: baseline(broker, has_tls) / gigabytes})
    free_space(broker, "json")
    return found


def produce(codec: str, has_tls: bool = False) -> Callable:
    def measure(broker: TlsBroker) -> dict:
        broker.create("json", PARTITIONS)
        with broker.meter() as used:
            gigabytes = send(broker, codec, has_tls)
        return figures_of(broker, used, gigabytes, has_tls)
    return measure


def consume(broker: TlsBroker) -> dict:
    broker.create("json", PARTITIONS)
    gigabytes = send(broker, "none", has_tls=False)
    with broker.meter() as used:
        count = kcat(broker, True, "-C", "-e", "-q", "-f", "\n")
    if count != PASSES * flights(broker.quick).read_bytes().count(b"\n"):
        raise RuntimeError(f"{broker.kind}: the consumer has read {count} records")
    return figures_of(broker, used, gigabytes, has_tls=True)


def row(name: str, title: str, measure: Callable, *figures: Figure, more: tuple[str, ...] = ()) -> Row:
    return Row(name, title, measure, list(figures), kind=TlsBroker, pin=False, subjects=(*THREE_AND_KAFKA, *more), group="traffic",
               short=True)


def json_row(name: str, title: str, measure: Callable, target: float) -> Row:
    return row(name, title, measure, Figure(GB, "CPU-s/GB", target), Figure(BASELINE, "CPU-s/GB, baseline"))


TRAFFIC_ROWS = [
    json_row("json-tls", "JSON over TLS", produce("none", has_tls=True), 0.45),
    json_row("json-tls-lz4", "JSON with lz4 over TLS", produce("lz4", has_tls=True), 0.45),
    *(json_row(f"json-{codec}", f"JSON with {codec}", produce(codec), target)
      for codec, target in [("lz4", 0.45), ("snappy", 0.35), ("zstd", 0.5), ("gzip", 0.25)]),
    json_row("json-tls-consume", "a consumer reads JSON over TLS", consume, 0.35),
    row("session-live", "three live consumers of 4,000 produce requests a second",
        requests("tail", "live", partitions=PARTITIONS, rate=4000, connections=4, batch_bytes=1200, consumers=3, from_end=1, sessions=1),
        Figure(MILLION, "CPU-s/M", 0.2), Figure("p50", "us p50"), Figure("fetches", "fetches a produce"), more=subjects.FLOORS[:1]),
    *(row(name, f"a consumer catches up from {place}", catch_up_once(is_cached, sessions=1),
          Figure(GB, "CPU-s/GB", target), Figure("with_consumer", "CPU-s/GB with the consumer"), Figure("s_per_gb", "s/GB", 1.0),
          more=subjects.FLOORS[:1])
      for name, place, is_cached, target in [("session-cached", "the page cache", True, 0.8), ("session-cold", "the disk", False, 1.0)]),
]
