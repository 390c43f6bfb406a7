"""The processes of the scene: brokers, clients and an object store, all on loopback."""
import contextlib
import json
import pathlib
import signal
import subprocess
import urllib.request
from collections.abc import Callable
from typing import Any

from harness import BIN
from harness.processes import Daemon, Process
from harness.waiting import until

STORE_KEYS = {"AWS_ACCESS_KEY_ID": "scene", "AWS_SECRET_ACCESS_KEY": "scene"}
PATIENCE = 120


def eventually(what: str, holds: Callable[[], object]) -> None:
    until(what, holds, PATIENCE)


def answers(url: str, method: str = "GET") -> bool:
    try:
        urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=10).close()
    except OSError:
        return False
    return True


class Stage(contextlib.ExitStack):
    """Kills what it has started when it ends. Each process has a log in the directory."""

    def __init__(self, directory: pathlib.Path) -> None:
        super().__init__()
        self.directory = directory

    def start(self, name: str, *command: object) -> Process:
        return self.enter_context(Process(command, self.directory / f"{name}.log", STORE_KEYS, stdin=subprocess.PIPE, bufsize=0))

    def start_store(self, port: int) -> dict[str, Any]:
        """Returns the settings of a broker that has its archive there."""
        endpoint = f"http://127.0.0.1:{port}"
        self.start("store", "moto_server", "--host", "127.0.0.1", "--port", port)
        eventually("the object store makes a bucket", lambda: answers(f"{endpoint}/archive", "PUT"))
        return {"bucket": "archive", "endpoint": endpoint, "region": "us-east-1", "path.style": True}


class Broker:
    """Clients connect to `port`. The controller listens on the next port, and the console on the one after it."""

    def __init__(self, stage: Stage, name: str, port: int, settings: dict[str, Any]) -> None:
        self.address, self.console = f"127.0.0.1:{port}", f"http://127.0.0.1:{port + 2}"
        own = {"listeners": f"PLAINTEXT://{self.address}", "admin.listen": f"127.0.0.1:{port + 2}", "network.threads": 1,
               "log.dirs": str(stage.directory / name), "rack.discovery": "never"}
        if "controller" in settings.get("process.roles", ""):
            own["listeners"] = f"{own['listeners']},CONTROLLER://127.0.0.1:{port + 1}"
        self.file = stage.directory / f"{name}.yaml"
        self.file.write_text(json.dumps(own | settings))
        self.process = stage.enter_context(Daemon(["--config", self.file], stage.directory / f"{name}.log", STORE_KEYS))

    def reload(self, settings: dict[str, Any]) -> None:
        self.file.write_text(json.dumps(json.loads(self.file.read_text()) | settings))
        self.process.send_signal(signal.SIGHUP)

    def wait(self) -> None:
        eventually(f"the broker at {self.address} is ready", lambda: answers(f"{self.console}/readyz"))

    def command(self, *arguments: str) -> list[str]:
        return [str(BIN / "tributary"), "-X", self.address, *arguments]

    def tool(self, *arguments: str, records: str = "") -> str:
        command = self.command(*arguments)
        return subprocess.run(command, input=records, stdout=subprocess.PIPE, text=True, timeout=PATIENCE, check=True).stdout

    def produce(self, topic: str, lines: list[str], *options: str) -> None:
        self.tool("produce", topic, "-f", "%k\t%v\n", *options, records="".join(lines))

    def get(self, route: str) -> Any:
        with urllib.request.urlopen(f"{self.console}/v1/{route}", timeout=PATIENCE) as answer:
            return json.load(answer)
