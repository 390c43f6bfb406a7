"""Gives the nodes of nodes.py a YAML file with declarations."""
import signal

from harness.nodes import Cluster, eventually
from harness.secured import password

EVERYTHING = """
region: ${REGION_OF_BROKERS}
topics:
  bids: {partitions: 4, replication.factor: 3, config: {retention.ms: 3d}}
users:
  bidder: {password: '${BIDDER_PASSWORD}'}
acls:
  - {principal: 'User:bidder', operations: [write, describe], topic: bids}
quotas:
  - {user: bidder, producer_byte_rate: 50MiB}
  - {user: <default>, client.id: my app, request_percentage: 150.5, consumer_byte_rate: 1GB}
"""


def declare(cluster: Cluster, text: str, *numbers: int) -> str:
    """Returns the path of the file. Only the nodes have its variables."""
    file = cluster.directory / "declared.yaml"
    file.write_text(text)
    for n in numbers:
        cluster[n].files = [file]
        cluster[n].environment |= {"BIDDER_PASSWORD": password("bidder"), "REGION_OF_BROKERS": "eu"}
    return str(file)


def reload(cluster: Cluster, number: int) -> None:
    cluster[number].signal(signal.SIGHUP)


def reported(cluster: Cluster, *texts: str) -> None:
    def has_all() -> bool:
        said = " ".join(one["text"] for one in cluster.json("cluster", "health", "--timeout", "5s")["problems"])
        assert all(text in said for text in texts), said
        return True
    eventually(f"the health has {texts}", has_all)


def setting(cluster: Cluster, topic: str, name: str) -> str:
    value: str = cluster.json("config", "get", "--topic", topic, name)[0]["configs"][0]["value"]
    return value


def expect_everything(cluster: Cluster, file: str) -> None:
    assert [len(one["replicas"]) for one in cluster.partitions("bids")] == [3] * 4
    assert setting(cluster, "bids", "retention.ms") == "259200000"
    assert [one["name"] for one in cluster.json("user", "list")] == ["bidder"] * 2
    assert {one["operation"] for one in cluster.json("acl", "list")} == {"WRITE", "DESCRIBE"}
    assert {(one["user"], one["value"]) for one in cluster.json("quota", "list")} == {("bidder", 50 << 20), ("", 150.5), ("", 1e9)}
    assert cluster.json("apply", file, "--dry-run") == []
