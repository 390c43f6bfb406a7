"""Judges transactions. Transaction N of producer P writes "P N" to each partition of a topic, and
commits N as the group's offset of partition P. All clients append to one file, in the form of history.py:

    commit P N                    P is about to ask for the commit
    committed P N                 and was told that it succeeded
    position P N OFFSET           the group's stable offset after transaction N has ended
    read READER PARTITION P N     by a read_committed consumer
"""
import collections
import itertools
import os
import pathlib
from collections.abc import Iterable, Iterator

from trial.history import Event, Tail, parse

NAME = "ledger"  # of the topic and the group
PARTITIONS = range(3)
PRODUCERS = (1, 2)
RULES = [("all", "topic", NAME), ("read", "group", NAME), *(("write", "transactional-id", f"{NAME}-{one}") for one in PRODUCERS)]
LIVE = "live"  # the reader that runs all the time


class Account:
    """The transactions of one producer."""

    def __init__(self) -> None:
        self.asked: set[int] = set()
        self.committed: set[int] = set()
        self.positions: dict[int, int] = {}
        self.read: dict[tuple[str, int], list[int]] = collections.defaultdict(list)
        self.early: list[int] = []

    def horizon(self, reader: str = LIVE) -> int:
        """The reader has passed this transaction in all partitions."""
        return min((self.read.get((reader, partition)) or [-1])[-1] for partition in PARTITIONS)

    def findings(self) -> Iterator[tuple[str, str]]:
        yield from (("uncommitted", f"{number} was read while it was open or aborted") for number in self.early)
        visible = self.committed.union(*self.read.values())
        for (reader, partition), numbers in self.read.items():
            where = f"in partition {partition}, for the reader {reader}"
            for before, number in itertools.pairwise(numbers):
                if number <= before:
                    yield "doubled" if number == before else "reordered", f"{number} follows {before} {where}"
            for number in sorted(visible.difference(numbers)):
                if number < numbers[-1]:
                    yield "lost" if number in self.committed else "torn", f"{number} is missing {where}"
        newest = -1
        for number in range(self.horizon() + 1):
            newest = number if number in visible else newest
            if self.positions.get(number, newest) != newest:
                yield "torn", f"{number} leaves the offset {self.positions[number]}, and the records of {newest}"


class Ledger:
    def __init__(self, path: pathlib.Path = pathlib.Path(os.devnull)) -> None:
        self._tail = Tail(path)
        self._accounts = {one: Account() for one in PRODUCERS}

    def add(self, events: Iterable[Event]) -> None:
        for event in events:
            match [event.name, *(word if word.isalpha() else int(word) for word in event.words if event.name != "error")]:
                case ["commit", producer, number]:
                    self._accounts[producer].asked.add(number)
                case ["committed", producer, number]:
                    self._accounts[producer].committed.add(number)
                case ["position", producer, number, offset]:
                    self._accounts[producer].positions[number] = offset
                case ["read", reader, partition, producer, number]:
                    account = self._accounts[producer]
                    account.read[reader, partition].append(number)
                    account.early += [number] * (number not in account.asked)

    def forget(self, reader: str) -> None:
        for account, partition in itertools.product(self._current(), PARTITIONS):
            account.read.pop((reader, partition), None)

    def mark(self) -> list[int]:
        return [max(account.asked, default=-1) for account in self._current()]

    def is_read_past(self, mark: list[int], reader: str = LIVE) -> bool:
        """Each producer has committed since, and so nothing before the mark hangs or is left unjudged."""
        return all(account.horizon(reader) > number for account, number in zip(self._current(), mark, strict=True))

    def commits(self) -> int:
        return sum(len(account.committed) for account in self._current())

    def findings(self) -> list[tuple[str, str]]:
        return [(kind, f"producer {producer}: transaction {text}") for producer, account in zip(PRODUCERS, self._current(), strict=True)
                for kind, text in account.findings()]

    def _current(self) -> Iterable[Account]:
        self.add(self._tail.new())
        return self._accounts.values()


def examples() -> Iterator[tuple[str, list[tuple[str, str]], set[str]]]:
    """For the self-test: a damage, what is found, and what should be. 1 is committed, 2 is aborted, and 3 gets no answer."""
    def reads(number: int) -> str:
        return "".join(f"read live {partition} 1 {number};" for partition in PARTITIONS)

    whole = f"commit 1 1;committed 1 1;{reads(1)}position 1 2 1;commit 1 3;{reads(3)}position 1 3 3;commit 1 4;{reads(4)}"
    for what, old, new, kinds in (
            ("transactions are whole", "", "", set()),
            ("a commit without an answer has failed", f"{reads(3)}position 1 3 3", "position 1 3 1", set()),
            ("an aborted transaction is read", "position 1 2 1;", reads(2), {"uncommitted"}),
            ("an open transaction is read", f"commit 1 4;{reads(4)}", f"{reads(4)}commit 1 4;", {"uncommitted"}),
            ("a committed transaction is gone", reads(1), "", {"lost"}),
            ("a part of a transaction is gone", "read live 2 1 3;", "", {"torn"}),
            ("a later reader misses a transaction", reads(4), "read again 0 1 3;", {"lost"}),
            ("a transaction is read twice", reads(3), reads(3) * 2, {"doubled"}),
            ("a transaction is read late", reads(4), reads(4) + reads(3), {"reordered"}),
            ("an aborted offset counts", "position 1 2 1", "position 1 2 2", {"torn"}),
            ("records are committed without their offset", "position 1 3 3", "position 1 3 1", {"torn"})):
        ledger = Ledger()
        ledger.add(parse(f"0 {line}") for line in whole.replace(old, new).split(";")[:-1])
        yield what, ledger.findings(), kinds
