"""Runs single nodes, the CLI and the Python client."""
import dataclasses
import json
import pathlib
import subprocess
import sys
import urllib.request
from collections.abc import Iterable
from typing import Any

from harness import BIN
from harness.libraries import installed
from harness.processes import Daemon
from harness.waiting import PATIENCE, Failure

PORT = 27092  # of a single node; the next two are its admin port and its schema registry
PIP = ["confluent-kafka==2.16.2"]

# The data gets older with every day, so offsets must not expire, and retention must not begin during a run.
SINGLE_NODE = """\
node.id: 1
offsets.topic.replication.factor: 1
offsets.topic.num.partitions: 5
transaction.state.log.replication.factor: 1
transaction.state.log.min.isr: 1
share.coordinator.state.topic.replication.factor: 1
share.coordinator.state.topic.min.isr: 1
log.segment.bytes: 1MiB
offsets.retention.minutes: 52560000
log.initial.task.delay.ms: 3600000
"""


def attempt(*command: object, text: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(list(map(str, command)), input=text, capture_output=True, encoding="utf-8", timeout=2 * PATIENCE)


def output(*command: object, text: str = "") -> str:
    done = attempt(*command, text=text)
    if done.returncode != 0:
        raise Failure(f"{' '.join(done.args)}: exit code {done.returncode}: {done.stderr or done.stdout}")
    return done.stdout


def http(port: int, path: str, body: Any = None, method: str | None = None) -> str:
    """With a body, the request is a POST of JSON."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", data, {"Content-Type": "application/json"}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=PATIENCE) as response:
        return response.read().decode()


def launch(file: pathlib.Path, settings: str) -> Daemon:
    """Writes the settings to the file, and does not wait for the node."""
    file.write_text(settings)
    return Daemon(["--config", file], file.with_suffix(".log"))


def start_node(data: pathlib.Path, more: str = "", port: int = PORT, protocol: str = "PLAINTEXT") -> Daemon:
    own = f"listeners: {protocol}://127.0.0.1:{port}\nadmin.listen: 127.0.0.1:{port + 1}\nlog.dirs: {data}\n"
    return launch(data.with_suffix(".yaml"), own + SINGLE_NODE + more).ready()


@dataclasses.dataclass(frozen=True)
class Cli:
    port: int = PORT
    options: tuple[object, ...] = ()  # for every command

    def command(self, *words: object) -> list[object]:
        return [BIN / "tributary", *words, "-X", f"127.0.0.1:{self.port}", "--timeout", f"{PATIENCE:g}s", *self.options]

    def run(self, *words: object, lines: Iterable[str] = ()) -> str:
        return output(*self.command(*words), text="".join(f"{line}\n" for line in lines))

    def json(self, *words: object) -> Any:
        return json.loads(self.run(*words, "--output", "json"))

    def read(self, topic: str, *options: str) -> list[str]:
        return self.run("consume", topic, "-o", ":end", *options).splitlines()


def client_python() -> pathlib.Path:
    """An interpreter with confluent-kafka."""
    return installed("released/python", PIP, [sys.executable, "-m", "venv", "."], ["bin/pip", "install", "--quiet", *PIP]) / "bin/python"


def run_client(file: str) -> None:
    output(client_python(), pathlib.Path(__file__).with_name(file), f"127.0.0.1:{PORT}")
