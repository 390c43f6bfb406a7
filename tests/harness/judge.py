"""What counts as a finding. Pure functions of what was seen; self_test.py shows that each of them can fail."""
import collections
import dataclasses
from collections.abc import Iterator

Partition = tuple[str, int]
Records = dict[int, int]  # the value at each offset; no value is sent twice


@dataclasses.dataclass(frozen=True)
class Finding:
    kind: str
    text: str

    def __str__(self) -> str:
        return f"{self.kind}: {self.text}"


@dataclasses.dataclass
class Facts:
    """What was true when `cluster health` said that the cluster was healthy."""
    dead: set[int]  # nodes that have been dead for longer than any session
    voters: dict[int, str]  # the directory id of each voter, as the quorum has it
    controllers: dict[int, str | None]  # the directory id on the disk of each node that runs with the role `controller`
    replicas: dict[Partition, dict[int, int]]  # the end of the log on the disk of each replica
    acknowledged: dict[Partition, int]  # the end of what was acknowledged before health was asked


def name(partition: Partition) -> str:
    return f"{partition[0]}-{partition[1]}"


def records(partition: Partition, promised: list[tuple[int, int]], read: Records) -> Iterator[Finding]:
    """`promised` has offset and value of each record that was acknowledged or read before."""
    counts = collections.Counter(read.values())
    if lost := sorted({(offset, value) for offset, value in promised if value not in counts}):
        yield Finding("lost", f"{name(partition)} lacks {len(lost)} records, from offset {lost[0][0]} to {lost[-1][0]}")
    if doubled := [value for value, count in counts.items() if count > 1]:
        yield Finding("doubled", f"{name(partition)} has {len(doubled)} records more than once, such as {doubled[0]}")
    if moved := [offset for offset, value in promised if value in counts and read.get(offset) != value]:
        yield Finding("moved", f"{name(partition)} has the record of offset {moved[0]} at another offset")
    values = list(dict.fromkeys(read[offset] for offset in sorted(read)))
    if values != sorted(values):
        yield Finding("reordered", f"{name(partition)} has records in another order than they were sent")


def replica_counts(asked: dict[str, int], replicas: dict[Partition, list[int]]) -> Iterator[Finding]:
    for topic, count in asked.items():
        found = {partition: brokers for partition, brokers in replicas.items() if partition[0] == topic}
        if not found:
            yield Finding("lost", f"the topic {topic} is gone")
        for partition, brokers in found.items():
            if len(set(brokers)) != count or len(brokers) != count:
                yield Finding("replicas", f"{name(partition)} should have {count} replicas, and has {brokers}")


def commits(committed: dict[Partition, int], found: dict[Partition, int]) -> Iterator[Finding]:
    for partition, offset in committed.items():
        if found.get(partition) != offset:
            yield Finding("lost", f"the group committed offset {offset} of {name(partition)}, and now has {found.get(partition)}")


def health(facts: Facts) -> Iterator[Finding]:
    """After "healthy" an operator may take any one machine away, with its disk."""
    def lie(text: str) -> Finding:
        return Finding("health lies", f"healthy, but {text}")

    for voter, directory in facts.voters.items():
        if voter in facts.dead:
            yield lie(f"voter {voter} is dead")
        elif voter not in facts.controllers:
            yield lie(f"voter {voter} does not run as a controller")
        elif facts.controllers[voter] != directory:
            yield lie(f"the disk of voter {voter} has no vote")
    if len(facts.voters) < 3:
        yield lie(f"only {sorted(facts.voters)} vote")
    for partition, ends in facts.replicas.items():
        for broker, end in ends.items():
            if broker in facts.dead:
                yield lie(f"broker {broker}, a replica of {name(partition)}, is dead")
            elif end < facts.acknowledged.get(partition, 0):
                yield lie(f"{name(partition)} ends at {end} on broker {broker}, and {facts.acknowledged[partition]} was acknowledged")
