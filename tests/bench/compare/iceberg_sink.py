"""Iceberg's Kafka Connect sink in a worker of its own, with one task. It writes a topic to a table in MinIO."""
import pathlib
import sqlite3
import subprocess

from harness import ROOT, kafka, lake
from harness.maven import fetch_jars
from harness.members import write_properties
from harness.processes import Process

ICEBERG, CONNECT = "1.12.0", "4.1.2"  # the sink does not start in Kafka Connect 4.4
JARS = [*(("org.apache.iceberg", f"iceberg-{part}", ICEBERG) for part in ("kafka-connect", "parquet", "aws", "aws-bundle")),
        ("org.apache.kafka", "connect-runtime", CONNECT), ("org.xerial", "sqlite-jdbc", "3.54.1.0"),
        ("org.slf4j", "slf4j-simple", "2.0.20"), ("org.slf4j", "slf4j-api", "2.0.20"),
        ("com.fasterxml.jackson.core", "jackson-annotations", "2.22"),
        *(("org.apache.hadoop", f"hadoop-client-{part}", "3.5.0") for part in ("api", "runtime"))]


def sink_jars() -> pathlib.Path:
    return fetch_jars(f"tributary-iceberg-sink-{ICEBERG}-{CONNECT}", JARS)


def start_sink(folder: pathlib.Path, broker: str, store: str, topic: str, schema: pathlib.Path, port: int) -> Process:
    """It commits every ten seconds, so that a measurement ends soon. Its files have Iceberg's default codec, Zstandard."""
    folder.mkdir()
    classes = f"{sink_jars()}/*:{folder}"
    subprocess.run(["javac", "-proc:none", "-cp", classes, "-d", folder, ROOT / "tests/bench/AvroValues.java"], check=True)
    write_properties(folder / "worker.properties", {
        "bootstrap.servers": broker, "listeners": f"http://127.0.0.1:{port}", "offset.storage.file.filename": folder / "offsets",
        "key.converter": "org.apache.kafka.connect.storage.StringConverter", "value.converter": "AvroValues",
        "value.converter.schema.file": schema, "plugin.discovery": "only_scan",
        "offset.flush.interval.ms": 1000})  # an idle task takes part in a commit only so often
    catalog = lake.s3_properties(store) | {
        "catalog-impl": "org.apache.iceberg.jdbc.JdbcCatalog", "uri": f"jdbc:sqlite:{folder}/catalog.db",
        "warehouse": f"s3://{lake.BUCKET}/sink", "io-impl": "org.apache.iceberg.aws.s3.S3FileIO"}
    write_properties(folder / "sink.properties", {
        "name": "sink", "connector.class": "org.apache.iceberg.connect.IcebergSinkConnector", "topics": topic, "tasks.max": 1,
        "iceberg.tables": "bench.bids", "iceberg.tables.auto-create-enabled": "true", "iceberg.control.commit.interval-ms": 10_000,
        "iceberg.control.commit.timeout-ms": 5000, **{f"iceberg.catalog.{name}": value for name, value in catalog.items()}})
    # The heap is that of connect-standalone.sh. The JVM keeps its compiler threads, so that their time can be subtracted.
    return Process(["java", "-Xms256m", "-Xmx2g", *kafka.COLLECTOR.split(), "-XX:-UseDynamicNumberOfCompilerThreads", "-cp", classes,
                    "org.apache.kafka.connect.cli.ConnectStandalone", folder / "worker.properties", folder / "sink.properties"],
                   folder.parent / "sink.log")


def sink_metadata(folder: pathlib.Path) -> str:
    """The URL of the table's newest metadata file. Empty while there is none."""
    try:
        with sqlite3.connect(f"file:{folder}/catalog.db?mode=ro", uri=True) as catalog:
            return "".join(row[0] for row in catalog.execute("SELECT metadata_location FROM iceberg_tables"))
    except sqlite3.OperationalError:
        return ""
