"""The rows of links: 8 partitions of 380-byte JSON records in batches of 64 KiB, copied from one broker to another."""
import json
import subprocess

from compare import machine, subjects
from compare.broker import Broker
from compare.link import Linked
from compare.rows import GB, KIB, Figure, Row, amount

ALONE = "cpu_s_per_gb_alone"
RECORDS = {"partitions": 8, "batch_bytes": 64 * KIB, "records": 165, "depth": 2, "json": 1}


def copy(flow):
    def measure(broker):
        broker.source("create", topic="warm", partitions=8)
        broker.source("create", topic="bench", partitions=8)
        broker.link({"topics": ["warm", "bench"]} | flow)
        # MirrorMaker's JVM compiles for half a minute of work; what it reads meanwhile must not be a backlog alone
        seconds = (2 if broker.quick else 30) if broker.is_kafka else 1
        broker.source("produce", topic="warm", seconds=seconds, rate=150, requests=10_000, **RECORDS)
        broker.await_copied("warm")
        machine.flush_disks()
        before = broker.cpu_seconds()
        sent = broker.source("produce", topic="bench", requests=amount(broker, 60_000, 8_000), **RECORDS)["sent"]["bytes"]
        broker.await_copied("bench")
        cost = (broker.cpu_seconds() - before) / (sent / 1e9)
        return {GB: cost, ALONE: cost, "gb": sent / 1e9}
    return measure


def filter_on_avro(broker: Broker) -> dict:
    """The figures of the filter that compares worst."""
    lines = subprocess.run([broker.loadgen_program.with_name("filter_cost")], capture_output=True, text=True, check=True).stdout
    worst = max(map(json.loads, lines.splitlines()), key=lambda one: one["avro_ns"] / one["json_ns"])
    return {"avro": worst["avro_ns"], "json": worst["json_ns"]}


LINK_ROWS = [
    Row("link-mirror", "link, topics as they are; beside MirrorMaker 2", copy({"mode": "mirror"}),
        [Figure(GB, "CPU-s/GB", 0.067), Figure(ALONE, "the same alone", absolute=2)], kind=Linked),
    Row("link-gather", "link, half of the records by a JSON filter; beside MirrorMaker 2 without one",
        copy({"mode": "gather", "into": "all", "filter": 'json("/event") == "win" and json("/device/geo/country") == "US"'}),
        [Figure(GB, "CPU-s/GB", 0.125), Figure(ALONE, "the same alone", absolute=4)], kind=Linked),
    Row("filter-avro", "a filter on Avro, beside the same record as JSON", filter_on_avro,
        [Figure("avro", "ns/record", 1.0, peer="json"), Figure("json", "ns/record as JSON")], alone=True, subjects=(subjects.OURS,)),
]
