"""What happens to disks. Between two healthy moments only one machine loses data, as the manual promises."""
import os
import pathlib
import shutil
import time
from collections.abc import Callable

from day import BALLAST, STALL, Day
from harness.load import BUSY, QUIET

METADATA = "__cluster_metadata-0"
Damage = Callable[[Day, int, pathlib.Path], None]  # to a node that does not run, of which there is an earlier snapshot


def logs_of(day: Day, node: int) -> list[pathlib.Path]:
    """Some of its partitions' folders, or all."""
    folders = sorted(folder for topic in (BUSY, QUIET) for folder in day.machines.find(node, f"{topic}-?"))
    return day.random.choice([folders, folders[::2]])


def disks_of(day: Day, node: int) -> list[pathlib.Path]:
    """One of its disks, or all."""
    disks = day.machines.disks(node)
    if len(disks) > 1:
        disks = day.random.choice([disks, *([disk] for disk in disks)])
        day.say(f"this concerns the disks {[disk.name for disk in disks]}")
    return disks


def empty_disk(day: Day, node: int, _: pathlib.Path) -> None:
    day.machines.erase(node, disks_of(day, node))


def restored_snapshot(day: Day, node: int, snapshot: pathlib.Path) -> None:
    day.machines.restore(node, snapshot, disks_of(day, node))


def short_logs(day: Day, node: int, snapshot: pathlib.Path) -> None:
    """As after a power cut: what was written since the snapshot is gone, and the last batch may be torn."""
    for segment in (segment for folder in logs_of(day, node) for segment in sorted(folder.glob("*.log"))):
        earlier = snapshot / segment.relative_to(day.machines.directory)
        size = (earlier.stat().st_size if earlier.exists() else 0) + day.random.choice([0, 30])
        os.truncate(segment, min(size, segment.stat().st_size))


def deleted_folders(day: Day, node: int, _: pathlib.Path) -> None:
    for folder in logs_of(day, node):
        shutil.rmtree(folder)


def deleted_segments(day: Day, node: int, _: pathlib.Path) -> None:
    """A cleanup job takes them for log files."""
    for folder in day.random.choice([logs_of(day, node), day.machines.find(node, "*-*/")]):
        for segment in folder.glob("*.log"):
            segment.unlink()


def deleted_metadata_log(day: Day, node: int, _: pathlib.Path) -> None:
    for segment in (day.machines[node].data / METADATA).glob("*.log"):
        segment.unlink()


def deleted_checkpoints(day: Day, node: int, _: pathlib.Path) -> None:
    for file in day.machines.find(node, "**/*-checkpoint"):
        file.unlink()


def losing(damage: Damage) -> Callable[[Day], None]:
    """A step in which one machine suffers this damage, while any others die, too."""
    def step(day: Day) -> None:
        machines = day.machines
        victim = day.random.choice(machines.controllers if damage is deleted_metadata_log else machines.members)
        day.say(f"take a snapshot of disk {victim}")
        snapshot = machines.snapshot(victim)
        others = day.random.sample([n for n in machines.members if n != victim], len(machines.members) - 1)
        behind = others[:day.random.choice([0, 0, 1])]  # misses the last writes, so that the victim has one of only two copies
        write_more(day, behind)
        others = others[len(behind):][:day.random.choice([0, 1, len(others), len(others)])]
        if day.random.random() < 0.3:
            day.stop(victim)
            day.kill(*others)
        else:
            day.kill(victim, *others)
        day.say(f"node {victim} suffers: {damage.__name__.replace('_', ' ')}")
        damage(day, victim, snapshot)
        day.damaged = victim
        dead = [victim, *behind, *others]
        for node in day.random.choice([dead, day.random.sample(dead, len(dead))]):
            day.start(node)
            day.wait(0, 0, 1, 4)
    return step


def write_more(day: Day, behind: list[int]) -> None:
    """Records and metadata that the snapshot lacks, and the nodes `behind`, too."""
    topic = f"new{day.load.mark()}"
    day.load.burst(QUIET)
    if behind:
        day.kill(*behind)
        day.expect_writes()
        day.expect_controller()
    if len(set(day.machines.brokers) - set(behind)) >= 3:
        day.create(topic)
        day.load.burst(topic)
    else:
        day.tool("topic", "create", topic, "-r", 2)
        day.replicas[topic] = 2
    day.expect_writes()


def swap_disks(day: Day) -> None:
    """Disk after disk is replaced, each as soon as health allows it."""
    for node in day.random.sample(day.machines.members, 3):
        day.recover()
        day.random.choice([day.stop, day.kill])(node)
        day.say(f"node {node} gets an empty disk")
        day.machines.erase(node, disks_of(day, node))
        day.start(node)


def lose_majority(day: Day) -> None:
    """Two controllers lose their disks at once. That is more than the promise, but the third has everything: docs/recovery.md."""
    machines = day.machines
    survivor, *lost = day.random.sample(machines.controllers, 3)
    day.kill(*machines.members)
    day.say(f"the nodes {lost} get empty disks; the quorum is rebuilt on {survivor}")
    for node in lost:
        machines.erase(node)
    for options in (["--dry-run"], []):
        machines.run_daemon(survivor, "--rebuild-quorum", *options)
    day.start(survivor, *(n for n in machines.members if n != survivor))
    machines.wait_for_brokers(len(machines.brokers))
    if machines.attempt("cluster", "health", "--wait", "10s").returncode != 0:
        day.tool("topic", "elect", "--all", "--unclean")


def one_full_disk(day: Day) -> None:
    """The others take over. The node may restart while its disk is full."""
    node = day.random.choice(day.machines.members)
    day.say(f"fill disk {node}")
    day.machines.fill(node, disks_of(day, node))
    time.sleep(8)  # the load fills the last page of each segment
    day.expect_writes()
    if day.random.random() < 0.5:
        day.kill(node)
        day.start(node)
        day.wait(3)
    day.say(f"free disk {node}")
    day.machines.free(node)


def all_disks_full(day: Day) -> None:
    """A topic can still be deleted."""
    machines = day.machines
    day.need_ballast()
    day.say("fill all disks, and try to create a large topic")
    for node in machines.members:
        machines.fill(node)
    machines.attempt("topic", "create", "too-much", "-p", 40, "--timeout", "5s")
    day.wait(3)
    if day.random.random() < 0.5:
        day.kill(*machines.members)
        day.start(*machines.members)
    delete = ("topic", "delete", BALLAST, "too-much", "--if-exists", "--timeout", "10s")
    day.expect("no way out", "a topic is deleted from full disks", lambda: day.tool(*delete) is not None, STALL)
    del day.replicas[BALLAST]
    day.say("free all disks")
    for node in machines.members:
        machines.free(node)


def slow_disks(day: Day) -> None:
    """Each sync takes half a second, and the active controller dies."""
    machines = day.machines
    slow = day.random.choice([machines.members, day.random.sample(machines.members, 2)])
    day.say(f"slow down the disks {slow}")
    for node in slow:
        machines.slow_down(node)
    day.wait(0, 3)
    controller = machines.controller()
    day.kill(controller)
    day.expect_controller()
    day.expect_writes()
    day.say("the disks are fast again")
    for node in slow:
        machines.speed_up(node)
    day.start(controller)


DAMAGES: list[Damage] = [empty_disk, restored_snapshot, short_logs, deleted_folders, deleted_segments, deleted_metadata_log,
                         deleted_checkpoints]
