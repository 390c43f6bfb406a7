"""Topics whose records are in the bucket of bucket.py, for the programs that test the readers of the archive."""
import subprocess
import time

from harness.bucket import Bucket, offsets_of
from harness.nodes import Cluster, eventually

HOUR = 3600_000
BEGIN = int(time.time() * 1000) - 24 * HOUR
TIERED = ("-c", "remote.storage.enable=true", "-c", "local.retention.ms=1", "-c", "segment.ms=1000")


def start_alone(cluster: Cluster, number: int = 1) -> None:
    """Starts a node that is a cluster of its own."""
    cluster.settings = {name: value for name, value in cluster.settings.items()
                        if name.startswith(("tributary.", "log.", "rack.", "network."))}
    node = cluster[number]
    node.settings["listeners"] = f"PLAINTEXT://{node.address}"
    cluster.start(number)
    eventually("the node is ready", lambda: node.http("/readyz")[0] == 200)


def hour(number: float) -> int:
    return BEGIN + int(number * HOUR)


def write_hour(cluster: Cluster, topic: str, number: int, partition: int = 0) -> None:
    """Writes one batch with the offsets from 100 * number on. Their values are their offsets, and they are `number` hours after BEGIN."""
    lines = "".join(f"{hour(number) + n} {100 * number + n}\n" for n in range(100))
    cluster.tool("produce", topic, "-p", partition, "-f", r"%d %v\n", text=lines)


def fill(cluster: Cluster, bucket: Bucket, topic: str, hours: int = 4, partition: int = 0) -> None:
    """Each hour gets objects of its own."""
    for number in range(hours):
        write_hour(cluster, topic, number, partition)
        bucket.wait_for(topic, 100 * number + 100, partition)


def leave_disks(cluster: Cluster, topic: str, end: int, partition: int = 0) -> None:
    """Waits until no disk has records below `end`."""
    def have_left() -> bool:
        return all(int(log.stem) >= end for log in cluster.directory.glob(f"*/data/{topic}-{partition}/*.log"))
    eventually(f"{topic}-{partition} has left the disks", have_left)


def objects_of(bucket: Bucket, topic: str, number: int, partition: int = 0) -> list[str]:
    return [key for key in bucket.segments(topic, partition) if offsets_of(key).start // 100 == number]


def lose(bucket: Bucket, topic: str, number: int, partition: int = 0) -> dict[str, bytes]:
    """Removes the objects of that hour, and returns them."""
    return {key: bucket.objects.pop(key) for key in objects_of(bucket, topic, number, partition)}


def says(done: subprocess.CompletedProcess[str], code: int, *texts: str) -> None:
    assert done.returncode == code and all(text in done.stderr for text in texts), \
        f"{done.args[3:]}: expected exit code {code} and {texts}, got {done.returncode}: {done.stderr}"


def topics(cluster: Cluster) -> list[str]:
    return sorted(one["name"] for one in cluster.json("topic", "list"))


def status_says(cluster: Cluster, code: int, *texts: str) -> None:
    def has_said() -> bool:
        says(cluster.attempt("archive", "status"), code, *texts)
        return True
    eventually(f"the status ends with {code}", has_said)


def verifies(cluster: Cluster, *words: str) -> None:
    eventually("the archive is complete", lambda: cluster.tool("archive", "verify", *words))
