"""A closed platform in the sandbox, made as an operator makes it: a description, its secrets and the rendered files."""
import argparse
import contextlib
import functools
import http.server
import json
import os
import subprocess
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from harness import BIN
from harness.deploy import load
from harness.deploy.image import VERSION
from harness.deploy.machines import BRIDGE, run, sandbox_folder, stay, wait_for


class Platform:
    """Change `description`, and call render(). Commands go to its first cluster, eu-west, which is `cluster`."""

    def __init__(self, folder: Path, secrets: Path, **fields: Any) -> None:
        self.folder, self.secrets, self.file = folder, secrets, folder / "platform.yaml"
        self.cluster = {"zones": ["a", "b", "c"], "settings": {"network.threads": 3}, "topics": {"load": {"partitions": 6}}, **fields}
        users = ["node", "admin", "monitor", "link", *fields.get("users", [])]
        self.description = {"name": "stream", "image": "registry.example/tributary", "version": VERSION,
                            "artifacts": "http://artifacts.example", "clusters": {"eu-west": self.cluster},
                            "secrets": {"folder": "stream/{cluster}", "keystore": "keystore", "truststore": "truststore",
                                        "passwords": {user: f"{user}-password" for user in users}}}
        self.bootstrap = ",".join(fields.get("bootstrap") or [f"{host}:9092" for host in fields["hosts"]])
        self.own_secrets = secrets / "stream/eu-west"

    def verb(self, verb: str, *words: object) -> str:
        return run(BIN / "tributary", "platform", verb, self.file, "--secrets", self.secrets, *words).stdout

    def render(self) -> None:
        self.file.write_text(json.dumps(self.description, indent=2, ensure_ascii=False))
        if self.description["secrets"] != "none":
            self.verb("secrets")
        self.verb("render", "--dir", self.folder, "--force")

    def client(self) -> load.Client:
        return load.client(self.bootstrap, "admin", (self.own_secrets / "admin-password").read_text(), self.own_secrets / "truststore")

    def tool(self, *words: object, **how: Any) -> subprocess.CompletedProcess[str]:
        return run(BIN / "tributary", "-X", self.bootstrap, "--user", "admin", "--password-file", self.own_secrets / "admin-password",
                   "--tls-ca", self.own_secrets / "truststore", *words, **how)

    def brokers(self) -> list[dict[str, Any]]:
        return list(json.loads(self.tool("broker", "list", "--output", "json").stdout))

    def wait_until_healthy(self) -> None:
        self.tool("cluster", "health", "--wait", "2m")

    def wait_for_topic(self, topic: str) -> None:
        wait_for(f"the topic {topic}", lambda: self.tool("topic", "describe", topic, check=False).returncode == 0)

    def records(self) -> list[str]:
        return sorted(self.tool("consume", "load", "-o", ":end", "-f", r"%p %o %v\n").stdout.splitlines())

    @contextlib.contextmanager
    def under_load(self) -> Iterator[None]:
        with load.Load(self.client(), "load") as producer:
            yield
            self.wait_until_healthy()
        print(f"   {producer.report}")


class _Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def serve(port: int, handler: Callable[..., http.server.BaseHTTPRequestHandler]) -> None:
    threading.Thread(target=http.server.ThreadingHTTPServer((BRIDGE, port), handler).serve_forever, daemon=True).start()


def serve_artifacts(folder: Path) -> None:
    """As http://artifacts.example, on machines that are made afterwards."""
    with open(sandbox_folder() / "hosts", "a") as hosts:
        print(BRIDGE, "artifacts.example", file=hosts)
    folder.mkdir()
    serve(80, functools.partial(_Files, directory=folder))


def parse_steps(usage: str, steps: list[Callable[[Any], None]]) -> argparse.Namespace:
    """The first step deploys, so all others need it."""
    named = {step.__name__: step for step in steps}
    parser = argparse.ArgumentParser(description=usage, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", choices=named, metavar="STEP", help=", ".join(named))
    parser.add_argument("--keep", action="store_true", help="stay up for a person; without --only, nothing is deployed")
    options = parser.parse_args()
    chosen = [steps[0].__name__, *options.only] if options.only else [] if options.keep else named
    options.steps = [step for name, step in named.items() if name in chosen]
    return options


def take_steps(bed: Any, options: argparse.Namespace) -> int:
    """Returns the exit code. `bed` has show_logs() and `guide`, a text for a person."""
    code = 0
    try:
        for step in options.steps:
            print(f"== {step.__name__.replace('_', ' ')}")
            began = time.monotonic()
            step(bed)
            print(f"   passed in {time.monotonic() - began:.0f} s")
    except Exception:
        bed.show_logs()
        traceback.print_exc()
        code = 1
    if options.keep:
        print(bed.guide)
        stay({"PATH": f"{BIN}:{os.environ['PATH']}", "no_proxy": "*"})
    return code
