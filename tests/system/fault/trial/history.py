"""What the clients and the observer did and saw (java/Load.java), and the faults of the run.

One file each, one event a line: milliseconds, the event, its words.

    producer-P.txt   sent NUMBER KEY | ok NUMBER PARTITION OFFSET | fail NUMBER ERROR | closed
    member-M.txt     assigned, revoked, lost PARTITION | read PARTITION OFFSET P:NUMBER KEY | commit PARTITION OFFSET
    reader.txt       read, of all partitions from their beginnings, when all was over
    observer-topic.txt   state PARTITION LEADER REPLICAS ISR | controller ID | end PARTITION OFFSET
    observer-group.txt   group STATE COORDINATOR MEMBERS | committed, end PARTITION OFFSET
    main.txt         committed, end, as in observer-group.txt | drained | stuck
    ledger.txt       transactions: see ledger.py
    faults.txt       begin, heal, recovered NAME
    any of them      error WHAT retriable|final ERROR

LEADER is -1 where there is none; REPLICAS and ISR are ids with commas, "-" for none.
"""
import collections

Event = collections.namedtuple("Event", "at name words")


def parse(line):
    at, name, *words = line.split()
    return Event(int(at), name, words)


def ids(text):
    return [] if text == "-" else [int(one) for one in text.split(",")]


class Tail:
    """A file of events that still grows: each call of new() returns what came since the last one, whole lines only."""

    def __init__(self, path):
        self.path, self.position = path, 0

    def new(self):
        if not self.path.exists():
            return []
        with open(self.path, encoding="utf-8") as file:
            file.seek(self.position)
            text = file.read()
        text = text[:text.rfind("\n") + 1]
        self.position += len(text)
        return [parse(line) for line in text.splitlines()]


class History:
    """All events of a run that is over, by file."""

    def __init__(self, directory):
        self.files = {path.stem: [parse(line) for line in path.read_text().splitlines()] for path in sorted(directory.glob("*.txt"))}

    def of(self, kind):
        """(name, events) of each producer, member or observer."""
        return [(name.split("-")[1], events) for name, events in self.files.items() if name.startswith(kind + "-")]

    def named(self, file, *names):
        return [event for event in self.files.get(file, []) if event.name in names]
