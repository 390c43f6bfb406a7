"""What happens in a year. Each event gets the broker that it hits, or with which it begins."""
from collections.abc import Callable

from producers import wait_for_all
from region import BROKERS, CENTRE, Region

SHORTEST_OUTAGE = 15  # seconds; an outage also lasts until every producer has got over it
REST = 11  # librdkafka waits ever longer before it connects to a broker that fails again within ten seconds
Event = Callable[[Region, int], None]


def rolling_upgrade(region: Region, first: int) -> None:
    wait_for_all(region.producers, REST)
    for n in sorted(BROKERS, key=lambda n: (n - first) % len(BROKERS)):
        region.cluster.stop(n)
        region.cluster.start(n)
        region.wait_until_whole()
        wait_for_all(region.producers, 0.2)  # or the pauses of two restarts could count as one


def dead_machine(region: Region, victim: int) -> None:
    with region.silent(victim):
        region.cluster.kill(victim)
        wait_for_all(region.producers, SHORTEST_OUTAGE)
    region.cluster.start(victim)


def replaced_disk(region: Region, victim: int) -> None:
    region.cluster.kill(victim)
    region.cluster.wipe(victim)
    wait_for_all(region.producers, 3)
    region.cluster.start(victim)


def certificate_change(region: Region, _: int) -> None:
    region.change_certificate()


def lost_zone(region: Region, victim: int) -> None:
    """Its broker runs on, and comes back with what it believed."""
    with region.silent(victim):
        wait_for_all(region.producers, SHORTEST_OUTAGE)


def cut_from_centre(region: Region, _: int) -> None:
    for n in BROKERS:
        region.network.cut(n, CENTRE)
        region.network.cut(CENTRE, n)
    wait_for_all(region.producers, 3)
    copied = region.copied()
    wait_for_all(region.producers, SHORTEST_OUTAGE - 3)
    assert region.copied() == copied, "the line was not cut"
    region.network.heal()
    region.wait_for_centre()


IN_A_YEAR: dict[Event, int] = {rolling_upgrade: 52, dead_machine: 12, replaced_disk: 4, certificate_change: 4,
                               lost_zone: 2, cut_from_centre: 2}


def calendar(counts: dict[Event, int]) -> list[Event]:
    """Spreads the events of each kind evenly."""
    dated = [((i + 0.5) / count, event) for event, count in counts.items() for i in range(count)]
    return [event for _, event in sorted(dated, key=lambda one: one[0])]
