"""Draws the steps of a seed: what clients do, and sometimes what they do when they are late, confused or replaced."""
import random
from collections.abc import Iterator
from typing import Any

from harness.messages import Message

from comparison import groups, logs, producers, topics
from comparison.client import Place
from comparison.producers import SHORT_TIMEOUT_MS, TRANSACTIONAL_PRODUCERS
from comparison.steps import APIS, SECOND_PROTOCOL, Action, Step

LENGTH = 60  # steps before the final reads
NUMBERS = ["0", "-1", "-2", " 86400000 ", "+86400000", "1e9", "86400000.0", "0x10", "1d", str(2**63 - 1), str(2**63), "", None]
SETTINGS: dict[str, list[Any]] = {
    "cleanup.policy": ["compact", "delete", "compact,delete", " compact , delete", "delete,delete", "Compact", "compact,", "", None],
    "message.timestamp.type": ["LogAppendTime", "CreateTime", "logappendtime"],
    "max.message.bytes": ["200", "0", "-1", "2147483648"],
    "message.timestamp.before.max.ms": ["1000", "-1"],
    "min.insync.replicas": ["2", "1", "0"],
    "compression.type": ["gzip", "uncompressed", "producer", "none", "GZIP"],
    "retention.ms": NUMBERS,
    "retention.bytes": NUMBERS,
    "delete.retention.ms": NUMBERS,
    "min.compaction.lag.ms": NUMBERS,
    "max.compaction.lag.ms": NUMBERS,
    "segment.bytes": ["1048576", "1048575", "2147483647"],
    "min.cleanable.dirty.ratio": ["0", "1", "1.1", ".5", "5e-1", "NaN"],
    "unclean.leader.election.enable": ["TRUE", " false", "1", "yes"],
    "no.such.setting": ["1"],
}
LAYOUTS: list[Any] = [[(0, [1])], [(1, [1])], [(0, [1, 1])], [(0, [9])], [(0, [])]]  # partitions with their brokers
UNKNOWN_PLACES = [("t", 2), ("t", -1), ("v", 0)]
# How often a seed chooses writes, transactions, reads, offsets, heartbeats and administration.
MIXES = [[4, 0, 3, 0, 0, 0], [1, 5, 2, 1, 0, 0], [1, 5, 2, 1, 0, 0], [0, 2, 0, 5, 5, 0.5], [2, 3, 3, 2, 1, 2], [2, 1, 2, 1, 0, 6]]


def without_recreation_under_members(steps: list[Step]) -> Iterator[Step]:
    """Tributary removes the members that still hold the old topic, so the groups would differ from there on."""
    has_members, deleted = False, set()
    for step in steps:
        has_members |= step.action is groups.heartbeat
        if has_members and step.action is topics.delete:
            deleted.add(step.arguments["topic"])
        if step.action is not topics.create or step.arguments["topic"] not in deleted:
            yield step


