"""What a long run of the platform needs: bounded disk space, and a check that the brokers' memory does not grow."""
import mmap
import pathlib
import statistics
from typing import cast

from harness.local_site import Site
from harness.nodes import memory_mb

PERIODS = 6
WARM_UP_PERIODS = 2
GROWTH_OF_ALL, GROWTH_OF_ONE = 1.1, 1.25  # the limits, from the end of the warm-up to the last period


class ObjectFile:
    """Keeps the bucket's large objects in a sparse file, so that they take no memory."""

    def __init__(self, path: pathlib.Path) -> None:
        with path.open("w+b") as file:
            file.truncate(1 << 40)
            self.view = memoryview(mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ))
        self.path, self.end = path, 0

    def keep(self, content: bytes) -> bytes:
        if len(content) < 65536:
            return content
        with self.path.open("r+b") as file:
            file.seek(self.end)
            self.end += file.write(content)
        return cast(bytes, self.view[self.end - len(content):self.end])


class Soak:
    def __init__(self, site: Site, seconds: int) -> None:
        """Call it before the brokers start. The regions delete their old segments, which the archive then still has."""
        self.site, self.period = site, seconds / PERIODS
        self.samples: list[list[list[float]]] = [[] for _ in range(PERIODS)]  # by period and time: the megabytes of each broker
        site.description["kinds"]["edge"]["settings"] |= {"log.segment.bytes": "16MiB", "log.retention.bytes": "32MiB"}
        # The index of an active segment grows in memory. With 1 GiB, the first segments would be rolled only after three hours.
        site.description["kinds"]["centre"]["settings"] |= {"log.segment.bytes": "64MiB"}
        site.bucket.keep = ObjectFile(site.directory / "objects").keep

    def sample(self, seconds: float) -> None:
        if (period := int(seconds / self.period)) < PERIODS:
            self.samples[period].append([memory_mb([broker.process.pid]) for broker in self.site.brokers if broker.process])

    def check_memory(self) -> None:
        """Uses the median of each period, because uploads and hourly files need memory only for a moment."""
        medians = [list(map(statistics.median, zip(*samples, strict=True))) for samples in self.samples]
        print(f"\nMegabytes of all brokers, by periods of {self.period:.0f} s:", *(f"{sum(period):.0f}" for period in medians))
        print("Of the largest broker:", *(f"{max(period):.0f}" for period in medians))
        first, last = medians[WARM_UP_PERIODS], medians[-1]
        assert sum(last) <= GROWTH_OF_ALL * sum(first), f"the brokers' memory has grown from {sum(first):.0f} to {sum(last):.0f} MB"
        for broker, before, after in zip(self.site.brokers, first, last, strict=True):
            assert after <= GROWTH_OF_ONE * before, f"{broker.cluster}-{broker.number} has grown from {before:.0f} to {after:.0f} MB"
