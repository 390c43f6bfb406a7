"""Nodes that outlive the program that starts them, and the command line of such a program. tests/interop/cluster describes both."""
import argparse
import contextlib
import os
import pathlib
import re
import signal
import sys
from collections.abc import Callable, Mapping, Sequence

from harness.waiting import Failure, until

Settings = dict[str, object]
Verb = Callable[[argparse.Namespace], object]
PROTOCOLS = ",".join(f"{name}:{name}" for name in ("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"))  # Kafka's default map
FIRST_CONTROLLER = 3000


class Member:
    """Has the files ID.properties, ID.pid and ID.out in the cluster's directory, and its data in ID."""

    def __init__(self, directory: pathlib.Path, number: int | str) -> None:
        self.id, self.data = number, directory.resolve() / str(number)
        self.properties, self.pid_file, self.output = (self.data.with_name(f"{number}.{kind}") for kind in ("properties", "pid", "out"))

    @property
    def pid(self) -> int:
        return int(self.pid_file.read_text())

    def runs(self) -> bool:
        """Another process may have got its number."""
        try:
            process = pathlib.Path(f"/proc/{self.pid}")
            if words := (process / "cmdline").read_bytes():
                return bytes(self.properties) in words.split(b"\0")
            # A killed process loses its command line before its ports and locks. Its first thread may end before the others.
            name, state = (process / "stat").read_text().split()[1:3]
            return name in ("(tributaryd)", "(java)") and (state != "Z" or len(os.listdir(process / "task")) > 1)
        except OSError:
            return False

    def signal(self, name: str) -> None:
        """Such as KILL, SIGKILL or 9."""
        if self.runs():
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, int(name) if name.isdigit() else signal.Signals["SIG" + name.upper().removeprefix("SIG")])

    def wait_for_end(self, patience: float) -> None:
        until(f"node {self.id} ends", lambda: not self.runs(), patience, pause=0.005)


def members(directory: pathlib.Path) -> list[Member]:
    return [Member(directory, file.stem) for file in sorted(directory.glob("*.pid"))]


def stop_all(nodes: Sequence[Member], patience: float) -> None:
    for node in nodes:
        node.signal("TERM")
    try:
        until("the nodes end after SIGTERM", lambda: not any(node.runs() for node in nodes), patience, pause=0.005)
    except Failure as late:
        print(f"{late}; they are killed", file=sys.stderr)
    for node in nodes:
        node.signal("KILL")
        node.wait_for_end(30)
        node.pid_file.unlink(missing_ok=True)


def read_properties(*files: str | None) -> dict[str, str]:
    """Of those that exist. The last value of a key counts."""
    text = "\n".join(pathlib.Path(file).read_text(errors="surrogateescape") for file in files if file and os.path.exists(file))
    lines = re.findall(r"^[ \t]*([^#!=:\s][^=:\s]*)[ \t]*[=:]?[ \t]*((?:.*\\\n)*.*)", text, re.MULTILINE)
    return {key: re.sub(r"\\\n[ \t]*", "", value) for key, value in lines}


def given_properties(file: str | None, node: Member) -> dict[str, str]:
    return read_properties(os.environ.get("BASE_PROPERTIES"), file, file and f"{file}.{node.id}")


def write_properties(file: pathlib.Path, settings: Mapping[str, object]) -> None:
    file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()), errors="surrogateescape")


def topic_defaults(brokers: int) -> Settings:
    replicas, in_sync = (3, 2) if brokers >= 3 else (1, 1)
    internal = ("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")
    return {"num.partitions": 4, "group.initial.rebalance.delay.ms": 0,
            **{f"{topic}.replication.factor": replicas for topic in ("default", *internal)},
            "min.insync.replicas": in_sync, **{f"{topic}.min.isr": in_sync for topic in internal[1:]}}


def _kill(options: argparse.Namespace) -> None:
    node = Member(options.directory, options.id)
    if not node.properties.exists():
        raise Failure(f"there is no node {node.id} in {options.directory}")
    node.signal(options.signal)


def _existing(file: str) -> str:
    if file and not os.access(file, os.R_OK):
        raise argparse.ArgumentTypeError(f"cannot read {file}")
    return file


def parse(words: Sequence[str], description: str | None, verbs: Mapping[str, Verb], **more: int | str) -> argparse.Namespace:
    """`verbs` has start, resume and stop. `more` has further options of `start`, with their defaults."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parsers = parser.add_subparsers(required=True, dest="verb")
    for name, act in {"kill": _kill, **verbs}.items():
        verb = parsers.add_parser(name)
        verb.set_defaults(act=act)
        if name != "jars":
            verb.add_argument("directory", type=lambda text: pathlib.Path(text).resolve())
        if name in ("kill", "resume"):
            verb.add_argument("id")
    parsers.choices["kill"].add_argument("signal", nargs="?", default="KILL")
    parsers.choices["start"].add_argument("--properties", type=_existing)
    for name, default in {"brokers": 1, "port": 9092, **more}.items():
        parsers.choices["start"].add_argument(f"--{name.replace('_', '-')}", type=type(default), default=default)
    return parser.parse_args(words)


def carry_out(options: argparse.Namespace) -> None:
    try:
        options.act(options)
    except Failure as failure:
        sys.exit(f"{os.path.basename(sys.argv[0])}: {failure}")
