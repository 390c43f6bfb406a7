"""A quorum of Apache Kafka's controllers on one node of the network."""
import base64
import os
import pathlib
import subprocess
import uuid

from harness.network import address
from harness.waiting import Failure, until

NODE = 10
CONTROLLERS = 3
FIRST_ID = 3000
READY = "Kafka Server started"
# Only the levels that are built: the brokers would refuse to join.
FEATURES = [word for name in ("group", "transaction", "share", "streams") for word in ("--feature", f"{name}.version=0")]
LOGGING = """<Configuration><Appenders><Console name="o"><PatternLayout pattern="%d %p %c %m%n"/></Console></Appenders>
<Loggers><Logger name="kafka.server.KafkaRaftServer" level="info"/><Root level="warn"><AppenderRef ref="o"/></Root></Loggers></Configuration>
"""


def new_id():
    return "A" + base64.urlsafe_b64encode(uuid.uuid4().bytes).decode().rstrip("=")[1:]


class Quorum:
    faults_left_out = ()
    cluster = None  # of brokers under these controllers

    def __init__(self, directory, network, jars, port):
        self.directory, self.network = directory, network
        self.ids = list(range(FIRST_ID, FIRST_ID + CONTROLLERS))
        self.endpoints = {one: f"{address(NODE)}:{port + i}" for i, one in enumerate(self.ids)}
        self.java = ["java", "-Xms128m", "-Xmx384m", "-XX:+UseSerialGC", f"-Dlog4j2.configurationFile={directory}/log4j2.xml", "-cp", f"{jars}/*"]
        self.processes = {}

    def options(self):
        """For tests/interop/cluster."""
        return ["--quorum", str(self.directory)]

    @staticmethod
    def properties(_, listener):
        return {"listeners": listener}

    def start(self):
        self.directory.mkdir()
        (self.directory / "log4j2.xml").write_text(LOGGING)
        # tests/interop/cluster reads these two
        (self.directory / "cluster.id").write_text(new_id() + "\n")
        (self.directory / "bootstrap.controllers").write_text(",".join(self.endpoints.values()) + "\n")
        voters = ",".join(f"{one}@{self.endpoints[one]}:{new_id()}" for one in self.ids)
        formats = [self._format(one, voters) for one in self.ids]
        for process in formats:
            if process.wait():
                raise Failure(f"a controller's directory was not formatted:\n{process.stdout.read()}")
        for one in self.ids:
            self._launch(one)
        for one in self.ids:
            self._wait_ready(one)

    def _node(self, _):
        return NODE

    def _roles(self, one):
        return ["process.roles=controller", f"listeners=CONTROLLER://{self.endpoints[one]}"]

    def _format(self, one, voters):
        base = os.environ.get("BASE_PROPERTIES")  # as for tests/interop/cluster
        self._file(one, "properties").write_text("\n".join([
            *self._roles(one), f"node.id={one}",
            f"controller.quorum.bootstrap.servers={','.join(self.endpoints.values())}", "controller.listener.names=CONTROLLER",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT", f"log.dirs={self.directory}/{one}",
            "default.replication.factor=3", "min.insync.replicas=2", "offsets.topic.replication.factor=3",
            pathlib.Path(base).read_text() if base else ""]))
        cluster = (self.directory / "cluster.id").read_text().strip()
        return subprocess.Popen([*self.java, "-XX:TieredStopAtLevel=1", "kafka.tools.StorageTool", "format", "--initial-controllers", voters,
                                 *FEATURES, "-t", cluster, "-c", str(self._file(one, "properties"))],
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def _file(self, one, ending):
        return self.directory / f"{one}.{ending}"

    def _launch(self, one):
        with open(self._file(one, "out"), "ab") as out:
            command = [*self.network.command(self._node(one)), *self.java, "kafka.Kafka", str(self._file(one, "properties"))]
            self.processes[one] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)

    def _ready(self, one):
        if self.processes[one].poll() is not None:
            raise Failure(f"controller {one} ended: {self._file(one, 'out').read_text()[-2000:]}")
        return READY in self._file(one, "out").read_text()

    def _wait_ready(self, one):
        until(f"controller {one} is ready", 120, lambda: self._ready(one))

    def kill(self, one):
        self.processes[one].kill()
        self.processes[one].wait()

    def resume(self, *ids):
        for one in ids:
            self._file(one, "out").rename(self._file(one, "out.before"))  # or it would be ready already
            self._launch(one)
        for one in ids:
            self._wait_ready(one)
