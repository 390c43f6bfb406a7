"""The operator: waits for health as the manual says, and holds what the cluster says against what is true."""
import json
import random
import time
from collections.abc import Callable, Iterable
from typing import Any

from harness import judge
from harness.judge import Finding, Partition
from harness.load import BUSY, PARTITIONS, QUIET, Load
from harness.nodes import eventually
from machines import Machines
from transactions import Transactions

GROUP = "readers"
BALLAST = "ballast"  # large enough for a move to take time, and worth deleting from a full disk
RECOVERY = 90  # seconds until a cluster must be healthy again
STALL = 30  # seconds until writes must go on; three times the target, because this is no benchmark
NOTICE = 5  # seconds after which a death cannot be news to the cluster


class Stuck(Exception):
    """The day cannot go on."""


class Day:
    def __init__(self, machines: Machines) -> None:
        self.machines = machines
        self.random = random.Random()  # each step gets its own
        self.findings: list[Finding] = []
        self.replicas = {BUSY: 3, QUIET: 3}  # what was asked for
        self.damaged: int | None = None  # the one machine that may have lost data since the cluster was last healthy
        self._committed: dict[Partition, int] = {}
        self._began = time.monotonic()
        self.load = Load(machines)
        self.transactions = Transactions(machines)

    def say(self, text: str) -> None:
        print(f"{time.strftime('%H:%M:%S', time.gmtime())} {time.monotonic() - self._began:6.1f} s  {text}", flush=True)

    def report(self, findings: Iterable[Finding]) -> None:
        for finding in findings:
            self.say(f"FINDING {finding}")
            self.findings.append(finding)

    def expect(self, kind: str, what: str, look: Callable[[], object], patience: float) -> bool:
        try:
            eventually(what, look, patience)
        except AssertionError as error:
            self.report([Finding(kind, " ".join(str(error).split()))])
            return False
        return True

    # ---- what steps do

    def kill(self, *nodes: int) -> None:
        self.say(f"kill {list(nodes)}")
        self.machines.kill(*nodes)

    def stop(self, node: int) -> None:
        self.say(f"stop {node}")
        self.machines.stop(node)
        if code := self.machines[node].wait_for_end():
            self.report([Finding("crash", f"node {node} ends with {code} after SIGTERM")])

    def start(self, *nodes: int) -> None:
        self.say(f"start {list(nodes)}")
        self.machines.start(*nodes)

    def wait(self, *choices: float) -> None:
        time.sleep(self.random.choice(choices))

    def tool(self, *words: object, **how: Any) -> str:
        self.say(f"tributary {' '.join(map(str, words))}")
        return self.machines.tool(*words, **how)

    def create(self, topic: str) -> None:
        self.tool("topic", "create", topic, "-p", PARTITIONS)
        self.replicas[topic] = 3

    def need_ballast(self) -> None:
        if BALLAST not in self.replicas:
            self.create(BALLAST)
            lines = "".join(f"{n % PARTITIONS} {'x' * 10_000}\n" for n in range(900))
            self.machines.tool("produce", BALLAST, "-f", r"%p %v\n", text=lines)

    def expect_writes(self, patience: float = STALL) -> bool:
        mark, began = self.load.mark(), time.monotonic()

        def written() -> bool:
            assert not (stalled := self.load.stalled_since(mark)), f"partitions {stalled} take none"
            return True
        went_on = self.expect("stalled", f"{BUSY} takes records", written, patience)
        if went_on and time.monotonic() - began > 1:
            self.say(f"writes go on after {time.monotonic() - began:.1f} s")
        return went_on

    def expect_controller(self) -> None:
        """One that can commit."""
        change = ("config", "set", "--topic", QUIET, f"retention.ms={10 ** 9 + self.load.mark()}", "--timeout", "10s")
        self.expect("stalled", "a controller changes a setting", lambda: self.machines.tool(*change) is not None, STALL)

    # ---- health

    def ask_health(self, dead: Iterable[int] = ()) -> None:
        """Raises AssertionError unless the cluster says that it is healthy. If it says so, that must be true."""
        acknowledged = {partition: max(records)[0] + 1 for partition, records in self.load.promised().items() if records}
        machines = self.machines
        machines.tool("cluster", "health", "--timeout", "5s")
        quorum = machines.json("quorum", "describe", "--timeout", "5s")["nodes"]
        facts = judge.Facts(
            dead=set(dead), acknowledged=acknowledged,
            voters={machines.machine_of(one["id"]): one["directory_id"] for one in quorum if one["role"] in ("LEADER", "VOTER")},
            controllers={n: machines.directory_id(n) for n in machines.running() if "controller" in machines[n].roles},
            replicas={partition: {n: machines.log_end(n, *partition) for n in brokers}
                      for partition, brokers in self.assignment().items() if partition in acknowledged})
        self.report(list(judge.health(facts))[:3])

    def doubt_health(self, dead: Iterable[int] = ()) -> None:
        """During a fault. "Not healthy" is always allowed."""
        try:
            self.ask_health(dead)
        except AssertionError:
            return
        self.say("health says: healthy")

    def recover(self) -> None:
        """Returns at the first moment at which the manual allows the next step."""
        def healthy() -> bool:
            for n in self.machines.members:
                self._keep_running(n)
            self._replace_lost_brokers()
            for n in self.machines.members:
                status, text = self.machines[n].http("/readyz")
                assert status == 200, f"/readyz of node {n}: {status} {text}"
            self.ask_health()
            return True
        if not self.expect("no recovery", "the cluster is healthy", healthy, RECOVERY):
            raise Stuck
        self.say("healthy")
        self.damaged = None

    def _keep_running(self, n: int) -> None:
        """A node whose disk is damaged may refuse to start. The manual then says to start it with an empty one."""
        node = self.machines[n]
        if node.runs():
            return
        code, last = node.wait_for_end(), node.log().strip().rpartition("\n")[2]
        if n != self.damaged or code < 0:
            self.report([Finding("crash", f"node {n} has ended with {code}: {last}")])
            raise Stuck
        self.say(f"node {n} refuses to start, and gets an empty disk: {last}")
        self.damaged = None
        self.machines.erase(n)
        self.start(n)

    def _replace_lost_brokers(self) -> None:
        """An empty node without node.id has a new id. The manual says how to spare it the wait of ten minutes."""
        machines = self.machines
        for lost, n in machines.lost_brokers().items():
            running = {one["id"] for one in machines.json("broker", "list", "--timeout", "5s") if one["state"] == "RUNNING"}
            assert running == set(map(machines.id_of, machines.brokers)), f"the brokers {sorted(running)} run"
            self.doubt_health()
            self.tool("broker", "replace", lost, machines.id_of(n), "--wait")
            self.tool("broker", "decommission", lost)

    # ---- what the cluster has

    def assignment(self) -> dict[Partition, list[int]]:
        topics = self.machines.json("topic", "describe", *self.replicas, "--timeout", "5s")
        return {(topic["name"], one["partition"]): [self.machines.machine_of(broker) for broker in one["replicas"]]
                for topic in topics for one in topic["partitions"]}

    def audit(self) -> None:
        """Reads everything, and then writes and commits more."""
        before = len(self.findings)
        self.report(judge.replica_counts(self.replicas, eventually("the topics are described", self.assignment)))
        if len(self.findings) == before:
            self.report(self.load.read_back())
            self._audit_commits()
            self._audit_transactions()
        if len(self.findings) > before or not self.expect_writes():
            raise Stuck
        self.load.burst(QUIET)
        seek = ("group", "seek", GROUP, "--topics", BUSY, "--to", "end", "--output", "json")
        moves = json.loads(eventually("the group commits", lambda: self.machines.tool(*seek)))
        self._committed = {(one["topic"], one["partition"]): one["new_offset"] for one in moves}

    def _audit_transactions(self) -> None:
        transactions, mark = self.transactions, self.transactions.mark()
        if self.expect("stalled", "transactions are committed and read", lambda: transactions.is_read_past(mark), RECOVERY):
            self.expect("lost", "a new consumer reads the transactions", lambda: transactions.read_again(mark), STALL)
        self.report(transactions.judge())
        self.say(f"{transactions.commits()} transactions are committed")

    def _audit_commits(self) -> None:
        if self._committed:
            self.report(judge.commits(self._committed, eventually("the group is described", lambda: [self._group_offsets()])[0]))

    def _group_offsets(self) -> dict[Partition, int]:
        groups = self.machines.json("group", "describe", GROUP, "--timeout", "10s")
        return {(one["topic"], one["partition"]): one["committed_offset"] for group in groups for one in group["offsets"]}
