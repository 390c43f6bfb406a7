"""Apache Kafka's own tools as the clients, with their default settings."""
import functools
import pathlib
import re
import subprocess

from compare import subjects
from compare.broker import Broker
from compare.group_rows import OFFSETS_TOPIC
from compare.rows import Figure, Row, amount
from compare.warm_kafka import free_space

INTEROP = pathlib.Path(__file__).resolve().parents[2] / "interop"
# A client that lives for seconds is fastest so, and leaves the broker most of the machine.
JVM = ["java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


@functools.cache
def jars() -> str:
    """Maven writes, too, when it has to fetch them."""
    return subprocess.run([INTEROP / "apache-kafka", "jars"], capture_output=True, text=True, check=True).stdout.splitlines()[-1]


def tool(broker: Broker, name: str, result: str, **options: object) -> tuple[list[float], float]:
    """Returns the numbers that the pattern `result` finds in the tool's output, and the broker's CPU seconds."""
    words = [word for key, value in options.items() for word in (f"--{key.replace('_', '-')}", str(value))]
    command = [*JVM, "-cp", f"{jars()}/*", f"org.apache.kafka.tools.{name}", "--bootstrap-server", f"127.0.0.1:{broker.port}", *words]
    with broker.meter() as used:
        done = subprocess.run(command, capture_output=True, text=True, timeout=120)
    if done.returncode or not (found := re.search(result, done.stdout, re.MULTILINE)):
        raise RuntimeError(f"{broker.kind}: {name} has no result: {(done.stdout + done.stderr)[-1000:]}")
    return [float(number) for number in found.groups()], used["cpu_seconds"]


def prepare(broker: Broker, topic: str, partitions: int) -> None:
    broker.create("bench", 1)
    broker.loadgen("coordinator", groups=64)
    broker.create(topic, partitions)


def perf_test(broker: Broker) -> dict:
    """The consumer's rate leaves out the time in which it joins its group."""
    records = amount(broker, 1_000_000, 1_000_000)
    prepare(broker, "perf", 6)
    (produced, p99), producing = tool(broker, "ProducerPerformance", rf"^{records} records sent, ([\d.]+) records/sec.* (\d+) ms 99th",
                                      topic="perf", num_records=records, record_size=100, throughput=-1)
    (consumed,), consuming = tool(broker, "ConsumerPerformance", rf", {records}, .*, ([\d.]+)$", topic="perf", num_records=records)
    free_space(broker, "perf")
    return {"produced": produced, "p99": p99, "producing": producing * 1e6 / records,
            "consumed": consumed, "consuming": consuming * 1e6 / records}


def end_to_end(broker: Broker) -> dict:
    """The tool gives its percentiles in whole milliseconds."""
    prepare(broker, "round-trip", 1)
    (average, p99), _ = tool(broker, "EndToEndLatency", r"^Avg latency: ([\d.]+) ms\s+Percentiles:.* 99th = (\d+)", topic="round-trip",
                             num_records=amount(broker, 3000, 3000), producer_acks="all", record_size=100)
    return {"average": average, "p99": p99}


SUBJECTS = ("tributary-1", "tributary-3", subjects.KAFKA)
TOOL_ROWS = [
    Row("perf-test", "kafka-producer-perf-test and kafka-consumer-perf-test, records of 100 bytes", perf_test,
        [Figure("produced", "records/s produced", 1.0, at_least=True), Figure("producing", "CPU-s/M records produced", 1.0),
         Figure("p99", "ms p99 of the producer"), Figure("consumed", "records/s consumed", 1.0, at_least=True),
         Figure("consuming", "CPU-s/M records consumed", 1.0)], OFFSETS_TOPIC, pin=False, subjects=SUBJECTS, group="tools", short=True),
    Row("end-to-end", "kafka-e2e-latency", end_to_end, [Figure("average", "ms on average", 1.0), Figure("p99", "ms p99")], OFFSETS_TOPIC,
        pin=False, subjects=SUBJECTS, group="tools", short=True),
]
