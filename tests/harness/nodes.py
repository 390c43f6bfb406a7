"""Real brokers for tests/system/recovery and others: the shared file of docs/operate/clusters.md, default settings, three shards.

    def killed_together(cluster: Cluster) -> None:
        cluster.form()
        cluster.tool("topic", "create", "orders")
        cluster.produce("orders", range(500))
        cluster.kill(1, 2, 3)
        cluster.start(1, 2)
        cluster.expect_records("orders", range(500))

    sys.exit(run(killed_together))

Environment: PORT, the first of 40 ports (25400).
"""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from harness import BIN, ROOT
from harness.processes import Process, options_for, tributaryd
from harness.waiting import PATIENCE, eventually, throughout

__all__ = ["BIN", "PATIENCE", "PORT", "ROOT", "Cluster", "Node", "Settings", "eventually", "memory_mb", "run", "throughout"]
PORT = int(os.environ.get("PORT", "25400"))
Settings = dict[str, Any]


def memory_mb(pids: list[int]) -> float:
    """Without the program's code and the page cache."""
    return sum(int(re.findall(r"RssAnon:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) for pid in pids) * 1024 / 1e6


class Node:
    """One machine. Change its attributes before it starts. In `settings`, None leaves a setting out, such as node.id."""

    def __init__(self, number: int, directory: pathlib.Path) -> None:
        self.number = number
        self.host = "127.0.0.1"
        self.port = PORT + 3 * number  # for clients; the next two are for controllers and the admin port
        self.data = directory / str(number) / "data"
        self.more_data: list[pathlib.Path] = []  # further log directories
        self.output = directory / f"{number}.log"
        self.roles = "broker,controller"
        self.settings: Settings = {}
        self.files: list[pathlib.Path] = []  # YAML
        self.environment: dict[str, str] = {}
        self.wrapper: list[str] = []  # a command before the daemon's, which must exec it
        self.daemon = tributaryd()
        self.process: Process | None = None

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"

    @property
    def controller_address(self) -> str:
        return f"{self.host}:{self.port + 1}"

    @property
    def admin_address(self) -> str:
        return f"{self.host}:{self.port + 2}"

    def command(self, shared: Settings) -> list[str]:
        listeners = {"broker": f"CLIENTS://{self.address}", "controller": f"CONTROLLER://{self.controller_address}"}
        own = {"node.id": self.number, "process.roles": self.roles, "admin.listen": self.admin_address,
               "log.dirs": ",".join(map(str, [self.data, *self.more_data])),
               "listeners": ",".join(listeners[role] for role in self.roles.split(","))}
        return [*self.wrapper, str(self.daemon), *(f"--config={file}" for file in self.files), *options_for(own | shared | self.settings)]

    def start(self, shared: Settings) -> None:
        assert not self.runs(), f"node {self.number} runs already"
        self.data.parent.mkdir(exist_ok=True)
        self.process = Process(self.command(shared), self.output, self.environment)

    def runs(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def signal(self, number: int) -> None:
        if self.process is not None:
            self.process.send_signal(number)

    def wait_for_end(self) -> int:
        """Returns the exit code."""
        assert self.process is not None, f"node {self.number} has never started"
        try:
            return self.process.wait(PATIENCE)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"node {self.number} does not end") from None

    def log(self) -> str:
        """Of all its starts."""
        return self.output.read_text(errors="replace")

    def http(self, path: str, body: Any = None, method: str | None = None) -> tuple[int, str]:
        """Status and text of the admin port's answer; status 0 if there is none. With a body, the request is a POST of JSON."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.admin_address}{path}", data, method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=15) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            return 0, str(error)

    def metric(self, name: str) -> float:
        """The sum over all labels; or one series, if `name` has its labels."""
        lines = [line for line in self.http("/metrics")[1].splitlines() if line.startswith((name + " ", name + "{"))]
        assert lines, f"node {self.number} has no metric {name}"
        return sum(float(line.rsplit(" ", 1)[1]) for line in lines)


class Cluster:
    """cluster[n] is node n, for n from 0 to 12. `settings` is the file that all share; nodes 1 to 3 are its controllers."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory
        self.nodes: dict[int, Node] = {}
        self.cli = BIN / "tributary"
        self.options: list[str] = []  # of the tool, for every command
        self.settings: Settings = {
            "controller.listener.names": "CONTROLLER", "listener.security.protocol.map": "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "default.replication.factor": 3, "min.insync.replicas": 2, "network.threads": int(os.environ.get("SHARDS", "3"))}
        if "SHARING" in os.environ:
            self.settings["network.threads.sharing"] = os.environ["SHARING"]
        self.list_controllers(1, 2, 3)

    def __getitem__(self, number: int) -> Node:
        if number not in self.nodes:
            self.nodes[number] = Node(number, self.directory)
        return self.nodes[number]

    def list_controllers(self, *numbers: int) -> None:
        self.settings["controller.quorum.bootstrap.servers"] = ",".join(self[n].controller_address for n in numbers)

    # ---- processes and disks

    def form(self, *numbers: int, brokers_only: bool = False) -> None:
        """Starts these nodes, by default 1 to 3, and waits until the cluster is healthy with them."""
        numbers = numbers or (1, 2, 3)
        self.start(*numbers)
        self.wait_for_brokers(sum("broker" in node.roles for node in self.nodes.values() if node.runs()))
        self.wait_until_healthy(brokers_only=brokers_only)

    def start(self, *numbers: int) -> None:
        """Waits for nothing."""
        for n in numbers:
            self[n].start(self.settings)

    def kill(self, *numbers: int) -> None:
        """All at once: none of them sees another die."""
        self.pause(*numbers)
        self._end(numbers, signal.SIGKILL)

    def stop(self, *numbers: int) -> None:
        self._end(numbers, signal.SIGTERM)

    def pause(self, *numbers: int) -> None:
        for n in numbers:
            self[n].signal(signal.SIGSTOP)

    def resume(self, *numbers: int) -> None:
        for n in numbers:
            self[n].signal(signal.SIGCONT)

    def wipe(self, number: int) -> None:
        assert not self[number].runs(), f"node {number} still runs"
        shutil.rmtree(self[number].data)

    def running(self) -> list[int]:
        return sorted(n for n, node in self.nodes.items() if node.runs())

    def _end(self, numbers: Sequence[int], how: int) -> None:
        for n in numbers:
            self[n].signal(how)
        for n in numbers:
            self[n].wait_for_end()

    # ---- the command-line tool

    def command(self, *words: object, via: int | None = None) -> list[str]:
        """The command line that asks node `via`, or else the brokers that run."""
        asked = [n for n in self.running() if "broker" in self[n].roles] if via is None else [via]
        return [str(self.cli), "-X", ",".join(self[n].address for n in asked or [1]), *self.options, *map(str, words)]

    def attempt(self, *words: object, via: int | None = None, text: str = "",
                patience: float = PATIENCE) -> subprocess.CompletedProcess[str]:
        """Runs `tributary` with `text` as its input. It may fail, but it must end."""
        try:
            return subprocess.run(self.command(*words, via=via), input=text, capture_output=True, text=True, timeout=patience)
        except subprocess.TimeoutExpired as late:
            raise AssertionError(f"tributary {' '.join(map(str, words))} does not end: {late.stderr!r}") from None

    def tool(self, *words: object, **how: Any) -> str:
        """Like attempt(), but it must succeed. Returns its output."""
        done = self.attempt(*words, **how)
        assert done.returncode == 0, f"tributary {' '.join(map(str, words))}: exit code {done.returncode}: {done.stdout}{done.stderr}"
        return done.stdout

    def json(self, *words: object, **how: Any) -> Any:
        """The command's JSON, whatever its exit code."""
        done = self.attempt(*words, "--output", "json", **how)
        assert done.stdout.strip(), f"tributary {' '.join(map(str, words))}: exit code {done.returncode}: {done.stderr}"
        return json.loads(done.stdout)

    def partitions(self, topic: str, via: int | None = None) -> list[dict[str, Any]]:
        """Each has leader, epoch, replicas, isr and end_offset. A broker may learn of a new topic a moment after another."""
        topics = eventually(f"there is a topic {topic}", lambda: self.json("topic", "describe", topic, "--timeout", "5s", via=via), 3)
        return list(topics[0]["partitions"])

    def controller(self) -> int:
        """The id of the active controller; waits for one."""
        def leader() -> list[int]:
            found = self.json("quorum", "describe", "--timeout", "5s")["leader"]
            return [] if found is None or found < 0 else [found]
        return eventually("a controller is active", leader)[0]

    def healthy(self, via: int | None = None) -> bool:
        return self.attempt("cluster", "health", "--timeout", "5s", via=via).returncode == 0

    def wait_until_healthy(self, patience: float = PATIENCE, brokers_only: bool = False) -> None:
        options = ["--brokers-only"] if brokers_only else []
        eventually("the cluster is healthy", lambda: self.tool("cluster", "health", "--timeout", "5s", *options), patience)

    def wait_for_brokers(self, count: int) -> None:
        eventually(f"{count} brokers run",
                   lambda: sum(one["state"] == "RUNNING" for one in self.json("broker", "list", "--timeout", "5s")) == count)

    # ---- records whose values are numbers

    def produce(self, topic: str, numbers: Iterable[int], partition: int = 0, via: int | None = None) -> None:
        """Returns when all are acknowledged, with acks=all."""
        self.tool("produce", topic, "-p", partition, via=via, text="".join(f"{n}\n" for n in numbers))

    def read(self, topic: str, partition: int = 0, via: int | None = None) -> list[int]:
        values = self.tool("consume", topic, "-p", partition, "-o", ":end", "-f", r"%v\n", "--timeout", "5s", via=via)
        return [int(n) for n in values.split()]

    def expect_records(self, topic: str, numbers: Iterable[int], partition: int = 0) -> None:
        """Waits until the partition has exactly these."""
        expected = list(numbers)

        def alike() -> bool:
            found = self.read(topic, partition)
            assert found == expected, f"it has {len(found)} records; missing: {sorted(set(expected) - set(found))[:5]}"
            return True
        eventually(f"{topic}-{partition} has its {len(expected)} records", alike)


def run(*scenarios: Callable[[Cluster], None]) -> int:
    """Gives each scenario a cluster that has not started, and returns the exit code. Arguments of the program choose scenarios by name.
    A scenario that fails keeps its folder."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    chosen = [one for one in scenarios if one.__name__ in sys.argv[1:] or len(sys.argv) == 1]
    failed = [one for one in chosen if not _passes(one)]
    print(f"{len(chosen) - len(failed)} passed, {len(failed)} failed")
    return 1 if failed or not chosen else 0


def _passes(scenario: Callable[[Cluster], None]) -> bool:
    cluster = Cluster(pathlib.Path(tempfile.mkdtemp(prefix=f"{scenario.__name__}.")))
    began = time.monotonic()
    try:
        scenario(cluster)
    except Exception:
        traceback.print_exc(file=sys.stdout)
        for log in sorted(cluster.directory.glob("*.log")):
            print(f"---- the end of {log}", *log.read_text(errors="replace").splitlines()[-12:], sep="\n")
        print(f"FAIL {scenario.__name__}: logs and data are in {cluster.directory}", flush=True)
        return False
    finally:
        cluster.kill(*cluster.running())
    shutil.rmtree(cluster.directory, ignore_errors=True)  # a scenario may have mounted disks there
    print(f"PASS {scenario.__name__} ({time.monotonic() - began:.0f} s)", flush=True)
    return True
