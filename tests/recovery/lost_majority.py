#!/usr/bin/env python3
"""Most controllers are lost: the cause is named, and the steps of docs/recovery.md bring the cluster back."""
import subprocess
import sys

from nodes import Cluster, eventually, run

RECORDS = range(100)


def rebuild(cluster: Cluster, number: int, *flags: str) -> subprocess.CompletedProcess[str]:
    """With the command line that the node has run with."""
    process = cluster[number].process
    assert process is not None
    return subprocess.run([*process.args, "--rebuild-quorum", *flags], capture_output=True, text=True, timeout=60)


def files_of(cluster: Cluster, number: int) -> dict:
    return {path: path.read_bytes() for path in cluster[number].data.rglob("*") if path.is_file()}


def wait_for_three_voters(cluster: Cluster, via: int = 1) -> None:
    eventually("three nodes vote",
               lambda: sum(one["role"] != "OBSERVER" for one in cluster.json("quorum", "describe", via=via)["nodes"]) == 3)


def elect_leaders(cluster: Cluster) -> None:
    cluster.wait_for_brokers(3)
    cluster.tool("topic", "elect", "--all", "--unclean")


def lose_two_disks(cluster: Cluster) -> None:
    cluster.form()
    cluster.tool("topic", "create", "orders")
    cluster.tool("topic", "create", "single", "-p", 3, "-r", 1)
    cluster.produce("orders", RECORDS)
    cluster.kill(2, 3)
    cluster.wipe(2)
    cluster.wipe(3)


def expect_named_cause(cluster: Cluster) -> None:
    cluster.start(2, 3)
    eventually("the survivor logs it", lambda: "have lost their majority" in cluster[1].log())
    eventually("an empty node is not ready", lambda: "have lost their majority" in cluster[2].http("/readyz")[1])
    assert cluster[2].http("/readyz")[0] == 503
    assert "voter 3 has lost its disk" in cluster.attempt("quorum", "describe", via=1).stderr


def two_disks_lost(cluster: Cluster) -> None:
    lose_two_disks(cluster)
    expect_named_cause(cluster)
    assert "stop this node first" in rebuild(cluster, 1).stderr
    cluster.stop(1)
    assert "stop all nodes" in rebuild(cluster, 1).stderr
    cluster.stop(2, 3)
    cluster.wipe(2)  # it may have copied the log from a leader that was about to resign
    assert "has no metadata" in rebuild(cluster, 2).stderr
    before = files_of(cluster, 1)
    assert "nothing was changed" in rebuild(cluster, 1, "--dry-run").stdout
    assert files_of(cluster, 1) == before
    assert "is the only voter now" in rebuild(cluster, 1).stdout
    assert "is the only voter already" in rebuild(cluster, 1).stdout
    cluster.start(1, 2, 3)
    wait_for_three_voters(cluster)
    elect_leaders(cluster)
    cluster.expect_records("orders", RECORDS)
    cluster.wait_until_healthy()


def two_disks_lost_without_ids(cluster: Cluster) -> None:
    lose_two_disks(cluster)
    cluster[2].settings["node.id"] = cluster[3].settings["node.id"] = None
    expect_named_cause(cluster)


def old_voters_return_with_more(cluster: Cluster) -> None:
    """The survivor has missed a topic, a change of leaders and records."""
    cluster.form()
    cluster.tool("topic", "create", "orders")
    cluster.produce("orders", RECORDS)
    cluster.kill(1)
    cluster.tool("topic", "create", "missed", "-r", 2)
    cluster.produce("missed", RECORDS)
    cluster.produce("orders", range(100, 200))
    cluster.kill(2, 3)
    assert rebuild(cluster, 1).returncode == 0
    cluster.start(1)
    assert cluster.controller() == 1
    cluster.start(2, 3)
    wait_for_three_voters(cluster, via=2)
    elect_leaders(cluster)
    cluster.expect_records("orders", range(200))
    cluster.produce("orders", range(200, 300))
    cluster.expect_records("orders", range(300))
    assert list(cluster[2].data.glob("missed-0.*-stray")), "the logs of the unknown topic are kept"


sys.exit(run(two_disks_lost, two_disks_lost_without_ids, old_voters_return_with_more))
