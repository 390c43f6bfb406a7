"""A killed node keeps its schemas with their ids, and its share group with configs and dead-letter records."""
import json
import pathlib
from collections.abc import Iterator
from typing import Any

from contents import dynamic_configs, group_offsets, topic_options
from fixtures import Json, compare, pack, unpack
from harness.results import Result
from harness.waiting import eventually
from programs import PORT, Cli, http, run_client, start_node

NODE = Cli()
REGISTRY_PORT = PORT + 2
SETTINGS = f"""\
schema.registry.listen: 127.0.0.1:{REGISTRY_PORT}
log.retention.ms: -1
share.coordinator.state.topic.num.partitions: 3
"""
PRICE = {"name": "price", "type": "int"}
UNIT = {"name": "unit", "type": "string", "default": "EUR"}
SCHEMAS = [  # each with its topic, which is named after its type
    ("avro", json.dumps({"type": "record", "name": "Bid", "fields": [PRICE]})),
    ("avro", json.dumps({"type": "record", "name": "Bid", "fields": [PRICE, UNIT]})),
    ("protobuf", 'syntax = "proto3"; message Bid { int32 price = 1; map<string, string> tags = 2; }'),
    ("json", '{"type": "object", "properties": {"price": {"type": "integer"}}}'),
]
TOPICS = "avro", "protobuf", "json"


def registry(path: str, body: Json | None = None, method: str | None = None) -> Any:
    return json.loads(http(REGISTRY_PORT, path, body, method))


def register(topic: str, schema: str) -> int:
    return registry(f"/subjects/{topic}-value/versions", {"schemaType": topic.upper(), "schema": schema})["id"]


def worker_offsets() -> list[list[object]]:
    return [[one["topic"], one["committed_offset"], one["lag"]] for one in group_offsets(NODE, "workers")]


def describe() -> Json:
    """A producer that registers its schema again must get the same id, however this build normalizes the text."""
    records = {topic: [json.loads(line) for line in NODE.read(topic, "--decode")] for topic in TOPICS}
    records["dead letters"] = sorted(NODE.read("dlq.jobs", "--decode"))
    ids = {str(number): register(topic, schema) for number, (topic, schema) in enumerate(SCHEMAS)}
    responses = {path: registry(path) for path in ("/subjects", "/subjects?deleted=true", "/subjects/avro-value/versions")}
    responses["level"] = registry("/config/avro-value")["compatibilityLevel"]
    return {"records": records, "ids": ids, "registry": responses,
            "workers": {"offsets": worker_offsets(), "configs": dynamic_configs(NODE, "--group", "workers")}}


def fill_registry() -> None:
    NODE.run("topic", "create", *TOPICS, *topic_options(1))
    for topic, schema in SCHEMAS:
        register(topic, schema)
        NODE.run("produce", topic, "--subject", f"{topic}-value", lines=['{"price": 7}'])
    registry("/config/avro-value", {"compatibility": "FULL"}, "PUT")
    registry("/subjects/gone/versions", {"schema": '"long"'})
    registry("/subjects/gone", method="DELETE")


def fill_share_group() -> None:
    NODE.run("topic", "create", "jobs", *topic_options(1))
    NODE.run("topic", "create", "dlq.jobs", *topic_options(1, "errors.deadletterqueue.group.enable=true"))
    NODE.run("config", "set", "--group", "workers", "share.auto.offset.reset=earliest", "errors.deadletterqueue.topic.name=dlq.jobs",
             "errors.deadletterqueue.copy.record.enable=true")
    NODE.run("produce", "jobs", lines=(f"job {i}" for i in range(30)))
    run_client("share_client.py")
    eventually("the rejected jobs are dead-letter records", lambda: len(NODE.read("dlq.jobs")) == 3)
    NODE.run("produce", "jobs", lines=(f"job {i}" for i in range(30, 42)))
    eventually("30 jobs are done, and 12 wait", lambda: worker_offsets() == [["jobs", 30, 12]])


def make(work: pathlib.Path, folder: pathlib.Path) -> Json:
    with start_node(work / "typed", SETTINGS):
        fill_registry()
        fill_share_group()
        expected = describe()
    pack(work / "typed", folder / "typed.tar.xz")
    return expected


def check(work: pathlib.Path, folder: pathlib.Path, expected: Json) -> Iterator[Result]:
    unpack(folder / "typed.tar.xz", work / "typed")
    with start_node(work / "typed", SETTINGS) as node:
        yield from compare("typed", expected, describe())
        node.stop()
