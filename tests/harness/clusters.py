"""Clusters as the checks of links drive them, by the verbs of tests/interop/cluster, and their logs held against each other."""
import os
import pathlib
import random
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
BIN = ROOT / "build/release/bin"
OURS = ROOT / "tests/interop/cluster"
PATIENCE = 60
HEADER = 61  # of a batch: its offset, its size from there on, the leader's epoch, ...
CONTROL = 0x20  # in its attributes


class Cluster:
    """`properties` of a broker that listens elsewhere than on 127.0.0.1 need its `host`; `wrapper` is a command before the daemon's.
    `properties_of` tells what only one of them has. `options` are those of the tool, for every command."""

    def __init__(self, program, directory, port, brokers=1, properties="", host="127.0.0.1", wrapper="", properties_of=None,
                 options=()):
        self.program, self.directory, self.brokers, self.wrapper = str(program), directory, brokers, wrapper
        self.options = options
        self.address = ",".join(f"{host}:{port + 3 * i}" for i in range(brokers))
        directory.mkdir(parents=True)
        (directory / "more.properties").write_text(properties)
        for broker in range(1, brokers + 1) if properties_of else ():
            (directory / f"more.properties.{broker}").write_text(properties_of(broker))
        self.verb("start", "--port", str(port), "--brokers", str(brokers), "--properties", str(directory / "more.properties"))

    def verb(self, name, *more):
        environment = os.environ | {"TRIBUTARYD_WRAPPER": self.wrapper}
        subprocess.run([self.program, name, self.directory, *more], check=True, stdout=subprocess.DEVNULL, timeout=180, env=environment)

    def tool(self, *arguments, records=None, address=None):
        done = subprocess.run([BIN / "tributary", "-X", address or self.address, *self.options, *arguments], input=records,
                              capture_output=True, text=True, timeout=PATIENCE, check=False)
        if done.returncode != 0:
            raise AssertionError(f"tributary {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def restart(self):
        """One of them."""
        broker = str(random.randint(1, self.brokers))
        self.verb("kill", broker)
        self.verb("resume", broker)

    def log(self, topic, partition, broker=1):
        """All batches, one after the other, without their leader epochs; Apache Kafka makes its segments larger than they are."""
        segments = sorted((self.directory / str(broker) / f"{topic}-{partition}").glob("*.log"))
        content, end = bytearray().join(segment.read_bytes() for segment in segments), 0
        for at, end in batches(content):
            content[at + 12:at + 16] = bytes(4)
        return content[:end]

    def count_control_batches(self, topic, partition):
        log = self.log(topic, partition)
        return sum(log[at + 22] & CONTROL != 0 for at, _ in batches(log))


def batches(log):
    """Where each begins and ends."""
    at = 0
    while at + HEADER <= len(log) and (size := int.from_bytes(log[at + 8:at + 12], "big")) > 0:
        yield at, at + 12 + size
        at += 12 + size


def eventually(what, holds, patience=PATIENCE):
    end = time.monotonic() + patience
    while not holds():
        if time.monotonic() > end:
            raise AssertionError(f"not within {patience} s: {what}")
        time.sleep(0.1)


def expect_mirror(source, here, topic, partitions):
    def alike():
        logs = {p: source.log(topic, p) for p in range(partitions)}
        return all(here.log(topic, p, broker + 1) == log != b"" for p, log in logs.items() for broker in range(here.brokers))

    eventually(f"{topic} is here as it is at the source", alike)
