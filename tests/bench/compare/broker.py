"""A broker under measurement, started by a cluster program (tests/interop/cluster or the one of Apache Kafka)."""
import contextlib
import json
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from unittest import mock

from harness import verbs
from harness.members import Member
from harness.waiting import until

from compare import machine, subjects

ID = "1"


class Broker:
    """One broker on its own fresh directory, pinned to one core; the load comes from the other."""

    ids: tuple[str, ...] = (ID,)

    def __init__(self, kind, options, port, properties):
        self.kind, self.port = kind, port
        build, shards = subjects.split(kind)
        self.adapter = options.adapters[subjects.KAFKA if self.is_kafka else subjects.OURS]
        self.variables = {"SHARDS": str(shards)} if shards else {}  # for the cluster program
        if build in options.builds:
            self.variables["TRIBUTARYD"] = str(options.builds[build])
        self.loadgen_program, self.pin = options.loadgen, options.pin
        self.directory = pathlib.Path(options.data).resolve() / f"{kind}-{os.getpid()}"
        self.properties = {"auto.create.topics.enable": "false", "log.retention.ms": "-1"} | properties
        self.quick = options.quick
        self.environment, self._start_words = None, ()
        self.metered: list[tuple[float, float]] = []  # CPU seconds of the broker, and of its compilers

    @property
    def is_kafka(self):
        return self.kind == subjects.KAFKA

    def _pinned(self, core, command):
        return ["taskset", "-c", str(core), *command] if self.pin else command

    def _call_harness(self, *words: str) -> None:
        """Starts are timed, so the start of another Python must not be part of them."""
        options, cores = verbs.parse(words), os.sched_getaffinity(0)
        os.sched_setaffinity(0, {0} if self.pin else cores)
        try:
            with mock.patch.dict(os.environ, (self.environment or {}) | self.variables):
                options.act(options)
        finally:
            os.sched_setaffinity(0, cores)

    def _adapter(self, verb, *words):
        if not self.is_kafka:
            self._call_harness(verb, str(self.directory), *words)
            return
        command = self._pinned(0, [str(self.adapter), verb, str(self.directory), *words])
        result = subprocess.run(command, capture_output=True, text=True, timeout=300, env=(self.environment or os.environ) | self.variables)
        if result.returncode:
            raise RuntimeError(f"{self.kind}: {verb} failed: {result.stderr.strip() or result.stdout.strip()}")

    def start(self):
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True)
        self.write_files()
        self._adapter("start", "--port", str(self.port), "--properties", str(self.directory / "bench.properties"), *self._start_words)

    def write_files(self) -> None:
        (self.directory / "bench.properties").write_text("".join(f"{k}={v}\n" for k, v in self.properties.items()))

    def stop(self):
        self._adapter("stop")

    def kill(self, signal):
        pid = self.pid
        self._adapter("kill", ID, signal)
        machine.await_end(pid)

    def resume(self):
        self._adapter("resume", ID)

    def remove(self):
        try:
            self.stop()
        finally:
            shutil.rmtree(self.directory, ignore_errors=True)

    def discard(self) -> None:
        """As remove(), but at once: nothing goes to the disk first."""
        for file in self.directory.glob("*.pid"):
            self._adapter("kill", file.stem)
        self._adapter("stop")
        shutil.rmtree(self.directory, ignore_errors=True)

    def cpu_seconds(self):
        return sum(machine.cpu_seconds(pid) for pid in self.pids)

    def compiler_seconds(self) -> float:
        return sum(machine.compiler_seconds(pid) for pid in self.pids) if self.is_kafka else 0

    def context_switches(self) -> int:
        return sum(machine.context_switches(pid) for pid in self.pids)

    @property
    def pids(self) -> list[int]:
        return [Member(self.directory, broker).pid for broker in self.ids]

    def create(self, topic: str, partitions: int) -> None:
        self.loadgen("create", topic=topic, partitions=partitions)

    def call(self, key: int, version: int, body: bytes) -> bytes:
        """Returns what follows the correlation id."""
        request = struct.pack(">hhih", key, version, 0, -1) + body
        with socket.create_connection(("127.0.0.1", self.port), 60) as connection, connection.makefile("rb") as answer:
            connection.sendall(struct.pack(">i", len(request)) + request)
            return answer.read(struct.unpack(">i", answer.read(4))[0])[4:]

    @property
    def pid(self):
        return Member(self.directory, ID).pid

    def _command(self, mode, options):
        words = [f"--{key.replace('_', '-')}={value}".split("=", 1) for key, value in options.items()]
        command = [str(self.loadgen_program), mode, "--broker", f"127.0.0.1:{self.port}", *(w for pair in words for w in pair)]
        return self._pinned(1, command)

    def loadgen(self, mode, **options):
        """Runs the load generator to its end; what it printed, or nothing for modes that print nothing."""
        result = subprocess.run(self._command(mode, options), capture_output=True, text=True, timeout=1800)
        if result.returncode:
            raise RuntimeError(f"{self.kind}: {mode} {options}: {result.stderr.strip()} {result.stdout.strip()}")
        return json.loads(result.stdout) if result.stdout.strip() else {}

    def loadgen_started(self, mode, **options):
        """The load generator in the background, standard input and output piped."""
        return subprocess.Popen(self._command(mode, options), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    @contextlib.contextmanager
    def meter(self) -> Iterator[dict]:
        """Afterwards the dictionary has the broker's `cpu_seconds` and `switches`. A JVM is not charged for its compilers."""
        machine.flush_disks()
        used: dict = {}
        switches, compilers, cpu = self.context_switches(), self.compiler_seconds(), self.cpu_seconds()
        yield used
        compiling = self.compiler_seconds() - compilers
        used["cpu_seconds"] = self.cpu_seconds() - cpu - compiling
        self.metered.append((used["cpu_seconds"], compiling))
        used["switches"] = self.context_switches() - switches

    def measured(self, mode, **options):
        """loadgen(), and what meter() says of it."""
        with self.meter() as used:
            result = self.loadgen(mode, **options)
        return result | used

    def measured_creation(self, topic, partitions):
        """Creates a topic; the CPU seconds that took the broker, background work of the next second included."""
        before = machine.cpu_seconds(self.pid)
        self.loadgen("create", topic=topic, partitions=partitions)
        time.sleep(1)
        return machine.cpu_seconds(self.pid) - before

    def first_produce_after_resume(self, topic, create):
        """Seconds from the start of the process that starts the broker to its first acknowledged produce."""
        return self.after_resume("first-produce", topic=topic, create=int(create), since=time.monotonic_ns(), seconds=180)

    def after_resume(self, mode, **options):
        """Resumes the broker while a mode of the load generator waits for it; the seconds that says."""
        client = self.loadgen_started(mode, **options)
        self._adapter("resume", ID)
        output, _ = client.communicate(timeout=400)
        if client.returncode:
            raise RuntimeError(f"{self.kind}: {mode} was not answered")
        return json.loads(output)["seconds"]

    def await_cleaned(self, topic):
        """Until the cleaner's checkpoint names the topic: its first pass, which takes all that is there, is over."""
        until(f"{self.kind}: {topic} is cleaned",
              lambda: any(f"\n{topic} " in file.read_text() for file in self.directory.rglob("cleaner-offset-checkpoint")), 300, 0.02)
