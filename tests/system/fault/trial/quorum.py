"""A quorum of Apache Kafka's controllers on one node of the network."""
import pathlib

from harness import kafka, members
from harness.network import Network, address

NODE = 10
CONTROLLERS = 3
PATIENCE = 120
FEATURES = [word for name in ("group", "transaction", "streams") for word in ("--feature", f"{name}.version=0")]


class Quorum:
    faults_left_out = ()
    cluster = None  # of brokers under these controllers

    def __init__(self, directory: pathlib.Path, network: Network, jars: str, port: int) -> None:
        self.directory, self.network, self.jars = directory, network, pathlib.Path(jars)
        self.ids = list(range(members.FIRST_CONTROLLER, members.FIRST_CONTROLLER + CONTROLLERS))
        self.endpoints = {one: f"{address(NODE)}:{port + i}" for i, one in enumerate(self.ids)}
        self.nodes: dict[int, kafka.Node] = {}

    def options(self) -> list[str]:
        """For tests/interop/cluster."""
        return ["--quorum", str(self.directory)]

    @staticmethod
    def properties(_: int, listener: str) -> dict[str, str]:
        return {"listeners": listener}

    def start(self) -> None:
        self.directory.mkdir()
        for one in self.ids:
            node = self.nodes[one] = kafka.Node(self.directory, one)
            node.wrapper, node.flags, node.classes = self.network.command(self._node(one)), "-Xms128m -Xmx384m -XX:+UseSerialGC", self.jars
            kafka.configure(node, self._roles(one) | {
                "controller.quorum.bootstrap.servers": ",".join(self.endpoints.values()),
                "default.replication.factor": 3, "min.insync.replicas": 2, "offsets.topic.replication.factor": 3})
        kafka.found(self.directory, list(self.nodes.values()), {self.nodes[one]: self.endpoints[one] for one in self.ids}, FEATURES)
        self.resume(*self.ids)

    def _node(self, _: int) -> int:
        return NODE

    def _roles(self, one: int) -> dict[str, str]:
        return {"process.roles": "controller", "listeners": f"CONTROLLER://{self.endpoints[one]}"}

    def kill(self, one: int) -> None:
        self.nodes[one].signal("KILL")
        self.nodes[one].wait_for_end(PATIENCE)

    def resume(self, *ids: int) -> None:
        kafka.launch([self.nodes[one] for one in ids], PATIENCE)
