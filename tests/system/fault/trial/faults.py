"""The faults, one function each: it does the fault, waits for what the others must make of it, and undoes it.

What is common to all of them, progress afterwards, is in Run.
"""
import random
import signal
import time

from trial import brokers, quorum
from harness.network import HUB
from harness.waiting import Failure, throughout, until

TAKE_OVER = 60  # bounds in seconds; the machine may be slow
IN_SYNC = 120
PROGRESS = 60
FLAPS = 15       # how long the network flaps
AWAY = 30        # and there is no controller


def now_ms():
    """The clock of the history: the JVM's System.nanoTime reads the same one."""
    return time.monotonic_ns() // 1_000_000


class Run:
    """A cluster under load, to which faults are done one after the other."""

    def __init__(self, network, controllers, cluster, load, seed):
        self.network, self.quorum, self.cluster, self.load = network, controllers, cluster, load
        self.cut = {one: 0 for one in brokers.IDS}
        self.random = random.Random(seed)
        self.file = open(load.directory / "faults.txt", "w", encoding="utf-8", buffering=1)

    def note(self, event, name):
        at = now_ms()
        self.file.write(f"{at} {event} {name}\n")
        return at

    def do(self, name):
        """One fault from a healthy cluster to a healthy cluster."""
        until("all replicas are in sync before the fault", self.load.in_sync, IN_SYNC)
        self.load.elect()
        self.note("begin", name)
        FAULTS[name](self)
        healed = self.note("heal", name)
        for one in brokers.IDS:
            if not self.cluster.runs(one):
                raise Failure(f"broker {one} ended by itself")
        self._recovered(healed)
        self.note("recovered", name)
        if self.load.refused:
            raise Failure(f"{self.load.refused} records were refused although two replicas were there all the time")

    def _recovered(self, healed):
        until("every partition takes records after the fault", lambda: self.load.takes_records(healed), PROGRESS)
        until("all replicas are in sync after the fault", lambda: self.load.in_sync(healed), IN_SYNC)
        ends = dict(self.load.ends)
        until("the group has read what was there after the fault", lambda: self.load.group_reached(ends), PROGRESS)
        self.load.await_transactions()

    def truncations(self):
        """How many logs were cut since this was asked last: faults that never make them differ would show little."""
        cut = 0
        for one in brokers.IDS:
            total = int(self.cluster.metric(one, "tributary_replica_truncations_total"))
            cut += total - self.cut[one] if total >= self.cut[one] else total  # a new process counts from 0
            self.cut[one] = total
        return cut

    def any_leader(self):
        return self.random.choice(sorted(self.load.leaders()))

    def others(self, victim):
        return [one for one in brokers.IDS if one != victim]

    def taken_over(self, victim, since):
        """Others lead all that the victim led, and records go into every partition."""
        until(f"others lead what broker {victim} led", lambda: not self.load.led_by(victim), TAKE_OVER)
        until("every partition takes records during the fault", lambda: self.load.takes_records(since), TAKE_OVER)


def kill_leader(run):
    """SIGKILL, and a new start on the same directory once others lead. The group's coordinator, which leads partitions, too."""
    victim = run.load.coordinator()
    begin = now_ms()
    run.cluster.signal(victim, signal.SIGKILL)
    run.taken_over(victim, begin)
    run.cluster.resume(victim)


def wipe_leader(run):
    """SIGKILL, and a new start at once without a record: nobody has missed the machine yet, but its disk is another one."""
    victim = run.any_leader()
    begin = now_ms()
    run.cluster.signal(victim, signal.SIGKILL)
    until(f"broker {victim} is dead", lambda: not run.cluster.runs(victim), TAKE_OVER)
    run.cluster.wipe(victim)
    run.cluster.resume(victim)
    run.taken_over(victim, begin)


def kill_all(run):
    """SIGKILL of all brokers at once: what was acknowledged is in the page cache of two of them at least."""
    for one in brokers.IDS:
        run.cluster.signal(one, signal.SIGKILL)
    run.cluster.resume(*brokers.IDS)


def pause_leader(run):
    """SIGSTOP for longer than the session: when it goes on, it still takes itself for the leader that it was."""
    victim = run.any_leader()
    begin = now_ms()
    run.cluster.signal(victim, signal.SIGSTOP)
    try:
        run.taken_over(victim, begin)
        time.sleep(run.random.uniform(1, 4))
    finally:
        run.cluster.signal(victim, signal.SIGCONT)


