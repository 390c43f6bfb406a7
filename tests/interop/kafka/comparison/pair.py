"""Plays the same steps against Apache Kafka and Tributary."""
import itertools
import struct
import time
from collections.abc import Callable, Sequence

from harness.clusters import Cluster
from harness.messages import Message
from harness.wire import errors

from comparison import logs, producers, topics
from comparison.client import Client
from comparison.differences import RESTARTED, Difference, kind_of
from comparison.steps import APIS, READ_ONLY, Step

SHRINK_SECONDS = 10


def guarded(client: Client, ask: Callable[[], Message]) -> Message:
    """A closed connection or a malformed response becomes an answer with a `Cause`, so that it is reported with its steps."""
    try:
        return client.normalized(ask())
    except (OSError, ValueError, LookupError, struct.error) as failure:
        client.connect()
        return {"ErrorCode": "NO_ANSWER" if isinstance(failure, OSError) else "UNREADABLE", "Cause": repr(failure)}


def answer_to(client: Client, step: Step) -> Message:
    client.step_number += 1
    return guarded(client, lambda: step.action(client, step.version, **step.arguments))


def state_after(client: Client, step: Step) -> Message:
    who = step.arguments.get("who")
    if who not in producers.TRANSACTIONAL_PRODUCERS:
        return {}
    return guarded(client, lambda: {"Afterwards": producers.settled_transaction(client, who)})


def have_diverged(step: Step, kafka: Message, ours: Message) -> bool:
    """Whether the brokers may have different states after these different answers."""
    both_refuse = errors(kafka) and errors(ours) and step.action is not logs.poll
    has_no_effect = step.action in READ_ONLY or both_refuse
    return not has_no_effect or kafka.get("Afterwards") != ours.get("Afterwards")


class Trial:
    """One list of steps. It goes on after a difference, unless the brokers have diverged."""

    def __init__(self, addresses: Sequence[str], prefix: str, steps: list[Step]) -> None:
        self.steps = steps
        self.played = 0
        self.differences: list[Difference] = []
        self._clients = [Client(address, prefix) for address in addresses]
        self._has_ended = False
        self._suffix = ""

    def play_until(self, end: int) -> None:
        while self.played < end and not self._has_ended:
            self._play(self.steps[self.played])

    def reconnect_after_restart(self) -> None:
        self._suffix = RESTARTED
        for client in self._clients:
            client.connect()

    def finish(self) -> None:
        self.play_until(len(self.steps))
        for client in self._clients:
            topics.delete_all(client)
            client.connection.socket.close()

    def _play(self, step: Step) -> None:
        # Both get the request first, so that their transactions time out together.
        answers = [answer_to(client, step) for client in self._clients]
        kafka, ours = (answer | state_after(client, step) for client, answer in zip(self._clients, answers, strict=True))
        assert "Cause" not in kafka, f"Kafka has given no answer to {step} that could be compared: {kafka}"
        time.sleep(0.001)  # no two steps may have the same log append time
        self.played += 1
        if kind := kind_of(step, kafka, ours):
            self.differences.append(Difference(kind + self._suffix, self.steps[:self.played], kafka, ours))
            self._has_ended = have_diverged(step, kafka, ours)
        if "Prepare" in str(kafka.get("Afterwards")):  # a topic refuses the marker, so all further steps would wait
            self._has_ended = True


def prepare(address: str) -> dict[str, list[int]]:
    """Creates the internal topics, and returns the broker's versions of each API."""
    client = Client(address, "")
    for key_type in 0, 1:
        answer = client.ask("FindCoordinator", 3, Key="any", KeyType=key_type)
        assert not errors(answer), f"{address} has no coordinator: {answer}"
    topics.create_barrier(client)
    client.connection.learn_versions()
    return {api: client.connection.versions(api) for api in APIS.values()}


class Pair:
    def __init__(self, kafka: Cluster, ours: Cluster) -> None:
        self._clusters = kafka, ours
        self._numbers = itertools.count()
        kafka_versions, our_versions = (prepare(cluster.address) for cluster in self._clusters)
        self.versions = {api: [version for version in versions if version in our_versions[api]] for api, versions in kafka_versions.items()}

    def play(self, steps: list[Step], name: str) -> Trial:
        trial = self._trial(steps, name)
        trial.finish()
        return trial

    def play_with_restart(self, scripts: dict[str, list[Step]], signal: str) -> list[Trial]:
        """Both brokers restart once, when each list of steps is half done."""
        trials = []
        for name, steps in scripts.items():
            trial = self._trial(steps, name)
            trial.play_until(len(steps) // 2)
            trials.append(trial)
        for cluster in self._clusters:
            cluster.verb("kill", "1", signal)
            cluster.verb("resume", "1")
        for trial in trials:
            trial.reconnect_after_restart()
            trial.finish()
        return trials

    def shrink(self, shortest: Difference) -> Difference:
        """Leaves out ever shorter runs of steps, as long as the same kind of difference remains."""
        deadline = time.monotonic() + SHRINK_SECONDS
        size = len(shortest.steps)
        while size := size // 2:
            end = len(shortest.steps) - 1
            while end > 0 and time.monotonic() < deadline:
                start = max(end - size, 0)
                trial = self.play(shortest.steps[:start] + shortest.steps[end:], f"shrunk{next(self._numbers)}")
                shortest = next((one for one in trial.differences if one.kind == shortest.kind), shortest)
                end = min(start, len(shortest.steps) - 1)
        return shortest

    def _trial(self, steps: list[Step], name: str) -> Trial:
        """`name` must be unique. It decides which partitions of the internal topics are used."""
        return Trial([cluster.address for cluster in self._clusters], f"{name}-", steps)
