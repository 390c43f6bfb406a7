"""kcat.py BOOTSTRAP PREFIX REPLICATION_FACTOR: the scenario with kcat 1.7, as far as that can go.

kcat has no admin client, so its topics are created automatically. It cannot set timestamps, so the time to seek is taken between two
batches. It cannot abort a transaction.
"""
import contextlib
import pathlib
import re
import subprocess
import tempfile
import time
from collections.abc import Iterable

from harness.waiting import PATIENCE, until
from steps import BOOTSTRAP, CODECS, EXTRA, GROUP, PARTITIONS, RECORDS_PER_CODEC, TOPIC, TRANSACTION_TOPIC, equal, step

KCAT = ["kcat", "-b", BOOTSTRAP]
AS_MEMBER = ["-G", GROUP, "-X", "auto.offset.reset=earliest"]
FORMAT = ["-f", r"%h\t%k\t%s\n"]


def kcat(*arguments: str, lines: Iterable[str] = ()) -> list[str]:
    done = subprocess.run([*KCAT, *arguments], input="".join(f"{line}\n" for line in lines), capture_output=True, text=True,
                          timeout=PATIENCE)
    assert done.returncode == 0, f"kcat {' '.join(arguments)}: {done.stderr}"
    return done.stdout.splitlines()


def keys_and_values(label: str, numbers: range) -> list[str]:
    return [f"key-{number}\t{label}:{number}" for number in numbers]


def as_printed(label: str, numbers: range) -> set[str]:
    return {f"label={label},empty=\t{line}" for line in keys_and_values(label, numbers)}


def expect_records(expected: set[str], actual: set[str]) -> None:
    assert actual == expected, f"missing: {sorted(expected - actual)[:3]}; unexpected: {sorted(actual - expected)[:3]}"


class Member(subprocess.Popen[bytes]):
    """The end of a `with` block makes it commit and leave the group."""

    def __init__(self, files: pathlib.Path) -> None:
        self.output = files.with_suffix(".out")
        self.log = files.with_suffix(".log")
        with self.output.open("w") as output, self.log.open("w") as log:
            super().__init__([*KCAT, *AS_MEMBER, "-X", "heartbeat.interval.ms=500", "-u", *FORMAT, TOPIC], stdout=output, stderr=log)

    def __exit__(self, *_: object) -> None:
        self.terminate()
        self.wait(PATIENCE)

    def records(self) -> set[str]:
        """Without a line that is still being written."""
        return set(self.output.read_text().split("\n")[:-1])

    def assigned_partitions(self) -> int:
        changes = re.findall(r"(assigned|revoked): (.*)", self.log.read_text())
        return changes[-1][1].count(TOPIC) if changes and changes[-1][0] == "assigned" else 0


def create(topic: str) -> None:
    def partition_count() -> int:
        return sum(line.lstrip().startswith("partition ") for line in kcat("-L", "-t", topic, "-X", "allow.auto.create.topics=true"))

    equal(PARTITIONS, until(f"{topic} is created", partition_count), "partitions")


def produce(label: str, numbers: range) -> None:
    kcat("-P", "-t", TOPIC, "-K", r"\t", "-z", "none" if label == EXTRA else label, "-H", f"label={label}", "-H", "empty=",
         "-X", "enable.idempotence=true", lines=keys_and_values(label, numbers))


def consume_group() -> None:
    produced = {record for codec in CODECS for record in as_printed(codec, range(RECORDS_PER_CODEC))}
    new_records = as_printed(EXTRA, range(1000))
    with tempfile.TemporaryDirectory() as folder:
        with contextlib.ExitStack() as leaving:
            first = leaving.enter_context(Member(pathlib.Path(folder, "first")))
            until("a member reads 1000 records", lambda: len(first.records()) >= 1000)
            second = leaving.enter_context(Member(pathlib.Path(folder, "second")))
            until("two members share the partitions", lambda: first.assigned_partitions() == second.assigned_partitions() == 2)
            until("the members read all", lambda: len(first.records() | second.records()) >= len(produced))
            produce(EXTRA, range(1000))
            until("the members read the new records", lambda: new_records <= first.records() | second.records())
        expect_records(produced | new_records, first.records() | second.records())
        assert first.records() & new_records and second.records() & new_records, "a member has read none of the new records"


def resume() -> None:
    numbers = range(1000, 1100)
    produce(EXTRA, numbers)
    expect_records(as_printed(EXTRA, numbers), set(kcat(*AS_MEMBER, *FORMAT, "-c", str(len(numbers)), TOPIC)))


def timestamp_at(offset: int) -> int:
    return int(kcat("-C", "-t", TOPIC, "-p", "0", "-o", str(offset), "-c", "1", "-q", "-f", r"%T\n")[0])


def seek_timestamp() -> None:
    timestamp = int(time.time() * 1000) + 1
    until("the time has come", lambda: time.time() * 1000 > timestamp)
    numbers = range(2000, 2050)
    produce(EXTRA, numbers)
    equal(sorted(as_printed(EXTRA, numbers)), sorted(kcat("-C", "-t", TOPIC, "-o", f"s@{timestamp}", "-e", "-q", *FORMAT)), "records")
    offset = int(kcat("-Q", "-t", f"{TOPIC}:0:{timestamp}")[0].rpartition("offset ")[2])
    before, found = timestamp_at(offset - 1), timestamp_at(offset)
    assert before < timestamp <= found, f"the offset for {timestamp} has a record of {found}, after one of {before}"


def transaction() -> None:
    create(TRANSACTION_TOPIC)
    values = [str(number) for number in range(100)]
    # -m also limits the wait for the coordinator, which may still be loading at a cluster's first transaction.
    kcat("-P", "-t", TRANSACTION_TOPIC, "-m", "30", "-X", f"transactional.id={TRANSACTION_TOPIC}-id", lines=values)
    committed = kcat("-C", "-t", TRANSACTION_TOPIC, "-e", "-q", "-X", "isolation.level=read_committed")
    equal(sorted(values), sorted(committed), "committed records")


def main() -> None:
    step("create-topic", create, TOPIC)
    for codec in CODECS:
        step(f"produce-{codec}", produce, codec, range(RECORDS_PER_CODEC))
    step("consume-group", consume_group)
    step("resume", resume)
    step("seek-timestamp", seek_timestamp)
    step("transaction", transaction)


if __name__ == "__main__":
    main()
