"""Shows that the accounting sees an outage and a lost record: first in numbers, then on real brokers."""
import math
import time

from accounting import PARTITIONS, Answer, availability, downtime, lost, total
from region import BROKERS, Region


def in_numbers() -> None:
    def steady(*silences: tuple[int, float, float]) -> list[Answer]:
        """Sixteen answers a second for each partition. Those in its silence are errors."""
        return [Answer(tick * PARTITIONS + partition, tick / 16, tick / 16,
                       not any(partition == one and begin < tick / 16 < end for one, begin, end in silences))
                for tick in range(161) for partition in range(PARTITIONS)]
    assert downtime(steady(), (0, 10)).of_any == 0
    assert downtime([], (0, 10)).of_each == [10] * PARTITIONS
    answers = steady((0, 1, 3), (1, 2, 5), (2, 9, math.inf), (3, 6, 6.125))
    whole = downtime(answers, (0, 10))
    assert whole.of_each == [2, 3, 1, 0.125, 0, 0] and whole.of_any == 5.125, whole
    assert total([downtime(answers, span) for span in ((0, 6.0625), (6.0625, 10))]) == whole
    assert total([whole], 4).of_any == 20.5
    assert (availability(315), availability(316)) == ("99.99900 %", "99.99899 %")
    assert lost([Answer(1, 0, 0, True), Answer(2, 0, 0, False), Answer(3, 0, 0, True)], [3]) == {1}


def on_brokers(region: Region) -> None:
    began = time.monotonic()
    region.cluster.pause(*BROKERS)
    time.sleep(5)
    region.cluster.resume(*BROKERS)
    region.settle()
    span = (began, time.monotonic())
    for producer in region.producers:
        seen = producer.downtime(span)
        print(f"all brokers hung for 5 s: {producer.name} saw {seen.of_any:.2f} s")
        assert min(seen.of_each) > 4, seen
        producer.stop()
    region.wait_for_centre()
    producer = region.producers[0]
    assert region.read_back(producer)[0] == 0
    region.cluster.tool("topic", "trim-prefix", producer.name, "--offset", 1, "--no-confirm")
    assert region.read_back(producer)[0] == PARTITIONS, "deleted records are not missed"
