"""Holds a run that is over, its history and the logs of the replicas, against what was promised.

A run lies in a directory: history/*.txt, logs/BROKER/TOPIC-PARTITION/*.log, brokers/BROKER/BROKER.out. Findings begin with the name of the promise
that is broken; tests/system/fault/trial/plants.py breaks each of them to show that it is found.
"""
import collections
import subprocess

from harness import ROOT
from trial import report
from trial.brokers import IDS
from trial.history import History, ids
from trial.ledger import Ledger
from trial.load import PARTITIONS, TOPIC
from trial.segments import Damaged, read_log

ALIKE = ROOT / "tests/interop/logs-alike"
# The producer does not know what became of such a record; any other failure says that it is not there.
UNKNOWN = {"TimeoutException", "NetworkException", "DisconnectException"}
SHOWN = 5
# Under Apache Kafka's controllers, a broker that nobody but clients reaches does not know that others lead by now. It acknowledges
# nothing, but whoever asks it for ends and committed offsets hears what was.
CUT_OFF = "isolate"


def gaps_in_sequences(partition, batches):
    """What one incarnation of a producer wrote: each batch goes on where the one before ended."""
    following = {}
    for batch in batches:
        producer = batch.producer_id, batch.producer_epoch
        if batch.sequence != following.get(producer, 0):
            yield f"sequence: partition {partition} at {batch.base}: {batch.sequence} follows, not {following.get(producer, 0)}"
        following[producer] = batch.sequence + len(batch.records)


def unsound(partition, batches):
    """Offsets without a gap, epochs of leaders that never fall, numbers of a producer in order."""
    offset = epoch = 0
    newest = {}
    for batch in batches:
        if batch.epoch < epoch:
            yield f"epoch: partition {partition} at {batch.base}: leader epoch {batch.epoch} after {epoch}"
        epoch = batch.epoch
        for record in batch.records:
            if record.offset != offset:
                yield f"offsets: partition {partition}: {record.offset} follows, not {offset}"
            offset = record.offset + 1
            number = int(record.value.split(":")[1])
            if number <= newest.get(record.producer, -1):
                yield f"order: partition {partition} at {record.offset}: {record.value} after {newest[record.producer]}"
            newest[record.producer] = number


