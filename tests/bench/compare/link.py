"""A broker that copies topics of another cluster: by its own link, or by MirrorMaker 2 beside it. What is measured is the destination
side, the copier included; the source is the same for both and shares the load's core."""
import json
import os
import pathlib
import subprocess
import time

from harness.services import kafka_jars

from compare import machine
from compare.broker import Broker

ROOT = pathlib.Path(__file__).resolve().parents[3]
TRIBUTARY = ROOT / "build/release/bin/tributary"
SOURCE_PORT = 200  # above the destination's
MIRROR_MAKER = """clusters=src, dst
src.bootstrap.servers={source}
dst.bootstrap.servers={destination}
src->dst.enabled=true
src->dst.topics={topics}
src->dst.groups=
dst->src.enabled=false
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
config.storage.replication.factor=1
sync.topic.acls.enabled=false
emit.heartbeats.enabled=false
emit.checkpoints.enabled=false
refresh.topics.interval.seconds=5
tasks.max=2
"""


class Linked(Broker):
    """The destination, pinned as any broker is; source() and link() come after start()."""

    copier = None

    def start(self):
        super().start()
        self.from_port = self.port + SOURCE_PORT
        command = [str(ROOT / "tests/interop/cluster"), "start", str(self.directory / "source"), "--port", str(self.from_port)]
        subprocess.run(self._pinned(1, command), check=True, capture_output=True, timeout=60)

    def source(self, mode, **options):
        here, self.port = self.port, self.from_port
        try:
            return self.loadgen(mode, **options)
        finally:
            self.port = here

    def link(self, flow):
        """Begins to copy; `flow` is a link's, of which MirrorMaker 2 takes the topics."""
        if self.is_kafka:
            return self._start_mirror_maker(flow["topics"])
        definition = {"bootstrap": [f"127.0.0.1:{self.from_port}"], "flows": [flow], "metadata_refresh_ms": 1000}
        self._cli(self.port, "link", "create", "bench", "--file", "-", text=json.dumps(definition))
        return None

    def _start_mirror_maker(self, topics):
        jars = kafka_jars("connect-mirror")
        settings = self.directory / "mm2.properties"
        settings.write_text(MIRROR_MAKER.format(source=f"127.0.0.1:{self.from_port}", destination=f"127.0.0.1:{self.port}",
                                                topics="|".join(topics)))
        command = ["java", "-Xms256m", "-Xmx1g", f"-Dlog4j2.configurationFile={ROOT}/tests/interop/log4j2.xml", "-cp", f"{jars}/*",
                   "org.apache.kafka.connect.mirror.MirrorMaker", str(settings)]
        with open(self.directory / "mm2.out", "w") as log:
            self.copier = subprocess.Popen(self._pinned(0, command), stdout=log, stderr=subprocess.STDOUT, start_new_session=True)

    def _cli(self, port, *words, text=None):
        result = subprocess.run([str(TRIBUTARY), "-X", f"127.0.0.1:{port}", "--output", "json", *words], input=text, text=True,
                                capture_output=True, timeout=60)
        if result.returncode:
            raise RuntimeError(f"{self.kind}: {' '.join(words)}: {result.stderr.strip()}")
        return json.loads(result.stdout)

    def _ends(self, port, topic):
        return sum(p["end_offset"] for p in self._cli(port, "topic", "describe", topic)[0]["partitions"])

    def _copied(self, topic):
        """Offsets of the source that are done with."""
        if self.is_kafka:
            return self._ends(self.port, topic)
        partitions = self._cli(self.port, "link", "describe", "bench")["partitions"]
        return sum(p["position"] or 0 for p in partitions if p["source_topic"] == topic)

    def await_copied(self, topic):
        wanted, end = self._ends(self.from_port, topic), time.monotonic() + 600
        while time.monotonic() < end:
            try:
                if self._copied(topic) >= wanted:
                    return
            except RuntimeError:  # the topic is not there yet
                pass
            time.sleep(0.2)
        raise RuntimeError(f"{self.kind}: {topic} was not copied in 10 minutes")

    def cpu_seconds(self):
        return machine.cpu_seconds(self.pid) + (machine.cpu_seconds(self.copier.pid) if self.copier else 0)

    def remove(self):
        try:
            if self.copier:
                os.killpg(self.copier.pid, 9)
                self.copier.wait()
            subprocess.run([str(ROOT / "tests/interop/cluster"), "stop", str(self.directory / "source")], capture_output=True, timeout=60)
        finally:
            super().remove()
