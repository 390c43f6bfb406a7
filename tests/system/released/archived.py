"""A killed cluster of three keeps everything, also records that are only in its archive. An empty node restores the archived topics."""
import contextlib
import pathlib
import zipfile
from collections.abc import Iterator

from contents import describe, describe_topics, fill, topic_options
from fixtures import Json, compare, pack, unpack
from harness import nodes
from harness.bucket import NAME, Bucket
from harness.results import Result
from harness.waiting import eventually, until
from programs import Cli, launch, start_node

PORTS = {1: 27292, 2: 27392, 3: 27492}  # for clients; the next two are the admin port and the controller's
CLUSTER = Cli(PORTS[1])
NOT_ARCHIVED = "trimmed"


def archive_settings(bucket: Bucket) -> str:
    return f"""\
tributary.archive:
  interval.ms: 1000
  s3: {{bucket: {NAME}, region: us-east-1, endpoint: 'http://127.0.0.1:{bucket.server.server_port}', path.style: true}}
"""


def node_settings(home: pathlib.Path, number: int, bucket: Bucket) -> str:
    port = PORTS[number]
    controllers = ", ".join(f"127.0.0.1:{one + 2}" for one in PORTS.values())
    return f"""\
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers: [{controllers}]
listeners:
  - {{name: CLIENTS, host: 127.0.0.1, port: {port}}}
  - {{name: CONTROLLER, host: 127.0.0.1, port: {port + 2}}}
admin.listen: 127.0.0.1:{port + 1}
broker.rack: rack-{number}
default.replication.factor: 3
min.insync.replicas: 2
log.dirs: {home / str(number)}
log.retention.ms: -1
log.retention.check.interval.ms: 1000
log.initial.task.delay.ms: 0
offsets.topic.num.partitions: 5
offsets.retention.minutes: 52560000
{archive_settings(bucket)}\
  topics: ['codec-.*', compacted]
"""


@contextlib.contextmanager
def running_cluster(home: pathlib.Path, bucket: Bucket) -> Iterator[None]:
    """The end of the block kills all nodes at once."""
    with contextlib.ExitStack() as stack:
        daemons = [stack.enter_context(launch(home.parent / f"three-{n}.yaml", node_settings(home, n, bucket))) for n in PORTS]
        for daemon in daemons:
            daemon.ready()
        eventually("the cluster is healthy", lambda: CLUSTER.run("cluster", "health"))
        yield
        for daemon in daemons:
            daemon.kill()


def describe_cluster() -> Json:
    members = {"id": CLUSTER.json("cluster", "info")["cluster_id"],
               "brokers": sorted([broker["id"], broker["rack"]] for broker in CLUSTER.json("broker", "list")),
               "voters": sorted([node["id"], node["directory_id"]] for node in CLUSTER.json("quorum", "describe")["nodes"])}
    return describe(CLUSTER) | {"cluster": members}


def archived_topics(topics: Json) -> Json:
    return {name: topic for name, topic in topics.items() if name != NOT_ARCHIVED}


def digests(topics: Json) -> Json:
    return {"topics": {name: topic["sha256"] for name, topic in archived_topics(topics).items()}}


def fill_tiered_topic(home: pathlib.Path) -> None:
    CLUSTER.run("topic", "create", "tiered",
                *topic_options(1, "remote.storage.enable=true", "segment.bytes=1048576", "local.retention.bytes=1", "retention.ms=-1"))
    CLUSTER.run("produce", "tiered", "-z", "none", lines=(f"old record {i} {'.' * 100}" for i in range(40000)))
    until("the first segment is only in the archive", lambda: not any(home.glob("*/tiered-0/00000000000000000000.log")), patience=90)


def make(work: pathlib.Path, folder: pathlib.Path) -> Json:
    home = work / "three"
    home.mkdir()
    with Bucket(nodes.Cluster(work)) as bucket, running_cluster(home, bucket):
        fill(CLUSTER)
        fill_tiered_topic(home)
        for name, topic in archived_topics(describe_topics(CLUSTER)).items():
            for partition, _, end in topic["partitions"]:
                bucket.wait_for(name, end, partition)
        expected = describe_cluster()
    pack(home, folder / "three.tar.xz")
    with zipfile.ZipFile(folder / "bucket.zip", "w", zipfile.ZIP_LZMA) as objects:
        for key in bucket.keys():
            objects.writestr(key, bucket.objects[key])
    return expected


def check(work: pathlib.Path, folder: pathlib.Path, expected: Json) -> Iterator[Result]:
    unpack(folder / "three.tar.xz", work / "three")
    with Bucket(nodes.Cluster(work)) as bucket:
        with zipfile.ZipFile(folder / "bucket.zip") as objects:
            bucket.objects |= {key: objects.read(key) for key in objects.namelist()}
        with running_cluster(work / "three", bucket):
            yield from compare("three", expected, describe_cluster())
        with start_node(work / "empty", archive_settings(bucket)) as node:
            Cli().run("restore", "--all", "--cluster", expected["cluster"]["id"], "--wait")
            yield from compare("restored", digests(expected["topics"]), digests(describe_topics(Cli())))
            node.stop()
