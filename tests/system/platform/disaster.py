"""Destroys a region and then the centre while bids and orders come in, recovers both, and counts every record."""
import contextlib
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

from bidders import PATIENCE, Bidder, Numbers, count, in_centre, read, wait_until_archived
from harness.local_site import CENTRE, Site
from harness.nodes import eventually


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

    def play(self) -> list[int]:
        """Returns each region's wins in the centre."""
        copied = self.lose_region()
        time.sleep(self.pause)
        self.lose_centre()
        time.sleep(self.pause)
        acknowledged = {region: bidder.stop() for region, bidder in self.bidders.items()}
        return [count(self.site, region, acknowledged[region], copied if region == self.lost else {}) for region in self.site.regions]


@contextlib.contextmanager
def disaster(site: Site, rate: int, seconds: int, shards: int, say: Callable[[str], None]) -> Iterator[Disaster]:
    story = Disaster(site, rate, seconds, shards, say)
    try:
        yield story
    finally:
        for bidder in story.bidders.values():
            bidder.kill()
