"""Fills a cluster with topics and consumer groups, and describes all that it stores as the CLI shows it."""
import hashlib
import json
from collections.abc import Iterable

from fixtures import Json
from programs import Cli

KEY_AND_VALUE = r"%k\t%v\n"
AGGREGATE_TOPIC = "wins"


def topic_options(partitions: int, *configs: str) -> list[object]:
    return ["--partitions", partitions, *(word for config in configs for word in ("-c", config))]


def fill(cli: Cli) -> None:
    for codec in "none", "gzip", "snappy", "lz4", "zstd":
        cli.run("topic", "create", f"codec-{codec}", *topic_options(2))
        cli.run("produce", f"codec-{codec}", "-f", KEY_AND_VALUE, "-z", codec, lines=(f"k{i}\tvalue {i} of {codec}" for i in range(3000)))

    cli.run("topic", "create", "compacted",
            *topic_options(3, "cleanup.policy=compact", "segment.bytes=1048576", "min.cleanable.dirty.ratio=0.01"))
    values = ("" if i % 97 == 0 else f"v{i} " * 20 for i in range(40000))  # -Z makes the empty ones tombstones
    cli.run("produce", "compacted", "-f", KEY_AND_VALUE, "-Z", lines=(f"key{i % 500}\t{value}" for i, value in enumerate(values)))

    cli.run("topic", "create", "trimmed", *topic_options(1, "retention.ms=-1", "max.message.bytes=2097152"))
    cli.run("produce", "trimmed", lines=(f"line {i}" for i in range(5000)))
    cli.run("topic", "trim-prefix", "trimmed", "-o", 1234, "--no-confirm")

    cli.run("consume", "codec-none", "-g", "readers", "-n", 700, "-o", "start")
    cli.run("consume", "codec-zstd", "-g", "läser-ü 1", "-n", 300, "-o", "start")


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def in_order(records: Iterable[Json]) -> list[Json]:
    return sorted(records, key=lambda record: (record["partition"], record["offset"]))


def describe_topic(cli: Cli, name: str) -> Json:
    topic = cli.json("topic", "describe", name)[0]
    configs = {config["name"]: config["value"] for config in topic["configs"] if config.get("source") == "DYNAMIC_TOPIC_CONFIG"}
    partitions = [[one["partition"], one["start_offset"], one["end_offset"]] for one in topic["partitions"]]
    if name == AGGREGATE_TOPIC:  # control records move its end offsets
        partitions = [one[:2] for one in partitions]
    records = in_order(map(json.loads, cli.read(name, "--output", "json")))
    if "compact" in configs.get("cleanup.policy", ""):  # the cleaner may run at any time, and keeps only these
        newest = {(record["partition"], record["key"]): record for record in records}
        records = in_order(record for record in newest.values() if record["value"] is not None)
    return {"id": topic["topic_id"], "partitions": partitions, "configs": configs, "records": len(records),
            "sha256": digest(json.dumps(records, sort_keys=True))}


def describe_topics(cli: Cli) -> Json:
    return {topic["name"]: describe_topic(cli, topic["name"]) for topic in cli.json("topic", "list") if not topic.get("internal")}


def group_offsets(cli: Cli, group: str) -> list[Json]:
    return cli.json("group", "describe", group)[0]["offsets"]


def committed_offsets(cli: Cli, group: str) -> list[list[object]]:
    return sorted([one["topic"], one["partition"], one["committed_offset"]] for one in group_offsets(cli, group))


def link_definition(cli: Cli, name: str) -> Json:
    return cli.json("link", "describe", name)["definition"]


def dynamic_configs(cli: Cli, *resource: str) -> Json:
    configs = [config for one in cli.json("config", "list", *resource) for config in one["configs"]]
    return {config["name"]: config["value"] for config in configs if "DYNAMIC" in str(config.get("source")) and not config.get("sensitive")}


def describe(cli: Cli) -> Json:
    return {"topics": describe_topics(cli),
            "groups": {one["group"]: committed_offsets(cli, one["group"]) for one in cli.json("group", "list")},
            "links": [{"name": link["name"], "definition": link_definition(cli, link["name"])} for link in cli.json("link", "list")],
            "broker_defaults": dynamic_configs(cli, "--broker-defaults")}
