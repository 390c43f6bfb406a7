"""Damages to a run that is over, each of which the checks must find: a check that cannot fail shows nothing."""
import collections
import pathlib
import re
import shutil
import struct
import tarfile
import tempfile

from harness import ROOT
from trial import check
from trial.brokers import IDS
from trial.load import TOPIC
from trial.segments import LENGTH_ENDS, batches_of, segments

Plant = collections.namedtuple("Plant", "promise damage")  # the promise that it breaks, in the words of check.py


# ---- histories
def edit(work, file, name, change, last=False):
    """Changes the middle (or last) event of that name in a history file: change(words) gives the lines that take its place."""
    path = work / "history" / f"{file}.txt"
    lines = path.read_text().splitlines()
    matching = [i for i, line in enumerate(lines) if line.split()[1] == name]
    at = matching[-1 if last else len(matching) // 2]
    words = lines[at].split()
    lines[at:at + 1] = [" ".join(map(str, changed)) for changed in change(words)]
    path.write_text("".join(line + "\n" for line in lines))


def edited(file, name, change, last=False):
    return lambda work: edit(work, file, name, change, last)


def never_sent(work):
    edit(work, "producer-1", "sent", lambda words: [], last=True)
    edit(work, "producer-1", "ok", lambda words: [], last=True)


def with_word(index, value):
    return lambda words: [words[:index] + [value] + words[index + 1:]]


def added(index, amount):
    return lambda words: [words[:index] + [int(words[index]) + amount] + words[index + 1:]]


def nowhere(words):
    return [[*words[:3], int(words[3]) + 1, -1]]


def with_event(*event):
    """Another event after it."""
    return lambda words: [words, [words[0], *event]]


def refused_by(error):
    return lambda words: [[words[0], "fail", words[2], error]]


def handed_over(work):
    """The fault of the recorded run is told to have been another."""
    path = work / "history/faults.txt"
    path.write_text(path.read_text().replace("kill", "rolling"))


def read_aborted(run):
    with open(run / "history/ledger.txt", "a", encoding="utf-8") as ledger:
        ledger.write("0 read live 0 1 3\n")


def stopped_uncleanly(work):
    """The message comes from the broker's source, so the self-test fails if it is reworded and the checker is not."""
    source = (ROOT / "src/broker/broker.cc").read_text()
    [message] = re.findall(r'"(.*)", closed\.error\(\)\.message', source)
    place = work / "brokers/1"
    place.mkdir(parents=True)
    (place / "1.out").write_text(f"2026-01-01 00:00:00.000 critical {message.format('the disk is gone')}\n")


# ---- logs
def segment(work, broker, partition):
    return segments(work / "logs" / str(broker) / f"{TOPIC}-{partition}")[-1]


def change_log(change, brokers=IDS, partition=0):
    """change(bytes) gives the segment of these brokers new bytes."""
    def damage(work):
        for broker in brokers:
            path = segment(work, broker, partition)
            path.write_bytes(change(path.read_bytes()))
    return damage


def split(data):
    """The batches of a segment, each as its bytes."""
    parts, position = [], 0
    while position < len(data):
        end = position + LENGTH_ENDS + struct.unpack_from(">i", data, position + 8)[0]
        parts.append(data[position:end])
        position = end
    return parts


def with_base(batch, base):
    return struct.pack(">q", base) + batch[8:]


def base_and_end(batch):
    base, = struct.unpack_from(">q", batch)
    return base, base + struct.unpack_from(">i", batch, 57)[0]


def without_last_batch(data):
    return b"".join(split(data)[:-1])


def without_middle_batch(data):
    parts = split(data)
    return b"".join(parts[:len(parts) // 2] + parts[len(parts) // 2 + 1:])


def last_batch_twice(data):
    last = split(data)[-1]
    return data + with_base(last, base_and_end(last)[1])


def two_batches_exchanged(data):
    """Two neighbours of one producer change places; offsets go on without a gap."""
    parts, producers = split(data), [batch.producer_id for batch in batches_of(data)]
    at = next(i for i in range(len(parts) - 1) if producers[i] == producers[i + 1])
    first, second = parts[at:at + 2]
    base = base_and_end(first)[0]
    second = with_base(second, base)
    parts[at:at + 2] = [second, with_base(first, base_and_end(second)[1])]
    return b"".join(parts)


def higher_epoch_first(data):
    return data[:12] + struct.pack(">i", 1 << 20) + data[16:]


def flipped(data):
    return data[:-1] + bytes([data[-1] ^ 1])


PLANTS = {
    "a replica's log is cut": Plant("replicas", change_log(lambda data: data[:-7], brokers=IDS[1:2])),
    "the first replica's log is cut": Plant("damaged", change_log(lambda data: data[:-7], brokers=IDS[:1])),
    "a byte of a replica is another": Plant("replicas", change_log(flipped, brokers=IDS[2:])),
    "a replica has no log": Plant("replicas", lambda work: segment(work, IDS[1], 3).unlink()),
    "nobody has a log": Plant("replicas", lambda work: [segment(work, one, 3).unlink() for one in IDS]),
    "the last batch is lost everywhere": Plant("lost", change_log(without_last_batch)),
    "a batch is lost everywhere": Plant("lost", change_log(without_middle_batch, partition=1)),
    "a batch is lost everywhere, offsets": Plant("offsets", change_log(without_middle_batch, partition=1)),
    "a batch is lost everywhere, sequences": Plant("sequence", change_log(without_middle_batch, partition=1)),
    "a batch is there twice": Plant("duplicate", change_log(last_batch_twice, partition=2)),
    "two batches are exchanged": Plant("order", change_log(two_batches_exchanged, partition=2)),
    "epochs fall": Plant("epoch", change_log(higher_epoch_first)),
    "a record was acknowledged elsewhere": Plant("lost", edited("producer-1", "ok", added(3, 1))),
    "a record was acknowledged without an offset, elsewhere": Plant("lost", edited("producer-1", "ok", nowhere)),
    "a record was never sent": Plant("invented", never_sent),
    "a record has another key": Plant("invented", edited("producer-2", "sent", with_word(3, "other"))),
    "a record that was refused is there": Plant("invented", edited("producer-2", "ok", refused_by("RecordTooLargeException"))),
    "a record was refused": Plant("refused", edited("producer-2", "ok", refused_by("TimeoutException"))),
    "a member missed a record": Plant("unread", edited("member-1", "read", lambda words: [])),
    "a member leaves out an offset": Plant("skip", edited("member-1", "read", lambda words: [])),
    "a member reads a record twice": Plant("skip", edited("member-2", "read", lambda words: [words, words])),
    "a member read another record": Plant("inconsistent", edited("member-2", "read", with_word(4, "1:99999999"))),
    "the reader read another key": Plant("inconsistent", edited("reader", "read", with_word(5, "other"))),
    "the reader missed the last record": Plant("unread", edited("reader", "read", lambda words: [], last=True)),
    "a committed offset goes back": Plant("backwards", edited("observer-group", "committed", added(3, -1000), last=True)),
    "a committed offset is above the end": Plant("above", edited("observer-group", "committed", added(3, 1000))),
    "a commit is forgotten": Plant("forgotten", edited("member-1", "commit", added(3, 1000))),
    "an end is below what was read": Plant("forgotten", edited("observer-topic", "end", added(3, -5), last=True)),
    "the last committed offset is not the end": Plant("committed", edited("main", "committed", added(3, -1), last=True)),
    "an end goes back": Plant("backwards", edited("observer-topic", "end", added(3, -1000), last=True)),
    "a leader is out of sync": Plant("isr", edited("observer-topic", "state", with_word(3, "7"))),
    "who is no replica is in sync": Plant("isr", edited("observer-topic", "state", with_word(5, "1,2,3,7"))),
    "two replicas in one rack": Plant("racks", edited("observer-topic", "state", with_word(4, "1,2,2"))),
    "a member had a final error": Plant("error", edited("member-1", "commit", with_event("error", "poll", "final", "UnknownServerException"))),
    "writes stood still although a broker handed over": Plant("standstill", handed_over),
    "a broker did not stop cleanly": Plant("unclean", stopped_uncleanly),
    "an aborted transaction is read": Plant("uncommitted", read_aborted),
    "the group was stuck": Plant("stuck", edited("main", "drained", with_word(1, "stuck"))),
}


def self_test(recorded):
    failed = 0
    with tempfile.TemporaryDirectory() as directory:
        original = pathlib.Path(directory) / "original"
        with tarfile.open(recorded) as archive:
            archive.extractall(original, filter="data")
        clean = check.Check(original).all().findings
        if clean:
            failed += 1
            print(f"FAILED: the recorded run itself: {dict(clean)}")
        for name, plant in PLANTS.items():
            damaged = pathlib.Path(directory) / "damaged"
            shutil.copytree(original, damaged)
            plant.damage(damaged)
            findings = check.Check(damaged).all().findings
            shutil.rmtree(damaged)
            found = findings[plant.promise] > 0
            failed += not found
            print(f"{'found' if found else 'FAILED, not found'}: {name}: {dict(findings)}")
    print(f"self-test: {len(PLANTS)} damages, {failed} failed")
    return 1 if failed else 0
