"""Avro records for both kinds of Iceberg table, and the comparison of what a query engine finds with what a consumer reads."""
import base64
import datetime
import decimal
import json
from collections.abc import Callable, Mapping
from typing import Any

from harness import lake
from harness.nodes import PORT, Cluster, eventually
from harness.varints import zigzag

STORE, TOKEN = f"127.0.0.1:{PORT + 39}", "analyst:secret"
NOON = datetime.datetime(2024, 5, 1, 12, tzinfo=datetime.UTC)
TOPICS = {"eu.bids": "records", "prices": "latest"}
COMMON = [{"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}},
          {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
          {"name": "tags", "type": {"type": "map", "values": {"type": "array", "items": "string"}}}]
# The second version renames a field, widens it, and adds a record.
VERSIONS = [[{"name": "n", "type": "int"}, *COMMON],
            [{"name": "number", "type": "long", "aliases": ["n"]}, *COMMON,
             {"name": "buyer", "default": None,
              "type": ["null", {"type": "record", "name": "Buyer", "fields": [{"name": "name", "type": "string"}]}]}]]
COLUMNS = ("partition", "offset", "key", "timestamp", "value")
Row = dict[str, Any]
Reader = Callable[[str, str], list[Row]]  # of a topic and a condition in SQL


def time_of(number: int) -> datetime.datetime:
    return NOON + datetime.timedelta(minutes=7 * number)


def milliseconds(time: datetime.datetime) -> int:
    return round(time.timestamp() * 1000)


def sized(data: bytes) -> bytes:
    return zigzag(len(data)) + data


def value_of(number: int, schema: int, version: int) -> bytes:
    tags = b"\2" + sized(b"a") + b"\2" + sized(f"ü{number}".encode()) + b"\0\0"
    fields = zigzag(number) + sized(number.to_bytes(2)) + zigzag(milliseconds(time_of(number))) + tags
    return b"\0" + schema.to_bytes(4) + fields + (b"\2" + sized(b"Ann") if version else b"")


def write(cluster: Cluster, version: int, numbers: range) -> None:
    """Every ninth record is a tombstone."""
    for topic in TOPICS:
        (file := cluster.directory / "bid.avsc").write_text(json.dumps({"type": "record", "name": "Bid", "fields": VERSIONS[version]}))
        schema = cluster.json("schema", "register", f"{topic}-value", file)["id"]
        records = [{"key": f"key-{number % 70}", "timestamp": milliseconds(time_of(number))}
                   | ({"value_base64": base64.b64encode(value_of(number, schema, version)).decode()} if number % 9 else {"value": None})
                   for number in numbers]
        cluster.tool("produce", topic, "-f", "json", text="".join(json.dumps(record) + "\n" for record in records))


def consumed(cluster: Cluster, topic: str) -> list[Row]:
    rows: dict[object, Row] = {}
    for record in map(json.loads, cluster.tool("consume", topic, "-o", ":end", "--output", "json").splitlines()):
        value = record.get("value_json")
        if value:
            number = value.get("n", value.get("number"))
            value = {"number": number, "price": decimal.Decimal(number) / 100, "at": time_of(number), "tags": value["tags"],
                     "buyer": {"name": "Ann"} if "buyer" in value else None}
        place = record["key"] if TOPICS[topic] == "latest" else (record["partition"], record["offset"])
        rows[place] = {name: record[name] for name in ("partition", "offset", "key")} | {
            "timestamp": datetime.datetime.fromtimestamp(record["timestamp"] / 1000, datetime.UTC), "value": value}
    return in_order([row for row in rows.values() if row["value"] or TOPICS[topic] == "records"])


def in_order(rows: list[Row]) -> list[Row]:
    return sorted(rows, key=lambda row: (row["partition"], row["offset"]))


def arrow_rows(found: Any) -> list[Row]:
    return list(found.to_pylist(maps_as_pydicts="strict"))


def duckdb_reader(catalog: str, token: str = TOKEN) -> Reader:
    connection, columns = lake.attach_duckdb(catalog, STORE, token), ", ".join(map(json.dumps, COLUMNS))
    return lambda topic, condition: arrow_rows(
        connection.sql(f'SELECT {columns} FROM lake.topics."{topic}" WHERE {condition}').to_arrow_table())


def pyiceberg_reader(catalog: Any, namespace: tuple[str, ...] = ("topics",)) -> Reader:
    return lambda topic, condition: arrow_rows(catalog.load_table((*namespace, topic)).scan(condition, COLUMNS).to_arrow())


def compare(cluster: Cluster, topic: str, engines: Mapping[str, Reader]) -> None:
    """Counts and full scans would not show wrong bounds or units, so each engine also filters."""
    expected = consumed(cluster, topic)
    eventually(f"the table {topic} has all rows", lambda: cluster.json("table", "verify", topic)["matched"] == len(expected))
    last = max(row["value"]["number"] for row in expected if row["value"])
    begin, end = time_of(last - 40), time_of(last - 35)
    filters: dict[str, Callable[[Row], bool]] = {
        "true": lambda _: True,
        f"timestamp >= '{begin.isoformat()}' AND timestamp < '{end.isoformat()}'": lambda row: begin <= row["timestamp"] < end,
        "key = 'key-12'": lambda row: row["key"] == "key-12",
        '"partition" = 1 AND "offset" > 100': lambda row: row["partition"] == 1 and row["offset"] > 100,
        f"value.number < {last - 30}": lambda row: row["value"] and row["value"]["number"] < last - 30}
    for condition, matches in filters.items():
        wanted = [row for row in expected if matches(row)]
        assert wanted, f"{topic}: no row matches {condition}"
        for name, read in engines.items():
            rows = in_order(read(topic, condition))
            assert rows == wanted, f"{name}, {topic}, {condition}: {len(rows)} rows for {len(wanted)}: {rows[:1]} for {wanted[:1]}"


def form(cluster: Cluster) -> None:
    cluster.settings |= {"tributary.archive.interval.ms": 500, "admin.users.view": TOKEN, "admin.records.role": "view",
                         "rack.discovery": "never"}
    for node in 1, 2, 3:
        cluster[node].settings["schema.registry.listen"] = f"127.0.0.1:{PORT + 30 + node}"
    cluster.form()


def wait_for_tables(cluster: Cluster) -> None:
    def is_current(table: Row) -> bool:
        return table["lag_seconds"] is not None and table["lag_seconds"] < 1 and not table["problem"]
    eventually("both tables are complete", lambda: all(is_current(cluster.json("table", "describe", topic)) for topic in TOPICS))


def fill(cluster: Cluster) -> str:
    """With a backfill, changes of the schema, and the death of a table's writer. Returns the admin port of a broker that runs."""
    cluster.tool("topic", "create", *TOPICS, "-p", 3, "-c", "retention.ms=-1")
    write(cluster, 0, range(300))
    for topic, kind in TOPICS.items():
        cluster.tool("topic", "alter-config", topic, "--set", f"tributary.table={kind}")
    writer = eventually("the table is written", lambda: (first := cluster.json("table", "list")[0])["rows"] and first["broker"])
    write(cluster, 1, range(300, 500))
    cluster.kill(writer)
    write(cluster, 0, range(500, 550))
    write(cluster, 1, range(550, 600))
    wait_for_tables(cluster)
    return cluster[cluster.running()[0]].admin_address
