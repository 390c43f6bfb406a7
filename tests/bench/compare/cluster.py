"""Three brokers under measurement, with one of Apache Kafka's controllers over either kind; figures are sums over the brokers."""
import json
import os
import subprocess

from harness.waiting import until

from compare import machine
from compare.broker import Broker

IDS = ("1", "2", "3")
LEVELS = " ".join(f"--feature {name}.version=0" for name in ("group", "transaction", "streams"))


class Cluster(Broker):
    """Broker 1, which the load generator speaks to, leads all. Where cores are pinned, the brokers and the controller share one."""

    ids = IDS

    def start(self):
        self.environment = dict(os.environ, KAFKA_FORMAT=LEVELS)
        self._start_words = ("--brokers", "3", "--controllers", "1")
        super().start()

    def create(self, topic, partitions):
        """Returns when every partition has three replicas in sync and takes records."""
        self.loadgen("create", topic=topic, partitions=partitions, replicas=",".join(IDS))
        load = {"topic": topic, "partitions": partitions, "requests": 2 * partitions, "acks": -1}
        until(f"{self.kind}: {topic} takes records", lambda: self.loadgen("produce", **load)["sent"]["errors"] == 0, 120, 0.2)

    def halt(self, broker):
        """Its leadership has moved and the others do not wait for it any more."""
        pid = int((self.directory / f"{broker}.pid").read_text())
        self._adapter("kill", broker, "TERM")
        machine.await_end(pid)

    def resume(self, broker):
        self._adapter("resume", broker)

    def await_in_sync(self, topic):
        """Until all three replicas of every partition are."""
        def are_in_sync() -> bool:
            listed = json.loads(subprocess.run(["kcat", "-b", f"127.0.0.1:{self.port}", "-L", "-J", "-t", topic], capture_output=True,
                                               check=True, timeout=60).stdout)
            return all(len(partition["isrs"]) == len(IDS) for partition in listed["topics"][0]["partitions"])
        until(f"{self.kind}: the replicas of {topic} are in sync", are_in_sync, 600, 0.05)
