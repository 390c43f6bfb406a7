"""A region of three closed brokers in three zones, its producers, and a centre that mirrors their topics."""
import contextlib
import json
import pathlib
import ssl
import subprocess
from collections.abc import Iterator

from accounting import PARTITIONS, lost
from harness import kafka
from harness.network import Network, address, ip, link_address
from harness.nodes import Cluster, Node, Settings, eventually
from harness.secured import Certificates, client_file, login, node_settings, properties
from producers import Producer, all_producers, wait_for_all

BROKERS, CENTRE = (1, 2, 3), 4


class KafkaNode(Node):
    def command(self, shared: Settings) -> list[str]:
        """Formats an empty disk."""
        file = self.data.with_name("server.properties")
        file.write_text("".join(word.removeprefix("--set=") + "\n" for word in super().command(shared) if word.startswith("--set=")))
        if not self.data.exists():
            subprocess.run(kafka.format_command(file, "AYearOfEvents000000000"), check=True, stdout=subprocess.DEVNULL)
        return [*self.wrapper, *kafka.java(kafka.COLLECTOR, "kafka.Kafka", file)]


class Region:
    def __init__(self, folder: pathlib.Path, jars: str, is_kafka: bool, settings: Settings) -> None:
        self.folder, self.is_kafka = folder, is_kafka
        self.network = Network([*BROKERS, CENTRE])
        self.certificates = Certificates(folder / "tls")
        self.keystore = self._issue("node")
        self.producers = all_producers(folder, jars)
        self.cluster, self.centre = Cluster(folder), Cluster(folder)
        if is_kafka:
            self.cluster.nodes = {n: KafkaNode(n, folder) for n in BROKERS}
        for n in (*BROKERS, CENTRE):
            node = (self.centre if n == CENTRE else self.cluster)[n]
            node.host, node.wrapper, node.settings["broker.rack"] = address(n), self.network.command(n), f"zone-{n}"
            # As behind a router: no failing ARP tells the clients that a machine is gone.
            ip("neighbour", "replace", address(n), "lladdr", link_address(n), "dev", "bridge", "nud", "permanent")
        self.bootstrap = ",".join(self.cluster[n].address for n in BROKERS)
        self.cluster.list_controllers(*BROKERS)
        self.cluster.settings |= node_settings(self.keystore, ["CLIENTS"]) | {"inter.broker.listener.name": "CLIENTS"} | settings
        if is_kafka:
            self.cluster.settings["controller.quorum.voters"] = ",".join(f"{n}@{self.cluster[n].controller_address}" for n in BROKERS)
            del self.cluster.settings["controller.quorum.bootstrap.servers"]
        self.cluster.options = login(self.cluster, "admin")
        self.centre.settings = self._link() | {"listeners": f"PLAINTEXT://{self.centre[CENTRE].address}"}

    def _issue(self, name: str) -> pathlib.Path:
        issued = self.certificates.make("node", ",".join(f"IP:{address(n)}" for n in BROKERS))
        return issued.rename(issued.with_name(f"{name}.store"))

    def _link(self) -> Settings:
        lines = client_file(self.folder, "admin").read_text() + properties({"hosts": ",".join(map(address, BROKERS))})
        link = {"bootstrap": self.bootstrap.split(","), "credentials": "region",
                "flows": [{"topics": [one.name for one in self.producers]}]}
        return {"tributary.link.region": json.dumps(link),
                **dict(f"tributary.credentials.region.{line}".split("=", 1) for line in lines.splitlines())}

    def start(self) -> None:
        self.cluster.start(*BROKERS)
        self.wait_until_whole()
        self.cluster.tool("topic", "create", *(one.name for one in self.producers), "-p", PARTITIONS)
        self.centre.start(CENTRE)
        for producer in self.producers:
            producer.start(self.folder, self.bootstrap)
        wait_for_all(self.producers, 0)
        wait_for_all(self.producers, 3)

    def wait_until_whole(self) -> None:
        eventually("all brokers answer", lambda: all(self.cluster.tool("cluster", "info", "--timeout", "5s", via=n) for n in BROKERS), 180)
        self.cluster.wait_for_brokers(len(BROKERS))
        self.cluster.wait_until_healthy(180)

    def settle(self) -> None:
        """Days pass between two events. Meanwhile the controller gives the partitions back to their first replicas."""
        self.wait_until_whole()
        eventually("the leaders are balanced",
                   lambda: self.cluster.attempt("topic", "elect", *(one.name for one in self.producers)).returncode == 0)
        wait_for_all(self.producers, 0.5)

    @contextlib.contextmanager
    def silent(self, node: int) -> Iterator[None]:
        """No packet reaches or leaves the machine, and no sender is told."""
        ip("link", "set", f"node{node}", "nomaster")
        yield
        ip("link", "set", f"node{node}", "master", "bridge")

    def change_certificate(self) -> None:
        self._issue("next").rename(self.keystore)
        new = (self.certificates.folder / "node.crt").read_text()
        for node in map(self.cluster.nodes.get, BROKERS):
            if self.is_kafka:
                self.cluster.tool("config", "set", "--broker", node.number, f"listener.name.clients.ssl.keystore.location={self.keystore}")
            eventually("the broker has the new certificate", lambda at=(node.host, node.port): ssl.get_server_certificate(at) == new)

    def copied(self) -> int:
        return _records(self.centre, self.producers)

    def wait_for_centre(self) -> None:
        written = _records(self.cluster, self.producers)
        eventually("the centre catches up", lambda: self.copied() >= written, 180)

    def read_back(self, producer: Producer) -> tuple[int, int]:
        """Returns how many acknowledged records the region or the centre lacks, and how many the region has twice."""
        here, there = ([int(n) for n in one.tool("consume", producer.name, "-o", ":end", "-f", r"%v\n").split()]
                       for one in (self.cluster, self.centre))
        return len(lost(producer.answers, here) | lost(producer.answers, there)), len(here) - len(set(here))


def _records(cluster: Cluster, producers: list[Producer]) -> int:
    return sum(partition["end_offset"] or 0 for one in producers for partition in cluster.partitions(one.name))
