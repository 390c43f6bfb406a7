"""What happens to processes, networks and identities. Each step ends its fault; the day then waits for health."""
import time

from day import NOTICE, Day
from harness.judge import Finding
from harness.load import BUSY
from harness.nodes import throughout
from machines import SPARE


def kill_together(day: Day) -> None:
    """Any subset dies at once, most often all. Writes go on before the last one is back."""
    members = day.machines.members
    victims = day.random.sample(members, day.random.choice([len(members), day.random.randint(1, len(members))]))
    day.kill(*victims)
    for node in victims[:-1]:
        day.wait(0, 0, 1, 3)
        day.start(node)
    day.expect_writes()
    day.start(victims[-1])


def kill_in_turn(day: Day) -> None:
    """Nodes die one after the other, so that the in-sync replicas shrink, and return in another order."""
    victims = day.random.sample(day.machines.members, day.random.randint(2, len(day.machines.members)))
    for node in victims:
        day.kill(node)
        day.wait(0.1, 1, 2)
    for node in day.random.sample(victims, len(victims)):
        day.start(node)
        day.wait(0, 1, 3)


def rolling_restart(day: Day) -> None:
    """Each node is stopped as soon as health allows it."""
    for node in day.random.sample(day.machines.members, 3):
        day.recover()
        day.stop(node)
        day.expect_writes()
        day.start(node)


def stop_a_second(day: Day) -> None:
    """One node is dead. Health must say so, and if `broker can-stop` allows it, another one is stopped."""
    first = day.random.choice(day.machines.members)
    day.kill(first)
    time.sleep(NOTICE)
    day.doubt_health(dead=[first])
    others = [n for n in day.machines.brokers if n != first]
    allowed = [n for n in others if day.machines.attempt("broker", "can-stop", day.machines.id_of(n)).returncode == 0][:1]
    for second in allowed:
        day.say(f"broker can-stop says yes for node {second}")
        day.stop(second)
        day.expect_writes()
        day.expect_controller()
    day.start(first, *allowed)


def hang(day: Day) -> None:
    """A machine stands still, most often the active controller, and goes on as if nothing had happened."""
    node = day.random.choice([day.machines.controller(), day.random.choice(day.machines.members)])
    day.say(f"pause {node}")
    day.machines.pause(node)
    day.wait(1, 3, 6)
    day.say(f"resume {node}")
    day.machines.resume(node)


def cut(day: Day) -> None:
    """A leader loses a follower in one direction, or the active controller, or all other nodes. Its clients still reach it."""
    machines = day.machines
    partition = day.random.choice(machines.partitions(BUSY))
    leader, controller = partition["leader"], machines.controller()
    follower = day.random.choice([n for n in partition["replicas"] if n != leader])
    others = [n for n in machines.members if n != leader]

    def both_ways(peers: list[int]) -> list[tuple[int, int]]:
        return [line for n in peers for line in ((leader, n), (n, leader))]
    lines = day.random.choice([[(leader, follower)], [(follower, leader)], both_ways(others),
                               both_ways([follower if controller == leader else controller])])
    day.say(f"cut {lines}; {leader} leads {BUSY}-{partition['partition']}, {controller} is the active controller")
    for sender, receiver in lines:
        machines.network.cut(sender, receiver)
    day.expect_writes()
    day.wait(0, 3)
    day.say("heal the network")
    machines.network.heal()


def change_roles(day: Day) -> None:
    """A voter is started as a broker only, and later as before."""
    voter = day.random.choice(day.machines.controllers)
    node = day.machines[voter]
    day.stop(voter)
    roles, node.roles = node.roles, "broker"
    day.say(f"node {voter} gets process.roles=broker")
    day.start(voter)
    time.sleep(NOTICE)
    day.doubt_health(dead=[] if node.runs() else [voter])
    day.kill(voter)
    node.roles = roles
    day.start(voter)
    if voter not in day.machines.brokers:  # it stays listed as an offline broker, until the operator removes that
        day.recover()
        day.tool("broker", "decommission", day.machines.id_of(voter))


def clone(day: Day) -> None:
    """Another machine starts with the id of a node, and with a copy of its disk or an empty one. The original may restart meanwhile."""
    machines, original = day.machines, day.random.choice(day.machines.members)
    copied = day.random.random() < 0.6
    if copied:
        machines.restore(SPARE, machines.snapshot(original))
    machines[SPARE].roles, machines[SPARE].settings = machines[original].roles, {"node.id": machines.id_of(original)}
    day.say(f"machine {SPARE} gets the id of {original} and {'a copy of its disk' if copied else 'an empty disk'}")
    machines.start(SPARE)

    def seat_is_kept() -> bool:
        done = machines.attempt("quorum", "describe", via=machines.brokers[0])
        return not any(machines[SPARE].controller_address in line and "OBSERVER" not in line for line in done.stdout.splitlines())
    try:
        throughout(f"voter {original} has its own address", seat_is_kept, NOTICE)
    except AssertionError as error:
        day.report([Finding("two identities", str(error))])
    restarts = day.random.random() < 0.5
    if restarts:
        day.stop(original)
        day.wait(1, 3)
        day.damaged = original  # what the clone acknowledges in its place is lost with the clone
    day.kill(SPARE)
    machines.erase(SPARE)
    if restarts:
        day.start(original)
