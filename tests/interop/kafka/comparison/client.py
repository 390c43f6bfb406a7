"""The client of one broker for one seed."""
import contextlib
import dataclasses
import time
from collections.abc import Callable
from typing import Any

from harness.messages import NO_ID, Message
from harness.waiting import PATIENCE, Failure, until
from harness.wire import Connection, error_names

Place = tuple[str, int]  # a topic and a partition
Identity = tuple[int, int]  # a producer id and an epoch

RETRIABLE = {"COORDINATOR_LOAD_IN_PROGRESS", "COORDINATOR_NOT_AVAILABLE", "NOT_COORDINATOR", "CONCURRENT_TRANSACTIONS",
             "NOT_LEADER_OR_FOLLOWER"}
UNCOMPARED = {"ThrottleTimeMs", "ErrorMessage", "BatchIndexErrorMessage", "HeartbeatIntervalMs", "LastTimestamp"}
START_MS = int(time.time() - 600) * 1000  # records get timestamps just after this; a much later time is from a broker's clock
POLL_SECONDS = 0.003


@dataclasses.dataclass
class Producer:
    identities: list[Identity] = dataclasses.field(default_factory=list)  # all that it has been given
    # The first sequence number and the size of each accepted batch.
    batches: dict[tuple[Identity, Place], list[tuple[int, int]]] = dataclasses.field(default_factory=dict)
    unstored: set[Place] = dataclasses.field(default_factory=set)  # where its last batch was refused, or taken for a duplicate


@dataclasses.dataclass
class Member:
    epochs: list[int] = dataclasses.field(default_factory=lambda: [0])  # all that it has been given
    assignment: list[Message] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class FetchSession:
    id: int = 0
    epoch: int = 0  # of the next request
    offsets: dict[Place, int] = dataclasses.field(default_factory=dict)  # as the broker has them


def without_uncompared(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: without_uncompared(inner) for name, inner in value.items() if name not in UNCOMPARED}
    if isinstance(value, list):
        return [without_uncompared(inner) for inner in value]
    return value


class Client:
    """The names of its topics, groups and transactions begin with `prefix`, so that seeds do not affect each other."""

    def __init__(self, address: str, prefix: str) -> None:
        self.address = address
        self.prefix = prefix
        self.step_number = 0
        self.patience = PATIENCE
        self.topic_ids: dict[str, bytes] = {}
        self.id_names: dict[bytes | int, str] = {NO_ID: "no id", -1: "-1"}  # for the topic and producer ids that this broker chose
        self.producers: dict[str, Producer] = {}
        self.members: dict[str, Member] = {}
        self.session = FetchSession()
        self.positions: dict[Place, int] = {}  # of the consumer that uses the session
        self.connect()

    def connect(self) -> None:
        self.connection = Connection(self.address, strict=False)

    def final_answer(self, ask: Callable[[], Message], is_final: Callable[[Message], bool]) -> Message:
        """Repeats a request. If no answer is final, the last one is returned, and so is compared with the other broker's."""
        answer: Message = {}

        def has_final_answer() -> bool:
            nonlocal answer
            answer = ask()
            return is_final(answer)

        with contextlib.suppress(Failure):
            until("an answer is final", has_final_answer, self.patience, POLL_SECONDS)
        return answer

    def ask(self, api: str, version: int, **request: Any) -> Message:
        """Retries as clients do."""
        return self.final_answer(lambda: without_uncompared(self.connection.ask(api, version, **request)),
                                 lambda answer: not error_names(answer) & RETRIABLE)

    def normalized(self, value: Any, field: str = "") -> Any:
        """Without what two correct brokers may say differently: ids, clocks, and the order of lists."""
        if isinstance(value, dict):
            return {name: self.normalized(inner, name) for name, inner in value.items()}
        if isinstance(value, list):
            return value if field == "Records" else sorted((self.normalized(inner) for inner in value), key=repr)
        if field in ("ProducerId", "TopicId"):
            return self.id_names.get(value, "another")
        if field in ("Timestamp", "LogAppendTimeMs") and value >= START_MS:
            return value - START_MS if value < START_MS + 60_000 else "now"
        if field in ("Epoch", "LeaderEpoch", "CoordinatorEpoch"):  # the brokers count restarts differently
            return min(value, 0)
        return value.replace(self.prefix, "") if isinstance(value, str) else value

    def topic(self, topic: str, **more: Any) -> Message:
        """The topic's entry in a request, with the field names of all APIs."""
        name = self.prefix + topic
        return {"Name": name, "Topic": name, "TopicId": self.topic_ids.get(topic, b"no such topic id"), **more}

    def partition(self, at: Place, **more: Any) -> Message:
        """The entry of a topic with one partition."""
        topic, index = at
        return self.topic(topic, Partitions=[{"Partition": index, "PartitionIndex": index, **more}], PartitionIndexes=[index])

    def partitions(self, places: list[Place], **more: Any) -> list[Message]:
        """One entry for each topic."""
        return [self.topic(topic, Partitions=[{"PartitionIndex": index, **more} for index in indexes])
                for topic, indexes in by_topic(places).items()]


def by_topic(places: list[Place]) -> dict[str, list[int]]:
    indexes: dict[str, list[int]] = {}
    for topic, index in places:
        indexes.setdefault(topic, []).append(index)
    return indexes