def cut_one_way(run):
    """Nothing of one broker reaches another; what that one sends still arrives, and the controllers hear both."""
    sender = run.any_leader()
    receiver = run.random.choice(run.others(sender))
    try:
        run.network.cut(sender, receiver)
        begin = now_ms()
        # Each leader of the two waits for the other in vain until it takes it out of the in-sync replicas.
        until("the leaders go on without the follower that hears nothing",
              lambda: run.load.takes_records(begin) and run.load.out_of_sync(receiver, run.load.led_by(sender)), TAKE_OVER + brokers.LAG_MS // 1000)
        time.sleep(2)
    finally:
        run.network.heal()


def elect_behind(run):
    """A broker is elected whose high watermark is behind: it has all records, but has not heard that the others have them, too.

    Clients have read these records from the leader before. The new one must not tell them that the log ends below. First the two
    others do not hear each other, so that nothing becomes visible of what the third gets; then the third hears nothing any more.
    """
    behind = run.any_leader()
    restart(run, behind)
    one, other = run.others(behind)
    try:
        run.network.cut(one, other)
        run.network.cut(other, one)
        throughout("the load runs", run.load.look, 1.5, pause=0.05)
        stuck = {partition: run.load.ends[partition] for partition in run.load.preferring(behind)}
        for leader in (one, other):
            run.network.cut(leader, behind)
        run.network.restore(one, other)
        run.network.restore(other, one)
        until("what the broker has becomes visible", lambda: run.load.an_end_above(stuck), brokers.LAG_MS // 1000)
        run.load.elect()
        time.sleep(4)
    finally:
        run.network.heal()


def restart(run, broker):
    """So that it leads nothing and follows."""
    run.cluster.terminate(broker)
    run.cluster.resume(broker)
    back = now_ms()
    until(f"broker {broker} is in sync again", lambda: run.load.in_sync(back), IN_SYNC)


def isolate(run):
    """A broker, the group's coordinator, is cut from the other brokers and the controllers in both directions; clients reach it."""
    victim = run.load.coordinator()
    begin = now_ms()
    try:
        for other in (*run.others(victim), quorum.NODE):
            run.network.cut(victim, other)
            run.network.cut(other, victim)
        run.taken_over(victim, begin)
        time.sleep(3)
    finally:
        run.network.heal()


def flap(run):
    """Directions between brokers, to the controllers, from the controllers and to clients are cut and restored at random.

    Not those from clients: a commit that lay in a connection for so long may come after a later one that took another connection,
    with any broker.
    """
    ways = [(a, b) for a in brokers.IDS for b in (*brokers.IDS, quorum.NODE, HUB) if a != b] + [(quorum.NODE, b) for b in brokers.IDS]
    end, cut = time.monotonic() + FLAPS, set()
    try:
        while time.monotonic() < end:
            way = run.random.choice(ways if len(cut) < 4 else sorted(cut))
            (run.network.restore if way in cut else run.network.cut)(*way)
            cut ^= {way}
            time.sleep(run.random.uniform(0.1, 1.5))
    finally:
        run.network.heal()


def fill_disk(run):
    """The disk of a broker, the group's coordinator, is full for a while, and has space again. It need not serve, but must live."""
    victim = run.load.coordinator()
    others = {partition for one in run.others(victim) for partition in run.load.led_by(one)}
    run.cluster.fill_disk(victim)
    begin = now_ms()
    try:
        until("the leaders with space take records without the follower that has none",
              lambda: run.load.takes_records(begin, others) and run.load.out_of_sync(victim, others), TAKE_OVER + brokers.LAG_MS // 1000)
        throughout(f"broker {victim} lives with a full disk", lambda: run.cluster.runs(victim), 2)
    finally:
        run.cluster.free_disk(victim)


def roll(run):
    """Each broker is stopped by SIGTERM and started again: clients see retriable errors at most."""
    for one in brokers.IDS:
        restart(run, one)


def kill_controller(run):
    """SIGKILL of the active controller; the next one still hears every broker, and the killed one comes back to the quorum."""
    victim, _ = run.load.controller
    begin = now_ms()
    run.quorum.kill(victim)
    until("another controller leads", lambda: run.load.look() and run.load.controller[0] != victim and run.load.controller[1] > begin, TAKE_OVER)
    run.quorum.resume(victim)


def lose_controllers(run):
    """SIGKILL of all controllers, for several sessions: who leads leads on, and is not missed when they are back."""
    for one in run.quorum.ids:
        run.quorum.kill(one)
    time.sleep(AWAY)
    late = now_ms()
    until("every partition takes records without a controller", lambda: run.load.takes_records(late), PROGRESS)
    run.quorum.resume(*run.quorum.ids)


FAULTS = {"kill": kill_leader, "wipe": wipe_leader, "kill-all": kill_all, "pause": pause_leader, "one-way": cut_one_way,
          "behind": elect_behind, "isolate": isolate, "flapping": flap, "full-disk": fill_disk, "rolling": roll, "controller": kill_controller,
          "no-controller": lose_controllers}


def rounds(run, names, seconds, done):
    """Each fault once, then all again in other orders until the time is over. done(name) is called after each."""
    end, first = time.monotonic() + seconds, True
    while first or time.monotonic() < end:
        order = list(names) if first else run.random.sample(list(names), len(names))
        for name in order:
            if first or time.monotonic() < end:
                run.do(name)
                done(name)
        first = False
