"""Drives clusters by the verbs of tests/interop/cluster, whatever program has them, and compares their logs."""
import argparse
import os
import pathlib
import random
import shutil
import subprocess
from collections.abc import Callable, Iterator, Sequence
from typing import Self

from harness import BIN, ROOT
from harness.waiting import PATIENCE, until

__all__ = ["BIN", "KAFKA", "OURS", "PATIENCE", "ROOT", "Cluster", "add_cluster_option", "batches", "expect_mirror", "until"]
OURS, KAFKA = ROOT / "tests/interop/cluster", ROOT / "tests/interop/apache-kafka"
HEADER = 61  # of a batch: its offset, its size from there on, the leader's epoch, ...
CONTROL = 0x20  # in its attributes


def add_cluster_option(parser: argparse.ArgumentParser) -> None:
    def executable(name: str) -> pathlib.Path:
        if found := shutil.which(name):
            return pathlib.Path(found).absolute()
        raise argparse.ArgumentTypeError(f"{name} is not an executable file")

    parser.add_argument("--cluster", type=executable, default=OURS, metavar="PROGRAM",
                        help="the program that starts the brokers: tests/interop/cluster (the default) or tests/interop/apache-kafka")


class Cluster:
    """`properties` of a broker that listens elsewhere than on 127.0.0.1 need its `host`; `wrapper` is a command before the daemon's.
    `properties_of` tells what only one of them has. `options` are those of the tool, for every command. The end of a `with` block stops
    the brokers."""

    def __init__(self, program: pathlib.Path | str, directory: pathlib.Path, port: int, brokers: int = 1, properties: str = "",
                 host: str = "127.0.0.1", wrapper: str = "", properties_of: Callable[[int], str] | None = None,
                 options: Sequence[str] = ()) -> None:
        self.program, self.directory, self.brokers, self.wrapper = str(program), directory, brokers, wrapper
        self.options = options
        self.address = ",".join(f"{host}:{port + 3 * i}" for i in range(brokers))
        directory.mkdir(parents=True)
        (directory / "more.properties").write_text(properties)
        if properties_of:
            for broker in range(1, brokers + 1):
                (directory / f"more.properties.{broker}").write_text(properties_of(broker))
        try:
            self.verb("start", "--port", str(port), "--brokers", str(brokers), "--properties", str(directory / "more.properties"))
        except BaseException:
            self.verb("stop")  # some of the brokers may be running
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.verb("stop")

    def verb(self, name: str, *more: str) -> None:
        environment = os.environ | {"TRIBUTARYD_WRAPPER": self.wrapper}
        subprocess.run([self.program, name, self.directory, *more], check=True, stdout=subprocess.DEVNULL, timeout=180, env=environment)

    def tool(self, *arguments: str, records: str | None = None, address: str | None = None) -> str:
        done = subprocess.run([BIN / "tributary", "-X", address or self.address, *self.options, *arguments], input=records,
                              capture_output=True, text=True, timeout=PATIENCE, check=False)
        if done.returncode != 0:
            raise AssertionError(f"tributary {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def restart(self) -> None:
        """One of them."""
        broker = str(random.randint(1, self.brokers))
        self.verb("kill", broker)
        self.verb("resume", broker)

    def log(self, topic: str, partition: int, broker: int = 1) -> bytearray:
        """All batches, one after the other, without their leader epochs; Apache Kafka makes its segments larger than they are."""
        segments = sorted((self.directory / str(broker) / f"{topic}-{partition}").glob("*.log"))
        content, end = bytearray().join(segment.read_bytes() for segment in segments), 0
        for at, behind in batches(content):
            content[at + 12:at + 16], end = bytes(4), behind
        return content[:end]

    def count_control_batches(self, topic: str, partition: int) -> int:
        log = self.log(topic, partition)
        return sum(log[at + 22] & CONTROL != 0 for at, _ in batches(log))


def batches(log: bytes | bytearray) -> Iterator[tuple[int, int]]:
    """Where each begins and ends."""
    at = 0
    while at + HEADER <= len(log) and (size := int.from_bytes(log[at + 8:at + 12], "big")) > 0:
        yield at, at + 12 + size
        at += 12 + size


def expect_mirror(source: Cluster, here: Cluster, topic: str, partitions: int) -> None:
    def alike() -> bool:
        logs = {p: source.log(topic, p) for p in range(partitions)}
        return all(here.log(topic, p, broker + 1) == log != b"" for p, log in logs.items() for broker in range(here.brokers))

    until(f"{topic} is here as it is at the source", alike)
