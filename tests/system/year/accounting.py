"""Turns the answers that a producer got into pauses, and pauses into the availability of a year. Times are seconds."""
import dataclasses
import itertools
from collections.abc import Iterable, Sequence
from typing import NamedTuple

YEAR = 365 * 86_400
PARTITIONS = 6
THRESHOLD = 0.1  # a longer time without an acknowledgement is a pause, and counts in full
Span = tuple[float, float]


class Answer(NamedTuple):
    number: int
    sent: float
    answered: float
    is_ok: bool


@dataclasses.dataclass
class Downtime:
    """Of one producer in one event."""
    of_each: list[float]  # by partition
    of_any: float  # while at least one partition paused
    longest_wait: float  # of a record


def pauses(acknowledged: Iterable[float], span: Span) -> list[Span]:
    """The parts of pauses that lie in the span. Where no acknowledgement comes before or after, its edge stands for one."""
    begin, end = span
    times = sorted(acknowledged)
    times = [min([begin, *times[:1]]), *times, max([end, *times[-1:]])]
    return [(max(a, begin), min(b, end)) for a, b in itertools.pairwise(times) if b - a > THRESHOLD and b > begin and a < end]


def covered(spans: Iterable[Span]) -> float:
    total, reached = 0.0, float("-inf")
    for begin, end in sorted(spans):
        total += max(0, end - max(begin, reached))
        reached = max(reached, end)
    return total


def downtime(answers: Sequence[Answer], span: Span) -> Downtime:
    found = [pauses((one.answered for one in answers if one.is_ok and one.number % PARTITIONS == partition), span)
             for partition in range(PARTITIONS)]
    waits = (one.answered - one.sent for one in answers if span[0] <= one.answered <= span[1])
    return Downtime([covered(one) for one in found], covered(itertools.chain(*found)), max(waits, default=0))


def total(parts: Sequence[Downtime], weight: float = 1) -> Downtime:
    return Downtime([weight * sum(one.of_each[partition] for one in parts) for partition in range(PARTITIONS)],
                    weight * sum(one.of_any for one in parts), max(one.longest_wait for one in parts))


def availability(seconds: float) -> str:
    """Rounded down."""
    return f"{int((1 - seconds / YEAR) * 1e7) / 1e5:.5f} %"


def lost(answers: Iterable[Answer], stored: Iterable[int]) -> set[int]:
    return {one.number for one in answers if one.is_ok}.difference(stored)