class Check:
    def __init__(self, directory, controllers="kafka"):
        self.directory = directory
        self.history = History(directory / "history")
        self.findings = collections.Counter()
        self.shown = []
        self.cut_off = [(begin, recovered) for name, begin, _, recovered in report.faults(self.history) if name == CUT_OFF and controllers == "kafka"]
        self.batches, self.records, self.offsets_of = {}, {}, collections.defaultdict(list)

    def found(self, finding):
        promise = finding.split(":")[0]
        self.findings[promise] += 1
        if self.findings[promise] <= SHOWN:
            self.shown.append(finding)

    def all(self):
        for check in (self.replicas, self.log, self.producers, self.group, self.reader, self.commits, self.forgotten, self.observations,
                      self.errors, self.standstill, self.stops, self.transactions):
            for finding in check():
                self.found(finding)
        return self

    def replicas(self):
        """The logs of all replicas are alike, byte for byte; what is said of one below goes for all."""
        logs = [self.directory / "logs" / str(one) for one in IDS]
        result = subprocess.run([ALIKE, TOPIC, str(PARTITIONS), "0", *logs], capture_output=True, text=True)
        yield from (f"replicas: {line}" for line in (result.stdout + result.stderr).splitlines())

    def log(self):
        for partition in range(PARTITIONS):
            try:
                batches = read_log(self.directory / "logs" / str(IDS[0]) / f"{TOPIC}-{partition}")
            except Damaged as damage:
                yield f"damaged: partition {partition}: {damage}"
                batches = []
            yield from unsound(partition, batches)
            yield from gaps_in_sequences(partition, batches)
            self.records[partition] = {record.offset: record for batch in batches for record in batch.records}
            for offset, record in self.records[partition].items():
                self.offsets_of[record.value].append((partition, offset))
        for value, places in self.offsets_of.items():
            if len(places) > 1:
                yield f"duplicate: {value} is at {places}"

    def producers(self):
        sent, refused = {}, set()
        for producer, events in self.history.of("producer"):
            for event in events:
                value = f"{producer}:{event.words[0]}" if event.words else ""
                if event.name == "sent":
                    sent[value] = event.words[1]
                elif event.name == "ok":
                    yield from self._acknowledged(value, int(event.words[1]), int(event.words[2]))
                elif event.name == "fail" and event.words[1] not in UNKNOWN:
                    refused.add(value)
        yield from self._invented(sent, refused)

    def _acknowledged(self, value, partition, offset):
        if offset == -1:  # the answer to a late repetition does not say where the record is
            if partition not in (place for place, _ in self.offsets_of.get(value, [])):
                yield f"lost: {value} was acknowledged in partition {partition}, which does not have it"
            return
        there = self.records[partition].get(offset)
        if there is None or there.value != value:
            yield f"lost: {value} was acknowledged in partition {partition} at {offset}; there is {there.value if there else 'nothing'}"

    def _invented(self, sent, refused):
        for value, places in self.offsets_of.items():
            partition, offset = places[0]
            if value not in sent or self.records[partition][offset].key != sent[value]:
                yield f"invented: {value} in partition {partition} at {offset} was never sent"
            if value in refused:
                yield f"invented: {value} in partition {partition} at {offset} was refused"

    def _same(self, who, event):
        """One value at an offset, whoever reads it."""
        partition, offset, value, key = int(event.words[0]), int(event.words[1]), *event.words[2:]
        there = self.records[partition].get(offset)
        if there is None or (there.value, there.key) != (value, key):
            yield f"inconsistent: {who} read {value} in partition {partition} at {offset}; there is {there.value if there else 'nothing'}"

    def group(self):
        """Every record was read; within an assignment offsets follow one another."""
        unread = {(partition, offset) for partition, records in self.records.items() for offset in records}
        for member, events in self.history.of("member"):
            following = {}
            for event in events:
                partition = int(event.words[0]) if event.name != "error" else -1
                if event.name in ("assigned", "revoked", "lost"):
                    following.pop(partition, None)
                elif event.name == "read":
                    offset = int(event.words[1])
                    if offset != following.get(partition, offset):
                        yield f"skip: member {member} read {offset} of partition {partition} after {following[partition] - 1}"
                    following[partition] = offset + 1
                    unread.discard((partition, offset))
                    yield from self._same(f"member {member}", event)
        for partition, offset in sorted(unread):
            yield f"unread: no member read {offset} of partition {partition}"

    def reader(self):
        following = collections.Counter()
        for event in self.history.named("reader", "read"):
            partition, offset = int(event.words[0]), int(event.words[1])
            if offset != following[partition]:
                yield f"skip: the reader read {offset} of partition {partition} after {following[partition] - 1}"
            following[partition] = offset + 1
            yield from self._same("the reader", event)
        for partition, records in self.records.items():
            if following[partition] != len(records):
                yield f"unread: the reader read {following[partition]} of {len(records)} records of partition {partition}"

    def commits(self):
        """Committed offsets never go back, and end at the end of the log."""
        for name, _ in self.history.of("observer"):
            yield from self._asked(f"observer-{name}", {})
        yield from self._asked("main", last := {})
        for partition, records in self.records.items():
            if last.get(partition) != len(records):
                yield f"committed: {last.get(partition)} is committed in partition {partition} at last, which has {len(records)} records"

    def _may_be_old(self, event):
        return any(begin <= event.at <= recovered for begin, recovered in self.cut_off)

    def _asked(self, observer, committed):
        """One who asks, one question after the other, and for ends after committed offsets."""
        ends = {}
        for event in self.history.named(observer, "committed", "end"):
            if self._may_be_old(event):
                continue
            partition, offset = (int(word) for word in event.words)
            before = committed if event.name == "committed" else ends
            if offset < before.get(partition, 0):
                yield f"backwards: {event.name} of partition {partition} is {offset} after {before[partition]}"
            before[partition] = offset
            reached = committed.get(partition, 0)
            if event.name == "end" and reached > offset:
                yield f"above: {reached} is committed in partition {partition}, which ends at {offset}"

    def forgotten(self):
        """What a member was told is committed is not less later, and no end is below what a member has read before."""
        for _, events in self.history.of("observer"):
            yield from self._below("commit", lambda offset: offset, "committed", events)
            yield from self._below("read", lambda offset: offset + 1, "end", events)

    def _below(self, done, least, observed, events):
        """Observations below what members had done before the observer asked."""
        told = sorted((event.at, int(event.words[0]), least(int(event.words[1]))) for _, member in self.history.of("member")
                      for event in member if event.name == done)
        floor, taken, asked = collections.Counter(), 0, 0
        for event in events:
            if event.name != observed:
                asked = event.at  # the next question was not asked before this
                continue
            while taken < len(told) and told[taken][0] < asked:
                floor[told[taken][1]] = max(floor[told[taken][1]], told[taken][2])
                taken += 1
            partition, offset = (int(word) for word in event.words)
            if offset < floor[partition] and not self._may_be_old(event):
                yield f"forgotten: {observed} of partition {partition} is {offset} after a {done} that makes it {floor[partition]} at least"

    def observations(self):
        """The in-sync replicas are replicas, one of them leads, and replicas are one a rack (and here, a broker)."""
        for event in self.history.named("observer-topic", "state"):
            partition, leader, replicas, isr = int(event.words[0]), int(event.words[1]), *(ids(text) for text in event.words[2:])
            if not set(isr) <= set(replicas):
                yield f"isr: of partition {partition} {isr} are in sync, {replicas} are replicas"
            if leader >= 0 and leader not in isr:
                yield f"isr: {leader} leads partition {partition}, {isr} are in sync"
            if len(set(replicas)) != len(IDS):
                yield f"racks: partition {partition} has replicas {replicas}"

    def errors(self):
        """Two replicas are there all the time: nothing is refused, and what a member hears can be tried again."""
        for name, events in self.history.files.items():
            for event in events:
                if event.name == "fail":
                    yield f"refused: {name}: {' '.join(event.words)}"
                # An evicted member must join again before it commits: that is no error of a broker that was gone for so long.
                if event.name == "error" and name.startswith("member") and event.words[1] == "final" and event.words[2] != "CommitFailedException":
                    yield f"error: {name}: {' '.join(event.words)}"
        if not self.history.named("main", "drained"):
            yield "stuck: the group did not read to the end"

    def transactions(self):
        ledger = Ledger()
        ledger.add(event for event in self.history.files.get("ledger", []) if event.name != "position" or not self._may_be_old(event))
        yield from (f"{kind}: {text}" for kind, text in ledger.findings())

    def standstill(self):
        """Writes go on where a broker hands over."""
        yield from (f"standstill: {text}" for text in report.too_long(self.directory / "history"))

    def stops(self):
        """A broker that has time to stop leaves everything in order for its next start."""
        for output in sorted(self.directory.glob("brokers/*/*.out")):
            for text in output.read_text(errors="replace").splitlines():
                if "unclean shutdown, the next start" in text:
                    yield f"unclean: broker {output.stem}: {text}"
