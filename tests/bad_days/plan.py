"""What a seed chooses: a cluster, and a sequence of steps."""
import random
from collections.abc import Callable

import commands
import disks
import faults
import layouts
from day import Day
from machines import VARIANTS

Step = Callable[[Day], None]
STEPS: dict[str, Step] = {step.__name__.replace("_", "-"): step for step in (
    faults.kill_together, faults.kill_in_turn, faults.rolling_restart, faults.stop_a_second, faults.hang, faults.cut,
    faults.change_roles, faults.clone, disks.swap_disks, disks.lose_majority, disks.one_full_disk, disks.all_disks_full, disks.slow_disks,
    commands.change_replicas, commands.drain, commands.decommission, commands.move_to_dead_broker, commands.delete_topic)}
STEPS |= {damage.__name__.replace("_", "-"): disks.losing(damage) for damage in disks.DAMAGES}
NEED_A_FOURTH_BROKER = ("decommission", "move-to-dead-broker")


def choose(seed: int, count: int, only: list[str] | None, layout: str | None) -> tuple[str, list[str]]:
    """No step comes again before all have come. A longer plan of a seed begins with its shorter ones."""
    chance = random.Random(seed)
    drawn = chance.choice([one for one in layouts.ROLES if possible(only or list(STEPS), one)])
    layout = layout or drawn
    names, steps = possible(only or list(STEPS), layout), []
    while names and len(steps) < count:
        steps += chance.sample(names, len(names))
    return layout, steps[:count]


def variant(seed: int) -> str:
    """The thousands of a seed choose it."""
    return VARIANTS[seed // 1000 % len(VARIANTS)]


def possible(names: list[str], layout: str) -> list[str]:
    return [name for name in names if name not in NEED_A_FOURTH_BROKER or layouts.count_brokers(layout) > 3]
