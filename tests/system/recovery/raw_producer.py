"""A transactional producer that sends what it is told to, each request on a new connection. A copy of one is a zombie, or sends its
requests late. Methods return the first error that a client would not retry."""
import dataclasses
import time
from collections.abc import Container, Sequence
from typing import Any

from harness.nodes import Cluster, eventually
from harness.record_batches import crc32c
from raw import NO_TAGS, NULL, exchange, in_topic, only, pack, text, varint

PRODUCE, LIST_OFFSETS, OFFSET_FETCH, FIND_COORDINATOR, INIT_PRODUCER_ID = 0, 2, 9, 10, 22
ADD_PARTITIONS, ADD_OFFSETS, END_TXN, TXN_OFFSET_COMMIT, DESCRIBE_TRANSACTIONS = 24, 25, 26, 28, 65
NONE, UNKNOWN_TOPIC, NOT_LEADER, TIMED_OUT, LOADING, NO_COORDINATOR, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS = 0, 3, 6, 7, 14, 15, 16, 19
INVALID_EPOCH, INVALID_STATE, INVALID_MAPPING, CONCURRENT, STORAGE_ERROR, NO_OFFSET_YET = 47, 48, 49, 51, 56, 78
UNSTABLE, FENCED, ID_NOT_FOUND, ABORTABLE = 88, 90, 105, 120
RETRIABLE = frozenset({UNKNOWN_TOPIC, NOT_LEADER, TIMED_OUT, LOADING, NO_COORDINATOR, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS, CONCURRENT,
                       STORAGE_ERROR, NO_OFFSET_YET, UNSTABLE})
PARTITIONS = range(3)


@dataclasses.dataclass
class Producer:
    cluster: Cluster
    name: str  # of its transactional id, its group and its topic
    version: int  # transaction.version
    timeout_ms: int = 600_000
    identity: tuple[int, int] = (-1, -1)  # producer id and epoch
    sequences: dict[tuple[str, int], int] = dataclasses.field(default_factory=dict)
    retries: Container[int] = RETRIABLE
    brokers: Sequence[int] = ()  # whom it asks; by default all that run

    def copy(self, **changes: Any) -> "Producer":
        return dataclasses.replace(self, sequences=dict(self.sequences), **changes)

    def coordinator(self, of_group: bool = False) -> int:
        return int(self._ask(FIND_COORDINATOR, 3, text(self.name) + pack("?", not of_group), "i", "si")[2])

    def init(self) -> int:
        return self._take(*self._ask(INIT_PRODUCER_ID, 4, text(self.name) + pack("iqh", self.timeout_ms, *self.identity), "i", "qh"))

    def add_partition(self, partition: int, topic: str = "") -> int:
        return int(self._ask(ADD_PARTITIONS, 3, self._who() + in_topic(topic or self.name, pack("i", partition)), "i[s[i")[0])

    def add_offsets(self) -> int:
        return int(self._ask(ADD_OFFSETS, 3, self._who() + text(self.name), "i")[0])

    def produce(self, partition: int, number: int, topic: str = "") -> int:
        place, value, now = (topic or self.name, partition), str(number).encode(), time.time_ns() // 10 ** 6
        record = b"\0\0\0\1" + varint(2 * len(value)) + value + b"\0"
        checked = pack("hiqqqhii", 0x10, 0, now, now, *self.identity, self.sequences.get(place, 0), 1) + varint(2 * len(record)) + record
        batch = pack("qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked
        body = text(self.name) + pack("hi", -1, 30_000) + in_topic(place[0], pack("i", partition) + text(batch) + NO_TAGS)
        error = int(self._ask(PRODUCE, 12 if self.version == 2 else 11, body, "[s[i")[0])
        self.sequences[place] = self.sequences.get(place, 0) + (error == NONE)
        return error

    def commit_offset(self, number: int) -> int:
        body = text(self.name) + self._who() + pack("i", -1) + text("") + NULL
        body += in_topic(self.name, pack("iqi", 0, number, -1) + NULL + NO_TAGS)
        return int(self._ask(TXN_OFFSET_COMMIT, 5 if self.version == 2 else 4, body, "i[s[i")[0])

    def end(self, commit: bool) -> int:
        body = self._who() + pack("?", commit)
        return self._take(*self._ask(END_TXN, 5, body, "i", "qh")) if self.version == 2 else int(self._ask(END_TXN, 4, body, "i")[0])

    def state(self) -> str:
        error, _, state = self._ask(DESCRIBE_TRANSACTIONS, 0, only(text(self.name)), "i[", "ss")
        return "unknown" if error == ID_NOT_FOUND else str(state)

    def offset(self, stable: bool = True) -> int | None:
        """None while it is unstable, unless that is retried."""
        body = only(text(self.name) + in_topic(self.name, pack("i", 0)) + NO_TAGS) + pack("?", stable)

        def ask() -> list[int | None]:
            response = exchange(self.cluster[self.coordinator(of_group=True)], OFFSET_FETCH, 8, [body])[0]
            assert response.fields("i[sB")[-1] > 1, "the group has an error"
            *_, offset, _, _, error = response.fields("s[iqish")
            assert error in (NONE, UNSTABLE) and error not in self.retries, f"error {error}"
            return [None if error else offset]
        return eventually("the offset is fetched", ask)[0]

    def end_offset(self, partition: int, stable: bool, topic: str = "") -> int:
        body = pack("i?", -1, stable) + in_topic(topic or self.name, pack("iiq", partition, -1, -1) + NO_TAGS)
        error, _, offset = self._ask(LIST_OFFSETS, 6, body, "i[s[i", "qq")
        assert error == NONE, f"error {error}"
        return int(offset)

    def _who(self) -> bytes:
        return text(self.name) + pack("qh", *self.identity)

    def _take(self, error: int, producer_id: int, epoch: int) -> int:
        if error == NONE:
            self.identity, self.sequences = (producer_id, epoch), {}
        return error

    def _ask(self, key: int, version: int, body: bytes, before: str, after: str = "") -> list[Any]:
        """Tries each broker. `before` and `after` are the layouts around the error; it returns the error and what follows."""
        def ask() -> list[Any]:
            errors = []
            for n in self.brokers or self.cluster.running():
                response = exchange(self.cluster[n], key, version, [body])[0]
                response.fields(before)
                fields = response.fields("h" + after)
                if fields[0] not in self.retries:
                    return fields
                errors.append(fields[0])
            raise AssertionError(f"errors {errors}")
        return eventually(f"request {key} of {self.name} is served", ask)
