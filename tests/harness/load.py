"""Producers of numbered records, and what they were promised. They are `tributary produce`: librdkafka, idempotent, with acks=all."""
import collections
import contextlib
import itertools
import subprocess
import threading
import time
from typing import IO

from harness import judge
from harness.judge import Partition
from harness.nodes import Cluster, eventually

BUSY, QUIET = "busy", "quiet"  # one is written all the time, the other between the faults
PARTITIONS = 3
PAUSE = 0.1  # between two records of a partition
FORMATS = ("-f", r"%p %v\n", "-o", r"%p %o %v\n")


class Load:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._numbers = itertools.count()
        self._lock = threading.Lock()
        self._promised: dict[Partition, list[tuple[int, int]]] = collections.defaultdict(list)
        self._newest = [-1] * PARTITIONS  # the highest acknowledged value in each partition of BUSY
        command = cluster.command("produce", BUSY, *FORMATS, "--delivery-timeout", "5m")  # librdkafka's own default
        with (cluster.directory / "producer-1.txt").open("w") as errors:
            self._producer = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True)
        threading.Thread(target=self._send, args=(self._producer.stdin,), daemon=True).start()
        threading.Thread(target=self._receive, args=(self._producer.stdout,), daemon=True).start()

    def burst(self, topic: str, count: int = 100) -> None:
        text = "".join(self._round() for _ in range(count))
        for line in self._cluster.tool("produce", topic, *FORMATS, text=text).splitlines():
            partition, offset, value = map(int, line.split())
            self._promise((topic, partition), [(offset, value)])

    def read_back(self) -> list[judge.Finding]:
        """Reads all topics. A record that was read once must stay, like one that was acknowledged."""
        promised = self.promised()
        findings: list[judge.Finding] = []
        if not promised:
            return []
        command = ("consume", *sorted({topic for topic, _ in promised}), "-o", ":end", "-f", r"%t %p %o %v\n")
        read: dict[Partition, judge.Records] = collections.defaultdict(dict)
        for line in eventually("the topics are read", lambda: [self._cluster.tool(*command)])[0].splitlines():
            topic, *numbers = line.split()
            index, offset, value = map(int, numbers)
            read[topic, index][offset] = value
        for partition, records in promised.items():
            findings += judge.records(partition, records, read[partition])
            self._promise(partition, sorted(set(read[partition].items()) - set(records)))
        return findings

    def promised(self) -> dict[Partition, list[tuple[int, int]]]:
        with self._lock:
            return {partition: list(records) for partition, records in self._promised.items()}

    def forget(self, topic: str) -> None:
        with self._lock:
            for partition in range(PARTITIONS):
                self._promised.pop((topic, partition), None)

    def mark(self) -> int:
        """All records that are sent from now on have higher values."""
        return next(self._numbers)

    def stalled_since(self, mark: int) -> list[int]:
        """The partitions of BUSY that have acknowledged no record that was sent after the mark."""
        return [partition for partition, newest in enumerate(self._newest) if newest < mark]

    def stop(self) -> None:
        self._producer.kill()
        self._producer.wait()

    def _promise(self, partition: Partition, records: list[tuple[int, int]]) -> None:
        with self._lock:
            self._promised[partition] += records

    def _round(self) -> str:
        return "".join(f"{partition} {next(self._numbers)}\n" for partition in range(PARTITIONS))

    def _send(self, pipe: IO[str]) -> None:
        with contextlib.suppress(BrokenPipeError), pipe:  # until the producer ends
            while True:
                print(self._round(), end="", file=pipe, flush=True)
                time.sleep(PAUSE)

    def _receive(self, pipe: IO[str]) -> None:
        for line in pipe:
            if line.endswith("\n"):
                partition, offset, value = map(int, line.split())
                self._promise((BUSY, partition), [(offset, value)])
                self._newest[partition] = max(self._newest[partition], value)
