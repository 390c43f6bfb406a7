"""The workload of a region: 1,000 producers with small batches, 100 partitions on three brokers with three replicas, acks=all, three
groups that read and commit. The clients use TLS."""
import json
import math
import select
import subprocess
from collections.abc import Callable

from compare import subjects
from compare.group_rows import OFFSETS_TOPIC
from compare.hot_rows import window
from compare.quorum_rows import Quorum
from compare.rows import MILLION, Figure, Row, per_million
from compare.tls import TlsBroker

EQUAL_RATE = 500  # requests a second; three JVMs on two cores have to sustain it
LOWEST_RATE = 125
P99_LIMIT_US = 20_000
PATIENCE = 300  # seconds for a step; the first one also connects the clients
last_found: dict[str, float] = {}  # by subject: the next search begins there


class Region(TlsBroker, Quorum):
    """The clients stay connected for as long as the brokers run."""

    clients: subprocess.Popen | None = None

    def step(self, rate: float, seconds: float) -> dict:
        if not self.clients:
            self.clients = self.loadgen_started("region", **self.tls, others=",".join(self.tls_addresses[1:]), replicas=",".join(self.ids),
                                                connections=30 if self.quick else 1000, partitions=100, groups=3, acks=-1, records=4)
        print(rate, seconds, file=self.clients.stdin, flush=True)
        if not select.select([self.clients.stdout], [], [], PATIENCE)[0] or not (line := self.clients.stdout.readline()):
            raise RuntimeError(f"{self.kind}: the clients did not finish {seconds:g} s at {rate:.0f} requests a second")
        return json.loads(line)

    def discard(self) -> None:
        if self.clients:
            self.clients.kill()
            self.clients.wait()
        super().discard()


def highest_rate(holds: Callable[[float], bool], first: float) -> float:
    """Doubles or halves the rate until it has one that holds and one that does not, then narrows them to 19 %. 0 if none holds."""
    good, bad = (first, math.inf) if holds(first) else (0, first)
    while bad > 1.2 * good and bad > LOWEST_RATE:
        rate = 2 * good if bad == math.inf else math.sqrt(good * bad) if good else max(bad / 2, LOWEST_RATE)
        good, bad = (rate, bad) if holds(rate) else (good, rate)
    return good


def measure(cluster: Region) -> dict:
    seconds = window(cluster, 3)
    cluster.step(1000, window(cluster, 1))  # each producer once
    with cluster.meter() as used:
        equal = cluster.step(EQUAL_RATE, seconds)
    last_found[cluster.kind] = highest_rate(lambda rate: cluster.step(rate, seconds / 2)["sent"]["latency_us"]["p99"] < P99_LIMIT_US,
                                            last_found.get(cluster.kind, 4 * EQUAL_RATE) or EQUAL_RATE)
    if not last_found[cluster.kind]:
        print(f"region {cluster.kind}: the p99 is above {P99_LIMIT_US // 1000} ms at every rate tried, down to {LOWEST_RATE} a second")
    return per_million(equal | used) | {"p99": equal["sent"]["latency_us"]["p99"], "highest_rate": last_found[cluster.kind],
                                        "sustained": equal["sent"]["requests"] / equal["seconds"]}


REGION_ROWS = [
    Row("region", "a region: 1,000 producers, 100 partitions, three brokers, three groups, TLS", measure,
        [Figure(MILLION, "CPU-s/M at 500/s", 0.15), Figure("p99", "us p99 at 500/s"), Figure("sustained", "requests/s of these 500"),
         Figure("highest_rate", "requests/s with p99 under 20 ms", 3, at_least=True)], OFFSETS_TOPIC, Region, pin=False,
        subjects=("tributary-1", "tributary-3", subjects.KAFKA), short=True, warm=lambda cluster: cluster.step(2 * EQUAL_RATE, 3)),
]
