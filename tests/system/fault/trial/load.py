"""The load of a run, and what its history says while it goes on."""
import collections
import contextlib
import subprocess

from trial.history import Tail, ids
from trial.ledger import Ledger
from harness.waiting import Failure, until

TOPIC = "fault"
PARTITIONS = 12
PRODUCERS = ("producer-1", "producer-2")
OBSERVERS = ("observer-topic", "observer-group")
State = collections.namedtuple("State", "at leader replicas isr")


class Load:
    def __init__(self, directory, program, jars, bootstrap, rate):
        self.directory = directory
        self.command = ["java", "-Xmx512m", "-XX:+UseSerialGC", "-cp", f"{jars}/*", str(program),
                        bootstrap, TOPIC, str(PARTITIONS), str(rate), str(directory)]
        self.process = None
        self.tails = {name: Tail(directory / f"{name}.txt") for name in (*PRODUCERS, *OBSERVERS)}
        self.states, self.ends, self.committed = {}, {}, {}
        self.group = None  # state, coordinator, members
        self.controller = None, 0  # the one that leads, as of when
        self.acknowledged = {}  # partition: time of the newest acknowledgement
        self.sent = {}          # producer: {number: time} of what is not answered yet
        self.newest = {}        # partition: time at which the newest acknowledged record was sent
        self.refused = 0
        self.ledger = Ledger(directory / "ledger.txt")

    def start(self):
        self.directory.mkdir()
        with open(self.directory / "load.out", "wb") as out:
            self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=out, stderr=out, text=True)
        until("records are acknowledged in every partition and the group has read some",
              lambda: self.look() and len(self.acknowledged) == PARTITIONS and len(self.committed) == PARTITIONS, 120)
        self.await_transactions()

    def await_transactions(self):
        mark = self.ledger.mark()
        until("transactions are committed and read", lambda: self.look() and self.ledger.is_read_past(mark), 120)

    def look(self):
        """Takes in what the history has gained."""
        if self.process.poll() is not None:
            raise Failure(f"the load ended: {(self.directory / 'load.out').read_text()[-2000:]}")
        for name in OBSERVERS:
            for event in self.tails[name].new():
                self._observed(event)
        for name in PRODUCERS:
            waiting = self.sent.setdefault(name, {})
            for event in self.tails[name].new():
                self._produced(event, waiting)
        return True

    def _observed(self, event):
        if event.name == "state":
            partition, leader, replicas, isr = event.words
            self.states[int(partition)] = State(event.at, int(leader), ids(replicas), set(ids(isr)))
        elif event.name in ("committed", "end"):
            {"committed": self.committed, "end": self.ends}[event.name][int(event.words[0])] = int(event.words[1])
        elif event.name == "group":
            self.group = event.words[0], int(event.words[1]), int(event.words[2])
        elif event.name == "controller":
            self.controller = int(event.words[0]), event.at

    def _produced(self, event, waiting):
        if event.name == "sent":
            waiting[event.words[0]] = event.at
        elif event.name == "ok":
            partition = int(event.words[1])
            self.acknowledged[partition] = event.at
            self.newest[partition] = max(self.newest.get(partition, 0), waiting.pop(event.words[0]))
        elif event.name == "fail":
            self.refused += 1
            waiting.pop(event.words[0], None)

    # ---- what is asked of it
    def leaders(self):
        self.look()
        return {state.leader for state in self.states.values()}

    def coordinator(self):
        self.look()
        return self.group[1]

    def led_by(self, broker):
        self.look()
        return {partition for partition, state in self.states.items() if state.leader == broker}

    def in_sync(self, since=0):
        """All replicas of all partitions, by an observation after that time."""
        self.look()
        return len(self.states) == PARTITIONS and all(s.at >= since and s.leader > 0 and s.isr == set(s.replicas) for s in self.states.values())

    def preferring(self, broker):
        """Partitions that this broker leads when all is well."""
        return {partition for partition, state in self.states.items() if state.replicas[0] == broker}

    def an_end_above(self, ends):
        self.look()
        return any(self.ends[partition] > end for partition, end in ends.items())

    def out_of_sync(self, broker, partitions):
        self.look()
        return all(broker not in self.states[partition].isr for partition in partitions)

    def takes_records(self, since, partitions=range(PARTITIONS)):
        """Each of these partitions has acknowledged a record that was sent after that time."""
        self.look()
        return all(self.newest.get(partition, 0) >= since for partition in partitions)

    def group_reached(self, ends):
        self.look()
        return all(self.committed.get(partition, 0) >= end for partition, end in ends.items())

    def elect(self):
        """The preferred leaders lead again, so that every fault begins from the same placement.

        A broker that was cut off may still show itself in sync when it is not, and is not elected then. So this asks more than once."""
        def are_leaders():
            return self.look() and all(s.leader == s.replicas[0] for s in self.states.values())

        def ask():
            self._say("elect")
            with contextlib.suppress(Failure):
                until("the election is seen", are_leaders, 5)
            return are_leaders()

        until("the preferred leaders lead", ask, 60)

    def _say(self, word):
        self.process.stdin.write(word + "\n")
        self.process.stdin.flush()

    def stop(self):
        """Ends the producers; returns once the group has read all and the topic was read once more."""
        mark = self.ledger.mark()
        self.await_transactions()
        self._say("stop")
        if self.process.wait(timeout=600):
            raise Failure(f"the load did not end well: {(self.directory / 'load.out').read_text()[-2000:]}")
        if not self.ledger.is_read_past(mark, "again"):
            raise Failure("a new consumer does not get the transactions that were read before")
