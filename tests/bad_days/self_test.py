"""The judge accepts what is right, and finds each kind of damage."""
import dataclasses
from collections.abc import Iterable
from typing import Any

from harness import judge
from trial import ledger

P = ("t", 0)
PROMISED = [(0, 10), (1, 11), (3, 13)]
FACTS = judge.Facts(dead=set(), voters={1: "a", 2: "b", 3: "c"}, controllers={1: "a", 2: "b", 3: "c"},
                    replicas={P: {1: 5, 2: 5, 4: 6}}, acknowledged={P: 5})


def reading(*values: int) -> Iterable[judge.Finding]:
    return judge.records(P, PROMISED, dict(enumerate(values)))


def healthy_with(**changes: Any) -> Iterable[judge.Finding]:
    return judge.health(dataclasses.replace(FACTS, **changes))


def cases() -> dict[str, tuple[Iterable[judge.Finding], set[str]]]:
    return {
        "a record that was not acknowledged is there": (reading(10, 11, 12, 13), set()),
        "the end is cut": (reading(10, 11), {"lost"}),
        "the log is empty": (reading(), {"lost"}),
        "the end is cut and written again": (reading(10, 11, 14, 15), {"lost"}),
        "a record is there twice": (reading(10, 11, 12, 13, 13), {"doubled"}),
        "a record that was not acknowledged is there twice": (reading(10, 11, 12, 13, 12), {"doubled"}),
        "a record has another offset": (reading(10, 11, 13), {"moved"}),
        "an old record comes late": (reading(10, 11, 12, 13, 9), {"reordered"}),
        "two records were promised one offset": (judge.records(P, [(0, 10), (0, 11)], {0: 11}), {"lost"}),
        "the replicas are as asked": (judge.replica_counts({"t": 2}, {P: [3, 1]}), set()),
        "a replica too many": (judge.replica_counts({"t": 2}, {P: [1, 2, 3]}), {"replicas"}),
        "one broker has two replicas": (judge.replica_counts({"t": 2}, {P: [1, 1]}), {"replicas"}),
        "a topic is gone": (judge.replica_counts({"t": 2}, {("u", 0): [1, 2]}), {"lost"}),
        "a commit stays": (judge.commits({P: 7}, {P: 7}), set()),
        "a commit goes back": (judge.commits({P: 7}, {P: 6}), {"lost"}),
        "a commit is gone": (judge.commits({P: 7}, {}), {"lost"}),
        "health is right": (healthy_with(), set()),
        "a broker without replicas is dead": (healthy_with(dead={5}), set()),
        "a voter is dead": (healthy_with(dead={3}), {"health lies"}),
        "a replica is dead": (healthy_with(dead={4}), {"health lies"}),
        "a voter is only a broker": (healthy_with(controllers={1: "a", 2: "b"}), {"health lies"}),
        "a new disk has no vote": (healthy_with(controllers={1: "a", 2: "b", 3: "new"}), {"health lies"}),
        "two voters are left": (healthy_with(voters={1: "a", 2: "b"}), {"health lies"}),
        "a replica is short": (healthy_with(replicas={P: {1: 5, 2: 4}}), {"health lies"}),
        **{what: ([judge.Finding(*one) for one in found], kinds) for what, found, kinds in ledger.examples()},
    }


def main() -> int:
    wrong = 0
    for what, (findings, expected) in cases().items():
        if (found := {finding.kind for finding in findings}) != expected:
            print(f"FAIL {what}: expected {sorted(expected)}, found {sorted(found)}")
            wrong += 1
    print(f"bad-days: the judge is right in {len(cases()) - wrong} of {len(cases())} cases")
    return 1 if wrong else 0
