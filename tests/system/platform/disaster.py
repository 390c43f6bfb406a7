"""Destroys a region and then the centre while bids and orders come in, recovers both, and counts every record."""
import collections
import contextlib
import json
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness.local_site import CENTRE, DIES_WITH_US, Site
from harness.nodes import BIN, eventually

PATIENCE = 180
AGE_MS = 3 * 3_600_000  # the hours of the records are over, so their files are written while this runs
ONE_WIN_IN = 10  # each win has an order
Numbers = collections.Counter[int]


class Bidder:
    """Sends numbered records to a region, until it is stopped."""

    def __init__(self, site: Site, region: str, rate: float, first: int = 0) -> None:
        self.index, self.rate, self.first, self.next = site.regions.index(region), rate, first, first
        command = [*DIES_WITH_US, BIN / "tributary", *site.login(region, "bidder"), "produce", "-f", r"%t %d %v\n",
                   "--delivery-timeout", "10m"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, text=True)
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.send, daemon=True)
        self.thread.start()

    def lines(self, number: int) -> str:
        event = "loss" if number % ONE_WIN_IN else "win"
        record = f'{int(time.time() * 1000) - AGE_MS} {{"region":{self.index},"number":{number},"event":"{event}"}}\n'
        return f"bids {record}" + (f"orders {record}" if event == "win" else "")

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


class Disaster:
    def __init__(self, site: Site, rate: int, seconds: int, shards: int, say: Callable[[str], None]) -> None:
        self.site, self.rate, self.pause, self.shards, self.say = site, rate / len(site.regions), seconds / 5, shards, say
        self.lost = site.regions[0]
        self.bidders = {region: Bidder(site, region, self.rate) for region in site.regions}

    def destroy(self, cluster: str) -> None:
        self.site.destroy(cluster)
        self.say(f"{cluster} is destroyed, with all its disks")

    def start_empty(self, cluster: str) -> None:
        for broker in self.site.brokers_of(cluster):
            self.site.start(broker, self.shards)
        eventually(f"{cluster} has its topics", lambda: len(self.site.ask(cluster, "topic", "describe", "bids")) == 1, PATIENCE)
        self.say(f"{cluster} has started empty")

    def recover(self, cluster: str) -> Any:
        assert self.site.attempt("status").returncode == 1, f"platform status does not notice the loss of {cluster}"
        done = self.site.attempt("recover", cluster, "--timeout", f"{PATIENCE}s", "--output", "json")
        assert done.returncode == 0, f"tributary platform recover {cluster}:\n{done.stderr}"
        self.say(f"{cluster} is recovered\n\n{done.stderr}")
        return json.loads(done.stdout)

    def lose_region(self) -> dict[str, Numbers]:
        """Its bidder dies with it, and a new one begins before the operator comes. Returns what the centre had of it."""
        site, region = self.site, self.lost
        eventually(f"the centre has records of {region}", lambda: all(in_centre(site, region).values()), PATIENCE)
        wait_until_archived(site, region)
        time.sleep(self.pause)
        self.destroy(region)
        self.bidders[region].kill()
        copied, first = in_centre(site, region), self.bidders[region].next + 1_000_000
        self.start_empty(region)
        self.bidders[region] = Bidder(site, region, self.rate, first)
        eventually("the empty region has new records", lambda: read(site, region, "orders", region), PATIENCE)
        archived = sum(one["end_offset"] for one in self.recover(region)["partitions"] if one["topic"] == "bids")
        restored = sum(number < first for number in read(site, region, "bids", region))
        assert 0 < restored == archived, f"{restored} old bids are back, but the archive has {archived}"
        return copied

    def lose_centre(self) -> None:
        """Only the centre has the last records of the lost region, so its archive must have them first."""
        wait_until_archived(self.site, CENTRE)
        time.sleep(self.pause)
        self.destroy(CENTRE)
        time.sleep(self.pause)
        self.start_empty(CENTRE)
        self.recover(CENTRE)

    def count(self, region: str, acknowledged: range, copied_before: dict[str, Numbers]) -> int:
        """Returns the region's wins in the centre."""
        bids, orders = (read(self.site, region, topic, region) for topic in ("bids", "orders"))
        expect(f"bids in {region}", bids, set(acknowledged))
        expect(f"orders in {region}", orders, wins_of(acknowledged))

        def complete() -> int:
            found = in_centre(self.site, region)
            for (topic, numbers), there in zip(found.items(), (wins_of(bids), set(orders)), strict=True):
                expect(f"{topic} of {region} in the centre", numbers, there | set(copied_before.get(topic, ())))
            return len(found["bids"])
        return eventually(f"the centre has each record of {region} once", complete, PATIENCE)

    def play(self) -> list[int]:
        """Returns each region's wins in the centre."""
        copied = self.lose_region()
        time.sleep(self.pause)
        self.lose_centre()
        time.sleep(self.pause)
        acknowledged = {region: bidder.stop() for region, bidder in self.bidders.items()}
        return [self.count(region, acknowledged[region], copied if region == self.lost else {}) for region in self.site.regions]


@contextlib.contextmanager
def disaster(site: Site, rate: int, seconds: int, shards: int, say: Callable[[str], None]) -> Iterator[Disaster]:
    story = Disaster(site, rate, seconds, shards, say)
    try:
        yield story
    finally:
        for bidder in story.bidders.values():
            bidder.kill()
