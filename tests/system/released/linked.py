"""A node keeps its topics, groups, link and broker defaults after a clean stop and after SIGKILL. A second node is the link's source."""
import json
import pathlib
from collections.abc import Iterator

import interfaces
from contents import AGGREGATE_TOPIC, KEY_AND_VALUE, describe, fill, topic_options
from fixtures import Json, compare, pack, unpack
from harness.results import Result
from harness.waiting import eventually
from programs import Cli, start_node

NODE, SOURCE = Cli(), Cli(27192)
LINK = {"bootstrap": [f"127.0.0.1:{SOURCE.port}"],
        "flows": [{"name": "whole", "topics": ["orders"], "mode": "mirror", "into": "{link}.{topic}"},
                  {"name": "wins", "topics": ["bids"], "mode": "gather", "into": AGGREGATE_TOPIC, "filter": 'json("/event") == "win"'}]}


def copy_through_link(work: pathlib.Path) -> None:
    events = [{"event": "win" if i % 3 else "loss", "n": i} for i in range(4000)]
    for topic in "orders", "bids":
        SOURCE.run("topic", "create", topic, *topic_options(2))
        SOURCE.run("produce", topic, "-f", KEY_AND_VALUE, lines=(f"{event['n']}\t{json.dumps(event)}" for event in events))
    (work / "link.json").write_text(json.dumps(LINK))
    NODE.run("topic", "create", AGGREGATE_TOPIC, *topic_options(2))
    NODE.run("link", "create", "eu", "--file", work / "link.json")
    wins = sum(event["event"] == "win" for event in events)
    eventually("all orders are mirrored", lambda: len(NODE.read("eu.orders")) == len(events))
    eventually("all wins are copied", lambda: len(NODE.read(AGGREGATE_TOPIC)) == wins)


def make(work: pathlib.Path, folder: pathlib.Path) -> Json:
    with start_node(work / "source", port=SOURCE.port) as source:
        with start_node(work / "node") as node:
            fill(NODE)
            copy_through_link(work)
            NODE.run("config", "set", "log.retention.ms=86400000", "--broker-defaults")
            expected = {"a": describe(NODE), "b": describe(SOURCE), "surface": interfaces.names()}
            assert node.stop() == 0, node.failure("the node has not stopped cleanly")
        pack(work / "node", folder / "clean.tar.xz")
        with start_node(work / "node"):
            NODE.run("produce", "codec-none", lines=["after"])
            expected["killed"] = describe(NODE)
        pack(work / "node", folder / "killed.tar.xz")
        assert source.stop() == 0, source.failure("the source has not stopped cleanly")
    pack(work / "source", folder / "source.tar.xz")
    return expected


def check(work: pathlib.Path, folder: pathlib.Path, expected: Json) -> Iterator[Result]:
    for name in "source", "clean", "killed":
        unpack(folder / f"{name}.tar.xz", work / name)
    with start_node(work / "source", port=SOURCE.port) as source:
        yield from compare("source", expected["b"], describe(SOURCE))
        with start_node(work / "clean") as node:
            yield from compare("clean", expected["a"], describe(NODE))
            yield from interfaces.check(expected["version"], expected["surface"])
            node.stop()
        with start_node(work / "killed") as node:
            yield from compare("killed", expected["killed"], describe(NODE))
            node.stop()
        source.stop()