class Script:
    """`versions` has those that both brokers serve, by API."""

    def __init__(self, seed: int, versions: dict[str, list[int]]) -> None:
        self.random = random.Random(seed)
        self.versions = versions
        self.oddness = self.pick(0.05, 0.15, 0.3)
        self.protocols = {who: self.pick("first", "first", "second", "second", "mixed") for who in TRANSACTIONAL_PRODUCERS}
        self.has_static_members = self.protocols["xx"] == "second"
        self.places: list[Place] = self.pick([("t", 0)], [("t", 0), ("t", 1)], [("t", 0), ("t", 0), ("t", 1), ("u", 0)])
        self.session_version = self.pick(*(version for version in versions["Fetch"] if version >= 7))
        self.session_isolation = self.pick(0, 1, 1)

    def steps(self) -> list[Step]:
        steps = [self.step(topics.create, topic=topic) for topic in "tu"]
        steps += [self.step(producers.init, who=who) for who in ("idempotent", *TRANSACTIONAL_PRODUCERS)]
        themes = [self.writes, self.transaction, self.read, self.offsets, self.heartbeats, self.administration]
        weights = self.pick(*MIXES)
        while len(steps) < LENGTH:
            theme = self.random.choices(themes, weights)[0]
            steps += theme()
        reads = [self.step(logs.fetch, at=at, isolation=level) for at in sorted(set(self.places)) for level in (0, 1)]
        reads += [Step(groups.committed, 9, {"group": group, "stable": True}) for group in "gh"]
        aborts = [self.step(producers.init, who=who) for who in TRANSACTIONAL_PRODUCERS]
        return [*without_recreation_under_members(steps), *reads, *aborts, *reads]

    def pick(self, *choices: Any) -> Any:
        return self.random.choice(choices)

    def happens(self, probability: float) -> bool:
        return self.random.random() < probability

    def odd(self, **choices: list[Any]) -> Message:
        """Sometimes gives an argument one of its odd values."""
        return {name: self.pick(*values) for name, values in choices.items() if self.happens(self.oddness)}

    def place(self) -> Place:
        return self.random.choice(UNKNOWN_PLACES if self.happens(0.03) else self.places)

    def several_places(self) -> list[Place]:
        return sorted({self.place() for _ in range(self.pick(1, 1, 3))})

    def zombie(self) -> Message:
        return self.odd(identity=["former", "former", "former", "older", "ahead", "stranger"])

    def member(self) -> Message:
        return self.pick({}, {"member": self.pick("a", "b"), **self.odd(epoch=["former", "former", "ahead", "leave"])})

    def step(self, action: Action, **arguments: Any) -> Step:
        versions = self.versions[APIS[action]]
        protocol = self.protocols.get(arguments.get("who", ""), "mixed")
        if action in SECOND_PROTOCOL and protocol != "mixed":
            versions = [version for version in versions if (version >= SECOND_PROTOCOL[action]) == (protocol == "second")]
        return Step(action, self.pick(versions[-1], self.pick(*versions), self.pick(*versions)), arguments)

    def produce(self, who: str) -> Step:
        odd = self.zombie() | self.odd(
            sequence=["zero", "zero", "gap", "overlap", "highest", "repeat1", "repeat2", "repeat5", "repeat6"],
            acks=[1],
            odd=["gzip", "gzip", "outside", "longer", "no key", "no value", "no time", "large"])
        if (odd.get("odd"), odd.get("identity")) == ("outside", "ahead"):
            del odd["identity"]  # Kafka could never end the transaction after that
        return self.step(producers.produce, who=who, at=self.place(), count=self.pick(1, 1, 2, 3), stamp=self.random.randrange(20), **odd)

    def writes(self) -> Iterator[Step]:
        who = self.pick("idempotent", "idempotent", "idempotent", "plain")
        for _ in range(self.pick(1, 3, 8)):
            yield self.produce(who)
        if self.happens(0.1):
            yield self.step(producers.init, who="idempotent", identity=self.pick("none", "own"))

    def orderly_transaction(self, who: str, group: str) -> Iterator[Step]:
        adds_explicitly = self.protocols[who] != "second"
        add_partitions = self.step(producers.add_partitions, who=who, places=sorted({*self.places, self.place()}), **self.zombie())
        if adds_explicitly:
            yield add_partitions
        for _ in range(self.pick(0, 1, 2, 4)):
            yield self.produce(who)
        if self.pick(True, False):
            add_offsets = self.step(producers.add_offsets, who=who, group=group, **self.zombie())
            if adds_explicitly:
                yield add_offsets
            yield self.step(producers.commit_in_transaction, who=who, group=group, places=self.several_places(), **self.zombie(),
                            **self.pick({}, self.member()))
        yield self.step(producers.end, who=who, commit=self.pick(True, True, False), **self.zombie())

    def disturbed(self, who: str, steps: list[Step]) -> Iterator[Step]:
        """Sometimes a new producer, a misplaced step or another client comes before a step, or the step is left out."""
        for step in steps:
            chance = self.random.random() / self.oddness
            if chance < 0.3:
                identity = self.pick("none", "none", "own", "own", "former", "ahead", "stranger")
                yield self.step(producers.init, who=who, identity=identity, **self.odd(timeout=[0, -1, 900_000, 900_001]))
            elif chance < 0.6:
                yield self.pick(*steps)
            elif chance < 0.9:
                yield from self.pick(self.read, self.offsets)()
            elif chance < 1.2:
                continue
            yield step

    def transaction(self) -> Iterator[Step]:
        who = self.pick("x", "x", "xx")
        steps = list(self.orderly_transaction(who, self.pick("g", "g", "h")))
        times_out = self.happens(0.04)
        if times_out:
            yield self.step(producers.init, who=who, timeout=SHORT_TIMEOUT_MS)
        yield from self.disturbed(who, steps)
        if self.happens(self.oddness):
            yield self.step(producers.end, who=who, commit=self.pick(True, False), identity=self.pick("own", "former"))
        if times_out:
            yield self.step(producers.init, who=who, identity=self.pick("own", "own", "none"))

    def read(self) -> Iterator[Step]:
        at = self.place()
        isolation = self.pick(0, 1)
        epoch = self.odd(leader_epoch=["own", "own", "first", "ahead"])
        where = self.pick("start", "stable", "end", "end", "zero"), self.pick(-2, -1, 0, 0, 1, 2)
        polled = self.pick(sorted(set(self.places)), self.several_places())
        poll = Step(logs.poll, self.session_version, {"isolation": self.session_isolation, "places": polled, **self.odd(skip=[0, 0, 1])})
        yield self.pick(
            poll,
            poll,
            self.step(logs.fetch, at=at, isolation=isolation, where=where, **epoch,
                      **self.odd(limit=[0, 1, 150], last_epoch=["own", "first", "ahead"])),
            self.step(logs.list_offsets, at=at, isolation=isolation, stamp=self.pick(-1, -1, -2, -3, -3, -4, -5, -6, -7), **epoch),
            self.step(logs.list_offsets, at=at, isolation=isolation, stamp=self.random.randrange(22), **epoch),
            self.step(logs.end_of_epoch, at=at, epoch=self.pick("none", "first", "own", "ahead"), **epoch),
            self.step(logs.delete_records, at=at, where=where),
            self.step(producers.describe_producers, at=at))

    def offsets(self) -> Iterator[Step]:
        group = self.pick("g", "g", "g", "h")
        at = self.place()
        places = self.several_places()
        commit = self.step(groups.commit, group=group, places=places, **self.member(),
                           **self.odd(offset=[-1, -2, 0, 2**63 - 1], metadata_size=[None, 4096, 4097], leader_epoch=[0, 7]))
        yield self.pick(
            commit,
            commit,
            commit,
            self.step(groups.delete_offsets, group=group, places=places),
            self.step(groups.delete_group, group=group),
            self.step(groups.committed, group=group, at=at, stable=self.pick(True, False), **self.member()),
            self.step(groups.committed, group=group, stable=self.pick(True, False)))

    def heartbeats(self) -> Iterator[Step]:
        for _ in range(self.pick(1, 2, 4)):
            member = self.pick("a", "a", "b")
            odd = self.odd(epoch=["former", "former", "ahead", "join", "leave", "pause"], topics=["t", "tu", "u", "v", ""], reports=[False])
            if self.has_static_members:
                odd["instance"] = self.pick(member, member, member, "a")
            yield self.step(groups.heartbeat, group="g", member=member, **odd)

    def administration(self) -> Iterator[Step]:
        topic = self.pick("t", "u", "u", "v")
        name = self.pick(*SETTINGS)
        dry = self.odd(dry=[True])
        setting = name, self.pick(*SETTINGS[name])
        alter = self.step(topics.alter, topic=topic, setting=setting, **dry, **self.odd(operation=[1, 2, 3]))
        new_topic = self.pick(topic, "v", "v", "a b", "a.b", "a_b", "w" * 250)
        shape = self.pick(
            {"setting": setting},
            self.odd(partitions=[-1, 0, -2], replicas=[-1, 0, 2]),
            {"partitions": self.pick(-1, -1, 1), "replicas": -1, "layout": self.pick(*LAYOUTS)})
        create = self.step(topics.create, topic=new_topic, **dry, **shape)
        grow = self.step(topics.grow, topic=topic, count=self.pick(-1, 0, 2, 3, 3, 4), **dry,
                         **self.odd(layout=[[], [[1]], [[9]], [[1, 1]], [[1], [1]]]))
        delete = self.step(topics.delete, topic=topic, by_id=self.pick(True, False))
        recreate = [delete, self.step(topics.create, topic=topic)]
        yield from self.pick([alter], [alter], [alter], [create], [create], [grow], recreate, [delete])
