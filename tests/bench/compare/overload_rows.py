"""Three brokers beyond their usual work: more load than they can take, and 100,000 replicas."""
import json
import os
import subprocess
import time
from collections.abc import Callable

from harness.members import Member
from harness.waiting import until

from compare import machine, subjects
from compare.cluster import IDS
from compare.quorum_rows import LargeQuorum, Quorum
from compare.rows import Figure, Row

OURS = (subjects.join(subjects.OURS, 3),)
TROUBLES = ("this node is the active controller", "fencing broker", "shrinking ISR")


def tool(cluster: Quorum, *words: str) -> subprocess.CompletedProcess[str]:
    program = cluster.loadgen_program.with_name("tributary")
    return subprocess.run([program, "-X", f"127.0.0.1:{cluster.port}", *words], capture_output=True, text=True, check=False)


def seconds_to_health(cluster: Quorum) -> float:
    began = time.monotonic()
    until("the cluster is healthy", lambda: tool(cluster, "cluster", "health").returncode == 0, 300)
    return time.monotonic() - began


def logged(cluster: Quorum, *texts: str) -> int:
    return sum(Member(cluster.directory, one).output.read_text().count(text) for one in IDS for text in texts)


def rate_of(result: dict) -> float:
    return result["sent"]["requests"] / result["seconds"]


def rest(cluster: Quorum) -> None:
    seconds_to_health(cluster)
    os.sync()
    if not cluster.quick:
        machine.touch_memory(6 << 30)


def flood(acks: int) -> Callable:
    """200 producers offer three times the peak. One more sends a little, and is timed. What was offered is all sent in the end.

    The requests are small. With large ones the peak would be that of the page cache, and the flood would measure the disk.
    The peak is that of the best of four ways to send, and lasts as long as the flood: a short one would leave work for later.
    """
    def measure(cluster: Quorum) -> dict:
        seconds = 0.3 if cluster.quick else 8
        for topic in ("bench", "light"):
            cluster.create(topic, 12)
        load = {"topic": "bench", "partitions": 12, "batch_bytes": 400, "acks": acks}
        rates = {(count, depth): rate_of(cluster.loadgen("produce", seconds=seconds / 8, connections=count, depth=depth, **load))
                 for count, depth in ((4, 16), (32, 16), (200, 5), (200, 32))}
        count, depth = max(rates, key=rates.__getitem__)
        rest(cluster)
        peak = rate_of(cluster.loadgen("produce", seconds=3 * seconds, connections=count, depth=depth, **load))
        rest(cluster)
        before, most_kb = logged(cluster, *TROUBLES), 0
        light = cluster.loadgen_started("produce", topic="light", partitions=12, rate=20, seconds=2 * seconds, acks=-1)
        with cluster.loadgen_started("produce", rate=3 * peak, seconds=seconds, connections=200, **load) as heavy:
            while heavy.poll() is None:
                most_kb = max(most_kb, machine.memory_kb(cluster.pid)["rss_kb"])
                time.sleep(0.5)
            flooded = json.loads(heavy.stdout.read())
        healthy, timed = seconds_to_health(cluster), json.loads(light.communicate()[0])["sent"]
        return {"peak": peak, "flooded": rate_of(flooded), "troubles": logged(cluster, *TROUBLES) - before, "healthy": healthy,
                "rss_kb": most_kb, "errors": flooded["sent"]["errors"] + timed["errors"], "light_p99": timed["latency_us"]["p99"]}
    return measure


def flood_row(name: str, title: str, measure: Callable) -> Row:
    figures = [Figure("peak", "requests/s at the peak"), Figure("flooded", "requests/s in the flood", 0.9, peer="peak", at_least=True),
               Figure("troubles", "elections, fencings and ISR shrinks", absolute=0), Figure("errors", "errors", absolute=0),
               Figure("healthy", "s to health", absolute=10), Figure("rss_kb", "MB of the leader", shift=1 / 1024),
               Figure("light_p99", "ms p99 of a light producer", shift=1e-3)]
    return Row(name, title, measure, figures, kind=Quorum, alone=True, subjects=OURS, group="flood")


def leaders(cluster: Quorum, asked: str) -> set[int]:
    address = f"127.0.0.1:{cluster.port + 3 * IDS.index(asked)}"
    listed = json.loads(subprocess.run(["kcat", "-b", address, "-L", "-J"], capture_output=True, check=True, timeout=60).stdout)
    return {partition["leader"] for topic in listed["topics"] for partition in topic["partitions"]}


def many_replicas(cluster: Quorum) -> dict:
    """The failover ends when a producer of twelve further partitions writes to all of them again, and all others have a new leader."""
    began, each = time.monotonic(), 20 if cluster.quick else 3334
    for number in range(10):
        tool(cluster, "topic", "create", f"many-{number}", "-p", str(each), "-r", "3").check_returncode()
    tool(cluster, "topic", "create", "failover", "-p", "12", "-r", "3").check_returncode()
    seconds_to_health(cluster)
    found = {"creation": time.monotonic() - began, "rss_kb": max(machine.memory_kb(pid)["rss_kb"] for pid in cluster.pids)}
    victim = next(one for one in IDS[1:] if int(one) != json.loads(tool(cluster, "quorum", "describe", "--output=json").stdout)["leader"])
    command = [cluster.loadgen_program.with_name("failover_gaps"), "--bootstrap", f"127.0.0.1:{cluster.port}", "--interval-us", "5000"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as writer:
        time.sleep(1)  # it has all its connections
        cluster.crash(victim)
        print(file=writer.stdin, flush=True)
        found["failover"] = float(writer.stdout.readline().split()[-1]) / 1000
        if leaders(cluster, "1") & {-1, int(victim)}:
            raise RuntimeError(f"{cluster.kind}: some partitions have no new leader")
        writer.communicate()
    began = time.monotonic()
    cluster.resume(victim)
    cluster.crashed.remove(victim)
    found["start"] = time.monotonic() - began
    found["in_sync"] = found["start"] + seconds_to_health(cluster)
    return found | {"fenced": logged(cluster, "no heartbeat in time")}


OVERLOAD_ROWS = [
    flood_row("flood", "three times the load that three brokers can take: small requests, acks=all", flood(-1)),
    flood_row("flood-acks-1", "the same with acks=1", flood(1)),
    Row("many-replicas", "three nodes with 100,000 replicas, and one is killed", many_replicas,
        [Figure("creation", "s to create them"), Figure("rss_kb", "MB of a node", shift=1 / 1024), Figure("failover", "s of failover"),
         Figure("start", "s to start after the kill"), Figure("in_sync", "s until all are in sync"),
         Figure("fenced", "live brokers fenced", absolute=0)], kind=LargeQuorum, pin=False, alone=True, subjects=OURS),
]
