"""Fails a region over and back while bids and orders come in, and counts every record."""
import time
from collections.abc import Callable

from bidders import PATIENCE, Bidder, count, expect, read, wins_of
from harness.local_site import CENTRE, Site
from harness.nodes import eventually

STAND_IN, RETURNED = 10_000_000, 20_000_000  # the first numbers of the region's later bidders


class Drill:
    def __init__(self, site: Site, rate: int, seconds: int, shards: int, say: Callable[[str], None]) -> None:
        self.site, self.rate, self.pause, self.shards, self.say = site, rate / len(site.regions), seconds / 5, shards, say
        self.region = site.regions[0]
        self.bidders = {region: Bidder(site, region, self.rate) for region in site.regions}

    def move(self, verb: str) -> None:
        began = time.monotonic()
        done = self.site.attempt(verb, self.region)
        assert done.returncode == 0, f"tributary platform {verb} {self.region}:\n{done.stderr}"
        self.say(f"tributary platform {verb} {self.region} took {time.monotonic() - began:.1f} s\n\n{done.stdout}\n{done.stderr}")

    def lose_region(self) -> range:
        """Its last orders never reach the centre. Returns the numbers that it has acknowledged."""
        time.sleep(self.pause)
        self.site.ask(CENTRE, "link", "pause", self.region, "--topic", f"{self.region}.orders")
        time.sleep(self.pause)
        acknowledged = self.bidders[self.region].stop()
        self.site.kill(self.site.brokers_of(self.region))
        self.say(f"{self.region} is down")
        return acknowledged

    def return_region(self) -> None:
        for broker in self.site.brokers_of(self.region):
            self.site.start(broker, self.shards)
        eventually(f"{self.region} runs", lambda: self.site.ask(self.region, "cluster", "health", "--brokers-only"), PATIENCE)
        self.say(f"{self.region} is back")

    def play(self) -> list[int]:
        """Returns each region's wins in the centre."""
        site, region = self.site, self.region
        before = self.lose_region()
        self.move("failover")
        self.bidders[region] = Bidder(site, region, self.rate, STAND_IN, stands_in=True)
        time.sleep(self.pause)
        self.return_region()
        meanwhile = self.bidders[region].stop()
        self.move("failback")
        self.bidders[region] = Bidder(site, region, self.rate, RETURNED)
        saved = read(site, region, "orders.saved-1", region)
        assert saved, "the failback has saved nothing"
        site.ask(region, "replay", "orders.saved-1", "--into", "orders", "--wait")
        self.say(f"{len(saved):,} orders that only {region} had were saved, and are replayed")
        time.sleep(self.pause)
        acknowledged = {name: bidder.stop() for name, bidder in self.bidders.items()}
        expect(f"bids in {region}", read(site, region, "bids", region), set(before))
        expect(f"orders in {region}", read(site, region, "orders", region), wins_of(before) | wins_of(meanwhile))
        return [count(site, name, acknowledged[name], {}) for name in site.regions]
