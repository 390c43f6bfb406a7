"""Applications that keep working during an upgrade: a transactional producer, and a consumer group."""
import collections
import itertools
import re
import subprocess
import threading

from bidders import PATIENCE, expect
from harness.local_site import CENTRE, DIES_WITH_US, Site
from harness.nodes import BIN, eventually
from harness.rdkafka import KafkaError, Producer

GROUP = "billing-count"


class Payer:
    """Writes transactions to two partitions of a region's topic `payments`, and aborts every third."""

    def __init__(self, site: Site, region: str) -> None:
        self.site, self.region = site, region
        self.committed: set[int] = set()
        self.stopped = threading.Event()
        self.error: Exception | None = None
        self.thread = threading.Thread(target=self.pay, daemon=True)
        self.thread.start()

    def pay(self) -> None:
        try:
            with Producer(self.site.client(self.region, "admin"), "payer") as producer:
                for number in itertools.takewhile(lambda _: not self.stopped.wait(0.1), itertools.count(0, 2)):
                    producer.send("payments", [number], partition=0).send("payments", [number + 1], partition=1)
                    if number % 3 == 0:
                        producer.abort()
                    else:
                        producer.commit()
                        self.committed |= {number, number + 1}
        except (KafkaError, AssertionError) as error:
            self.error = error

    def progress(self) -> int:
        assert self.error is None, f"the transactional producer has failed: {self.error!r}"
        return len(self.committed)

    def stop_and_count(self) -> int:
        """The region and its mirror have exactly the committed records."""
        self.stopped.set()
        self.thread.join()
        committed = self.progress()

        def has_them(cluster: str, topic: str) -> bool:
            command = [BIN / "tributary", *self.site.login(cluster), "consume", topic, "-o", ":end", "--read-committed", "-f", r"%v\n"]
            text = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
            found = collections.Counter(map(int, re.findall(r"\d+", text)))
            expect(f"{topic} in {cluster}", found, self.committed)
            assert len(found) == committed, f"{cluster} shows aborted records: {sorted(set(found) - self.committed)[:3]}"
            return True
        has_them(self.region, "payments")
        eventually("the mirror has the committed payments", lambda: has_them(CENTRE, f"{self.region}.payments"), PATIENCE)
        return committed


class Billing:
    """A member of a consumer group that reads the centre's topic `bids`."""

    def __init__(self, site: Site) -> None:
        self.site, self.output = site, site.directory / "billing.txt"
        with self.output.open("w") as output:
            self.process = subprocess.Popen([*DIES_WITH_US, BIN / "tributary", *site.login(CENTRE, "billing"), "consume", "bids",
                                             "--group", GROUP, "-o", "start", "-f", r"%v\n"], stdout=output)

    def progress(self) -> int:
        """The number of different records that it has read. After a rebalance, a consumer may read some again."""
        assert self.process.poll() is None, "the consumer has ended"
        return len(set(re.findall(r'"region":(\d+),"number":(\d+),', self.output.read_text())))

    def stop_and_count(self, wins: int) -> None:
        eventually(f"the consumer has read all {wins} winning bids", lambda: self.progress() == wins, PATIENCE)
        self.process.terminate()
        self.process.wait(PATIENCE)
