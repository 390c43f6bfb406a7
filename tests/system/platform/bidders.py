"""Producers of numbered JSON records for the regions, and the counting of those records."""
import collections
import contextlib
import re
import subprocess
import threading
import time

from harness.local_site import CENTRE, DIES_WITH_US, Site
from harness.nodes import BIN, eventually

PATIENCE = 180
AGE_MS = 3 * 3_600_000  # the hours of the records are over, so their files are written while this runs
ONE_WIN_IN = 10  # each win has an order
Numbers = collections.Counter[int]


class Bidder:
    """Sends numbered records to a region, until it is stopped. A stand-in sends only the orders, to their copy in the centre."""

    def __init__(self, site: Site, region: str, rate: float, first: int = 0, stands_in: bool = False) -> None:
        self.index, self.rate, self.first, self.next = site.regions.index(region), rate, first, first
        self.stands_in, self.orders = stands_in, f"{region}.orders" if stands_in else "orders"
        login = site.stand_in_login(region) if stands_in else site.login(region, "bidder")
        command = [*DIES_WITH_US, BIN / "tributary", *login, "produce", "-f", r"%t %d %v\n", "--delivery-timeout", "10m"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, text=True)
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.send, daemon=True)
        self.thread.start()

    def lines(self, number: int) -> str:
        event = "loss" if number % ONE_WIN_IN else "win"
        record = f'{int(time.time() * 1000) - AGE_MS} {{"region":{self.index},"number":{number},"event":"{event}"}}\n'
        return ("" if self.stands_in else f"bids {record}") + (f"{self.orders} {record}" if event == "win" else "")

    def send(self) -> None:
        assert self.process.stdin
        began = time.monotonic()
        with contextlib.suppress(BrokenPipeError), self.process.stdin as pipe:
            while not self.stopped.wait(0.05):
                due = self.first + int((time.monotonic() - began) * self.rate)
                print("".join(map(self.lines, range(self.next, due))), end="", file=pipe, flush=True)
                self.next = due

    def stop(self) -> range:
        """Returns its numbers, which are all acknowledged."""
        self.stopped.set()
        self.thread.join()
        assert self.process.wait(PATIENCE) == 0, "a bidder has failed"
        return range(self.first, self.next)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()
        self.stopped.set()
        self.thread.join()


def read(site: Site, cluster: str, topic: str, region: str) -> Numbers:
    """How often the topic has each record of that region."""
    done = subprocess.run([BIN / "tributary", *site.login(cluster), "consume", topic, "-o", ":end", "-f", r"%v\n"],
                          capture_output=True, text=True)
    assert done.returncode == 0, f"{cluster}: cannot read {topic}: {done.stderr}"
    return collections.Counter(map(int, re.findall(rf'"region":{site.regions.index(region)},"number":(\d+)', done.stdout)))


def wins_of(numbers: Numbers | range) -> set[int]:
    return {number for number in numbers if number % ONE_WIN_IN == 0}


def expect(what: str, found: Numbers, wanted: set[int]) -> None:
    doubled, missing = [number for number, count in found.items() if count > 1], wanted - set(found)
    assert not doubled and not missing, f"{what}: {len(doubled)} doubled: {doubled[:3]}; {len(missing)} missing: {sorted(missing)[:3]}"


def in_centre(site: Site, region: str) -> dict[str, Numbers]:
    return {topic: read(site, CENTRE, topic, region) for topic in ("bids", f"{region}.orders")}


def wait_until_archived(site: Site, cluster: str) -> None:
    """Under load the lag is never 0. So it waits until nothing is left of what waits now."""
    began = time.monotonic()

    def is_archived() -> bool:
        waited = time.monotonic() - began
        topics = site.ask(cluster, "archive", "status")["topics"]
        return bool(topics) and all(topic["lag_seconds"] < waited for topic in topics)
    eventually(f"the archive has the records of {cluster}", is_archived, PATIENCE)


def count(site: Site, region: str, acknowledged: range, copied_before: dict[str, Numbers]) -> int:
    """The region and the centre have each record once. Returns the region's wins in the centre."""
    bids, orders = (read(site, region, topic, region) for topic in ("bids", "orders"))
    expect(f"bids in {region}", bids, set(acknowledged))
    expect(f"orders in {region}", orders, wins_of(acknowledged))

    def complete() -> int:
        found = in_centre(site, region)
        for (topic, numbers), there in zip(found.items(), (wins_of(bids), set(orders)), strict=True):
            expect(f"{topic} of {region} in the centre", numbers, there | set(copied_before.get(topic, ())))
        return len(found["bids"])
    return eventually(f"the centre has each record of {region} once", complete, PATIENCE)
