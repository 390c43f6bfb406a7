#!/usr/bin/env python3
"""Controllers whose disks are cut, restored, copied or replaced: no topic is lost, and each seat has one working voter."""
import shutil
import sys

from nodes import Cluster, eventually, run, throughout

RECORDS = range(100)


def wait_until_ready(cluster: Cluster, *numbers: int) -> None:
    for n in numbers:
        eventually(f"node {n} is ready", lambda n=n: cluster[n].http("/readyz") == (200, "serving\n"))


def voters(cluster: Cluster, via: int = 1) -> dict[int, dict]:
    return {one["id"]: one for one in cluster.json("quorum", "describe", via=via)["nodes"] if one["role"] != "OBSERVER"}


def write_orders_without_node_3(cluster: Cluster) -> None:
    cluster.stop(3)
    cluster.tool("topic", "create", "orders")
    cluster.produce("orders", RECORDS)
    cluster.stop(1, 2)


def expect_to_wait_for_node_1(cluster: Cluster) -> None:
    cluster.start(2, 3)
    eventually("node 2 names its loss", lambda: "the metadata log" in cluster[2].http("/readyz")[1])
    eventually("node 3 names the cause", lambda: "voter 2 has lost records" in cluster[3].http("/readyz")[1])
    cluster.start(1)
    wait_until_ready(cluster, 1, 2, 3)
    cluster.expect_records("orders", RECORDS)
    cluster.kill(1)
    cluster.tool("topic", "create", "later", "-r", 2)


def deleted_segments(cluster: Cluster) -> None:
    cluster.form()
    write_orders_without_node_3(cluster)
    for segment in cluster[2].data.glob("__cluster_metadata-0/*.log"):
        segment.unlink()
    expect_to_wait_for_node_1(cluster)


def restored_disk(cluster: Cluster) -> None:
    cluster.form()
    cluster.stop(2)
    backup = shutil.copytree(cluster[2].data, cluster.directory / "backup")
    cluster.start(2)
    wait_until_ready(cluster, 2)
    cluster.tool("topic", "create", "seen-by-all")
    cluster.wait_until_healthy()
    write_orders_without_node_3(cluster)
    cluster.wipe(2)
    backup.rename(cluster[2].data)
    expect_to_wait_for_node_1(cluster)


def restored_from_before_the_cluster_grew(cluster: Cluster) -> None:
    cluster.list_controllers(1)
    cluster.start(1)
    wait_until_ready(cluster, 1)
    cluster.stop(1)
    backup = shutil.copytree(cluster[1].data, cluster.directory / "backup")
    cluster.list_controllers(1, 2, 3)
    cluster.form()
    cluster.tool("topic", "create", "orders")
    cluster.produce("orders", RECORDS)
    cluster.stop(1)
    cluster.wipe(1)
    backup.rename(cluster[1].data)
    cluster.start(1)
    wait_until_ready(cluster, 1)
    assert sorted(voters(cluster)) == [1, 2, 3]
    cluster.expect_records("orders", RECORDS)


def damaged_log_is_fetched_again(cluster: Cluster) -> None:
    cluster.form()
    cluster.stop(2)
    segment = next(cluster[2].data.glob("__cluster_metadata-0/*.log"))
    content = bytearray(segment.read_bytes())
    content[80] ^= 1
    segment.write_bytes(content)
    cluster.start(2)
    wait_until_ready(cluster, 2)
    assert list(cluster[2].data.glob("__cluster_metadata-0.*-stray")), "the damaged files are kept"


def copy_of_a_running_voter(cluster: Cluster) -> None:
    cluster.form()
    original = cluster.controller()
    shutil.copytree(cluster[original].data, cluster[4].data)
    cluster[4].settings["node.id"] = original
    cluster.start(4)
    assert cluster[4].wait_for_end() != 0
    assert "is a copy of its data" in cluster[4].log()
    assert voters(cluster)[original]["endpoints"] == cluster[original].controller_address


def empty_node_with_the_id_of_a_voter(cluster: Cluster) -> None:
    cluster.form()
    for rival, original in ((4, cluster.controller()), (5, cluster.controller() % 3 + 1)):
        other = original % 3 + 1
        seat = voters(cluster, other)[original]["directory_id"]
        cluster[rival].settings["node.id"] = original
        cluster.start(rival)
        eventually("it notices the other", lambda rival=rival: "another node with the node.id" in cluster[rival].log())
        cluster.stop(original)
        throughout("the seat is kept", lambda o=original, v=other, s=seat: voters(cluster, v)[o]["directory_id"] == s, 6)
        cluster.kill(rival)
        cluster.start(original)
        wait_until_ready(cluster, original)


def disks_replaced_as_soon_as_ready(cluster: Cluster) -> None:
    cluster.form()
    cluster.tool("topic", "create", "orders")
    cluster.produce("orders", RECORDS)
    for n in (1, 2, 3):
        cluster.stop(n)
        cluster.wipe(n)
        cluster.start(n)
        wait_until_ready(cluster, n)
    cluster.expect_records("orders", RECORDS)


def wiped_without_id_is_not_ready_before_it_has_the_replicas(cluster: Cluster) -> None:
    cluster.settings["lost.broker.replacement.delay.ms"] = 12000
    cluster.form()
    cluster.tool("topic", "create", "orders")
    cluster.produce("orders", RECORDS)
    cluster.stop(3)
    cluster.wipe(3)
    cluster[3].settings["node.id"] = None
    cluster.start(3)
    eventually("it says what it waits for", lambda: "broker 3 is offline" in cluster[3].http("/readyz")[1])
    wait_until_ready(cluster, 3)
    assert sorted(voters(cluster)) == [1, 2, 4]
    assert 4 in cluster.partitions("orders")[0]["isr"]
    cluster.wait_until_healthy()
    cluster[4].settings["node.id"] = None
    cluster.start(4)
    wait_until_ready(cluster, 4)


def voter_without_the_role(cluster: Cluster) -> None:
    cluster.form()
    cluster.stop(3)
    cluster[3].roles = "broker"
    cluster.start(3)
    eventually("it says so", lambda: "cannot vote without the role" in cluster[3].http("/readyz")[1])
    assert not cluster.healthy()
    assert "node 3 cannot vote" in cluster.attempt("quorum", "describe").stderr
    cluster.tool("quorum", "remove", 3)
    wait_until_ready(cluster, 3)


sys.exit(run(deleted_segments, restored_disk, restored_from_before_the_cluster_grew, damaged_log_is_fetched_again,
             copy_of_a_running_voter, empty_node_with_the_id_of_a_voter, disks_replaced_as_soon_as_ready,
             wiped_without_id_is_not_ready_before_it_has_the_replicas, voter_without_the_role))
