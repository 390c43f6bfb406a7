"""Hourly files in the bucket of bucket.py, of records whose values are numbers."""
import re
import time
from collections.abc import Iterable

from harness.bucket import Bucket
from harness.nodes import Cluster, eventually


class HourlyBucket(Bucket):
    def __init__(self, cluster: Cluster, topics: str | None = "orders") -> None:
        super().__init__(cluster, "orders")
        self.cluster = cluster
        cluster.settings |= {"tributary.archive.hourly.topics": topics, "tributary.archive.hourly.codec": "uncompressed"}

    def __enter__(self) -> "HourlyBucket":
        super().__enter__()
        return self

    def produce(self, numbers: Iterable[int], hours_ago: float, partition: int = 0, topic: str = "orders") -> None:
        at = max(int((time.time() - hours_ago * 3600) * 1000), 1_000_000_000_000)
        self.cluster.tool("produce", topic, "-p", partition, "-f", r"%d %v\n", text="".join(f"{at} <value-{n}>\n" for n in numbers))

    def rows(self, *parts: str) -> list[int]:
        """The values in the files whose keys have these parts, as often as they occur."""
        return sorted(int(n) for key in self.keys(".avro", *parts) for n in re.findall(rb"<value-(\d+)>", self.objects[key]))

    def expect_rows(self, numbers: Iterable[int], *parts: str) -> None:
        expected = sorted(numbers)

        def alike() -> bool:
            assert self.rows(*parts) == expected, f"they have {self.rows(*parts)}"
            return True
        eventually(f"the files have {len(expected)} rows", alike)

    def hours(self, ending: str) -> set[str]:
        return {key.rsplit("/", 1)[0] for key in self.keys() if key.endswith(ending)}

    def unmarked(self) -> set[str]:
        """The folders with files and without _SUCCESS."""
        return self.hours(".avro") - self.hours("_SUCCESS")

    def expect_marks(self) -> None:
        eventually("all hours with files have _SUCCESS", lambda: not self.unmarked())
