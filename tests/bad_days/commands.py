"""What operators do: commands that are repeated, interrupted, or overtaken by a failure."""
import contextlib
import signal
import subprocess
from collections.abc import Iterator

from day import BALLAST, RECOVERY, Day
from harness.load import QUIET
from harness.nodes import eventually

THROTTLES = [f"{side}.replication.throttled" for side in ("leader", "follower")]


@contextlib.contextmanager
def slow_moves(day: Day) -> Iterator[None]:
    """Meanwhile moves of the ballast do not end."""
    day.need_ballast()
    day.machines.tool("config", "set", "--broker-defaults", *(f"{name}.rate=1000" for name in THROTTLES))
    day.machines.tool("config", "set", "--topic", BALLAST, *(f"{name}.replicas=*" for name in THROTTLES))
    yield
    day.machines.tool("config", "unset", "--topic", BALLAST, *(f"{name}.replicas" for name in THROTTLES))


def interrupt(day: Day, *words: object) -> None:
    day.say(f"tributary {' '.join(map(str, words))}, and Ctrl-C")
    with subprocess.Popen(day.machines.command(*words), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        day.wait(0.03, 0.1, 1)
        process.send_signal(signal.SIGINT)
        try:
            process.wait(30)
        finally:
            process.kill()


def bring_back(day: Day, node: int) -> None:
    """Does not wait for health, which a move may hold up."""
    day.start(node)
    via = node if node in day.machines.brokers else None
    eventually("no broker is offline", lambda: "OFFLINE" not in day.machines.tool("broker", "list", "--timeout", "5s", via=via))
    day.expect_controller()


def move(day: Day, *words: object) -> None:
    """Begins moves, disturbs them, and gives the same command again until they are done."""
    with slow_moves(day):
        interrupt(day, *words, "--wait")
        for _ in range(day.random.randint(1, 2)):
            day.tool(*words)
        if day.random.random() < 0.5:
            node = day.random.choice([day.machines.controller(), day.random.choice(day.machines.brokers)])
            day.kill(node)
            day.wait(0, 2)
            bring_back(day, node)
    day.tool(*words, "--wait", patience=RECOVERY)


def change_replicas(day: Day) -> None:
    """Topics get more replicas or fewer, and then three again."""
    day.need_ballast()
    for count in (4 if len(day.machines.brokers) > 3 else 2, 3):
        move(day, "topic", "reassign", QUIET, BALLAST, "--replicas", count)
        day.replicas |= {QUIET: count, BALLAST: count}
        day.recover()
        day.audit()


def drain(day: Day) -> None:
    """A broker is drained, restarted and undrained."""
    node = day.random.choice(day.machines.brokers)
    broker = day.machines.id_of(node)
    interrupt(day, "broker", "drain", broker)
    day.tool("broker", "drain", broker)
    day.stop(node)
    day.expect_writes()
    day.start(node)
    day.recover()
    for _ in range(2):
        day.tool("broker", "undrain", broker)


def decommission(day: Day) -> None:
    """A broker is removed for good. An empty machine takes its place, and gets its share or all that another broker has."""
    machines = day.machines
    node, other_node = day.random.sample(machines.brokers, 2)
    broker, other = machines.id_of(node), machines.id_of(other_node)
    move(day, "broker", "decommission", broker)
    day.stop(node)
    day.expect("no way out", f"broker {broker} is removed", lambda: day.tool("broker", "decommission", broker) is not None, RECOVERY)
    machines.erase(node)
    day.start(node)
    day.recover()
    day.audit()
    move(day, *day.random.choice([("topic", "reassign", "--all"), ("broker", "replace", other, machines.id_of(node))]))
    day.recover()  # undrain elects, which fails while the broker catches up after a restart
    day.tool("broker", "undrain", other)


def move_to_dead_broker(day: Day) -> None:
    """The target of a move dies. The move is cancelled, or gets another target."""
    machines = day.machines

    def move_to(*nodes: int) -> None:
        day.tool("topic", "reassign", BALLAST, "-p", 0, "--to", ",".join(str(machines.id_of(n)) for n in nodes))
    with slow_moves(day):
        before = machines.partitions(BALLAST)[0]["replicas"]
        target, *others = day.random.sample([n for n in machines.brokers if n not in before], len(machines.brokers) - 3)
        move_to(*before[:2], target)
        day.kill(target)
        day.expect_controller()
        if others and day.random.random() < 0.5:
            move_to(*before[:2], others[0])
        else:
            day.tool("topic", "cancel-moves", BALLAST)
    day.expect("no way out", "the move ends without its dead target", lambda: machines.json("topic", "moves") == [], RECOVERY)
    day.start(target)


def delete_topic(day: Day) -> None:
    """A topic is deleted while a node is away, and created again."""
    topic, node = f"again{day.load.mark()}", day.random.choice(day.machines.members)
    day.create(topic)
    day.load.burst(topic)
    day.kill(node)
    day.expect_controller()
    interrupt(day, "topic", "delete", topic)
    day.tool("topic", "delete", topic, "--if-exists")
    day.load.forget(topic)
    bring_back(day, node)
    day.create(topic)
    day.load.burst(topic)
