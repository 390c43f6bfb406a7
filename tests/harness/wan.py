"""A link between two brokers over a wide-area network that has a delay and a bandwidth, and can be partitioned.

The copying broker and the proxy tests/system/fault/wan run in network namespaces of their own, so a partition drops packets as a real one
does. Call harness.namespaces.enter() first.
"""
import json
import pathlib
import subprocess
import threading
import time
from typing import Self

from harness import BIN, ROOT
from harness.clusters import OURS, Cluster
from harness.network import HUB, Network, address
from harness.waiting import until

MIB = 1 << 20
TARGET, ROUTER = 1, 2  # the source runs in the namespace of the program
PORT, WAN_PORT = 9092, 9095
SOURCE_PROPERTIES = f"""listeners=PLAINTEXT://127.0.0.1:{PORT},CONTROLLER://127.0.0.1:{PORT + 1},WAN://{address(HUB)}:{WAN_PORT}
advertised.listeners=PLAINTEXT://127.0.0.1:{PORT},WAN://{address(ROUTER)}:{PORT}
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,WAN:PLAINTEXT
"""
RECORDS_PER_SECOND = 100


class Wan:
    """`source_program` starts the source, with the verbs of tests/interop/cluster.

    The end of a `with` block stops the brokers, so that `work` can be removed. All other processes end with the namespaces.
    """

    def __init__(self, work: pathlib.Path, source_program: pathlib.Path | str = OURS) -> None:
        self._network = Network([TARGET, ROUTER])
        self.source = Cluster(source_program, work / "source", PORT, properties=SOURCE_PROPERTIES)
        self.target = Cluster(OURS, work / "target", PORT, properties=f"listeners=PLAINTEXT://{address(TARGET)}:{PORT}\n",
                              host=address(TARGET), wrapper=" ".join(self._network.command(TARGET)))
        proxy = [f"{ROOT}/tests/system/fault/wan", "--listen", address(ROUTER), f"{PORT}:{address(HUB)}:{WAN_PORT}"]
        self._proxy = subprocess.Popen([*self._network.command(ROUTER), *proxy], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self._proxy.stdout and self._proxy.stdout.readline(), "the proxy has not started"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.target.verb("stop")
        self.source.verb("stop")

    def shape(self, round_trip_ms: float, mbit: float = 0) -> None:
        """A bandwidth of 0 is unlimited."""
        print(f"delay {round_trip_ms / 2}\nrate {mbit}", file=self._proxy.stdin, flush=True)

    def cut(self) -> None:
        self._network.cut(TARGET, ROUTER)
        self._network.cut(ROUTER, TARGET)

    def heal(self) -> None:
        self._network.restore(TARGET, ROUTER)
        self._network.restore(ROUTER, TARGET)

    def link(self, name: str, *flows: dict[str, object]) -> None:
        definition = {"bootstrap": f"{address(ROUTER)}:{PORT}", "metadata_refresh_ms": 500, "flows": flows}
        self.target.tool("config", "set", "--broker-defaults", f"tributary.link.{name}={json.dumps(definition)}")

    def fill(self, topic: str, mebibytes: int, partitions: int = 1, create: bool = True) -> None:
        """Writes that much to the source."""
        command = [f"{BIN}/tributary_loadgen", "produce", "--broker", self.source.address, "--topic", topic,
                   "--partitions", str(partitions), "--create", str(int(create)), "--batch-bytes", "65536", "--records", "100",
                   "--requests", str(mebibytes * 16), "--depth", "4"]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    def backlog(self, topic: str) -> int:
        """The bytes that the target has yet to copy."""
        source, target = (sum(file.stat().st_size for file in cluster.directory.glob(f"1/{topic}-*/*.log"))
                          for cluster in (self.source, self.target))
        return source - target

    def peak_memory(self) -> int:
        """Of the target, in bytes."""
        status = pathlib.Path(f"/proc/{int((self.target.directory / '1.pid').read_text())}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) * 1024


class LiveTraffic:
    """Creates a topic in the source, and writes the time to it until finish(). Reads its mirror and the `other` topics in the target."""

    def __init__(self, wan: Wan, topic: str, *other: str) -> None:
        self.arrivals: dict[str, list[tuple[float, float]]] = {name: [] for name in (topic, *other)}  # when written, when read
        self._written: list[float] = []
        self._stop = threading.Event()
        wan.source.tool("topic", "create", topic, "-p", "1")
        until("the link has created its topics", lambda: all((wan.target.directory / f"1/{name}-0").exists() for name in self.arrivals))
        self._producer = subprocess.Popen([BIN / "tributary", "-X", wan.source.address, "produce", topic], stdin=subprocess.PIPE,
                                          stdout=subprocess.DEVNULL, text=True)
        self._consumer = subprocess.Popen([BIN / "tributary", "-X", wan.target.address, "consume", *self.arrivals, "-o", "start",
                                           "-f", "%t %v\n"], stdout=subprocess.PIPE, text=True)
        self._writer, self._reader = (threading.Thread(target=work, daemon=True) for work in (self._write, self._read))
        self._writer.start()
        self._reader.start()

    def _write(self) -> None:
        assert self._producer.stdin
        begin = time.monotonic()
        while not self._stop.wait(max(0, begin + len(self._written) / RECORDS_PER_SECOND - time.monotonic())):
            self._written.append(time.monotonic())
            print(self._written[-1], file=self._producer.stdin, flush=True)
        self._producer.stdin.close()

    def _read(self) -> None:
        for line in self._consumer.stdout or ():
            topic, written = line.split()
            self.arrivals[topic].append((float(written), time.monotonic()))

    def wait_for_new_record(self) -> None:
        """Until every topic has a record that was written after this call began."""
        begin = time.monotonic()
        until("a new record arrives", lambda: all(arrived and arrived[-1][0] > begin for arrived in self.arrivals.values()))

    def finish(self) -> None:
        """Checks that each record has arrived once, and in order."""
        self._stop.set()
        self._writer.join()
        assert self._producer.wait() == 0, "the producer has failed"
        until("the last record arrives", lambda: all(len(arrived) >= len(self._written) for arrived in self.arrivals.values()))
        self._consumer.kill()
        self._reader.join()
        for topic, arrived in self.arrivals.items():
            assert [written for written, _ in arrived] == self._written, f"{topic} has lost, duplicated or reordered records"
