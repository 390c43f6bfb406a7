"""Brokers in network namespaces of their own, and clients with default settings that write and read while a line is cut."""
import contextlib
import itertools
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from harness import namespaces
from harness.network import Network, address
from harness.nodes import Cluster, eventually

CONTROLLER, BROKERS = 4, (1, 2, 3)


def enter_network() -> Network:
    """Runs this program again in namespaces of its own, and returns only there."""
    namespaces.enter()
    return Network([*BROKERS, CONTROLLER])


def form(cluster: Cluster, network: Network, own_controller: bool = False) -> None:
    """Three brokers. They are their own controllers, or node 4 is."""
    network.heal()
    numbers = (*BROKERS, CONTROLLER) if own_controller else BROKERS
    for n in numbers:
        cluster[n].host, cluster[n].wrapper = address(n), network.command(n)
        if own_controller:
            cluster[n].roles = "controller" if n == CONTROLLER else "broker"
    cluster.list_controllers(*([CONTROLLER] if own_controller else BROKERS))
    cluster.form(*numbers)


def create_led_by(cluster: Cluster, topic: str, leader: int) -> int:
    """Returns the partition that this broker leads."""
    cluster.tool("topic", "create", topic, "-p", 3)
    return [one["leader"] for one in cluster.partitions(topic)].index(leader)


class Client:
    """A process that prints a line with `mark` for each record that it has written or read."""

    def __init__(self, command: Sequence[object], mark: bytes) -> None:
        self.process = subprocess.Popen([str(word) for word in command], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, bufsize=0)
        self.times: list[float] = []
        self.said = b""
        threading.Thread(target=self._listen, args=(mark,), daemon=True).start()

    def _listen(self, mark: bytes) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            if mark in line:
                self.times.append(time.monotonic())
            else:
                self.said = line

    def wait_for(self, number: int, what: str, patience: float) -> None:
        def has_it() -> bool:
            assert len(self.times) > number, f"it has {len(self.times)} of {number + 1} records, and said {self.said!r}"
            return True
        eventually(what, has_it, patience)

    def end_of_longest_pause(self, since: float) -> float:
        times = [since, *(one for one in self.times if one > since)]
        return max(itertools.pairwise(times), key=lambda pause: pause[1] - pause[0])[1]


class Traffic:
    """A producer that gets ten records a second, and a consumer of them."""

    def __init__(self, producer: Client, consumer: Client) -> None:
        self.producer, self.consumer = producer, consumer
        self.sent = 0
        threading.Thread(target=self._feed, daemon=True).start()

    def _feed(self) -> None:
        assert self.producer.process.stdin
        with contextlib.suppress(BrokenPipeError):
            while True:
                self.producer.process.stdin.write(b"%01100d\n" % self.sent)  # kcat waits for 1,024 bytes
                self.sent += 1
                time.sleep(0.1)

    def wait_for(self, number: int, patience: float) -> None:
        """Until that record is acknowledged and read."""
        self.producer.wait_for(number, "the producer writes", patience)
        self.consumer.wait_for(number, "the consumer reads", patience)

    def outlast_cut(self, patience: float) -> None:
        """Waits for a record that is sent three seconds from now: a cut may take a moment to stop writes."""
        self.wait_for(self.sent + 30, patience)


Clients = Callable[[str, str, int], tuple[Client, Client]]  # for an address, a topic and a partition


def kcat(bootstrap: str, topic: str, partition: int) -> tuple[Client, Client]:
    """-E: kcat itself would end when it has lost all its connections."""
    common = ["kcat", "-E", "-b", bootstrap, "-t", topic, "-p", partition]
    return (Client([*common, "-P", "-vvv"], b"Message delivered"),
            Client([*common, "-C", "-u", "-o", "beginning", "-f", r"record %o\n"], b"record "))


@contextlib.contextmanager
def traffic(clients: Clients, bootstrap: str, topic: str, partition: int) -> Iterator[Traffic]:
    """Begins when both clients work."""
    running = Traffic(*clients(bootstrap, topic, partition))
    try:
        running.wait_for(0, 120)
        running.wait_for(running.sent, 120)
        yield running
    finally:
        for client in (running.producer, running.consumer):
            client.process.kill()
            client.process.wait()
