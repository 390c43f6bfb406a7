"""Runs platform_bids, the load of a whole platform: Avro records to all regions, which it reads back there and in the centre."""
import contextlib
import json
import subprocess
from collections.abc import Iterator
from typing import Any

from harness import BIN, ROOT
from harness.local_site import CENTRE, DIES_WITH_US, Site

BID_BYTES = 380
Counts = dict[str, Any]  # a line of bids.cc


def total(counts: Counts, name: str) -> int:
    return sum(region[name] for region in counts["regions"])


def check_counts(counts: Counts) -> None:
    assert counts["wrong"] == total(counts, "doubled") == total(counts, "failed") == 0, f"records have failed or are wrong: {counts}"


def is_complete(counts: Counts) -> bool:
    return counts["unsent"] == 0 and all(one["sent"] == one["acknowledged"] == one["read"] and one["won"] == one["in_centre"]
                                         for one in counts["regions"])


def register_schemas(site: Site, region: str) -> list[int]:
    """Returns their ids, which differ from region to region."""
    files = sorted((ROOT / "tests/system/platform").glob("bid-*.avsc"))
    return [site.ask(region, "schema", "register", "bids-value", str(file))["id"] for file in files]


@contextlib.contextmanager
def generator(site: Site, rate: int, seconds: int, linger_ms: int, age_ms: int, warm_up: int = 0) -> Iterator[subprocess.Popen[str]]:
    """The delays of the first `warm_up` seconds do not count for the percentiles."""
    # With the instance id, a second generator takes the place of the killed one at once.
    group = {"group.id": "billing-count", "group.instance.id": "generator", "auto.offset.reset": "earliest"}

    def region(name: str, batch: int) -> dict[str, Any]:
        # librdkafka 2.0 spins for the last millisecond of linger.ms, which would take a whole core. So a batch leaves when it is full.
        producer = {"enable.idempotence": "true", "linger.ms": "500", "batch.num.messages": str(batch), "socket.nagle.disable": "true"}
        return {"producer": site.client(name, "bidder") | producer, "batch": batch, "schemas": register_schemas(site, name),
                "consumer": site.client(name, "admin") | group | {"group.id": "count"}}

    count = len(site.regions)
    usual_batch = rate * linger_ms // count // 1000  # the sizes differ a little, so that the regions do not send in step
    quiet = {"log_level": "2"}  # a broker of the centre may be killed on purpose
    plan = {"rate": rate, "seconds": seconds, "warm_up": warm_up, "age_ms": age_ms,
            "centre": site.client(CENTRE, "billing") | group | quiet,
            "partitions": site.description["kinds"]["edge"]["topics"]["bids"]["partitions"],
            "regions": [region(name, max(1, usual_batch + number - count // 2)) for number, name in enumerate(site.regions)]}
    with subprocess.Popen([*DIES_WITH_US, BIN / "platform_bids"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            print(json.dumps(plan), file=process.stdin, flush=True)
            yield process
        finally:
            process.kill()
