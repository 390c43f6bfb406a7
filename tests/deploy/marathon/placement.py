"""Where Marathon puts a new instance. Agents have CPUs, memory and disks without limit."""
import collections
import itertools
import re

from mesos import Agent, Definition, Mesos, Reservation

FIRST_DYNAMIC_PORT = 31000


def _meets(agent: Agent, siblings: list[Agent], field: str, operator: str, wanted: str = "") -> bool:
    value, used = agent.attribute(field), collections.Counter(other.attribute(field) for other in siblings)
    if value is None:
        return operator == "UNLIKE"
    match operator:
        case "UNIQUE" | "MAX_PER":
            return used[value] < int(wanted or 1)
        case "GROUP_BY":
            return value not in used or (len(used) >= int(wanted or 0) and used[value] == min(used.values()))
        case "LIKE" | "UNLIKE":
            return bool(re.fullmatch(wanted, value)) == (operator == "LIKE")
    return value == wanted if wanted else set(used) <= {value}


def _ports(app: Definition, taken: set[int]) -> list[int] | None:
    wanted = [one.get("port", 0) for one in app.get("portDefinitions", [])]
    if app.get("requirePorts"):
        return wanted if taken.isdisjoint(wanted) else None
    return list(itertools.islice((port for port in itertools.count(FIRST_DYNAMIC_PORT) if port not in taken), len(wanted)))


def reserve(mesos: Mesos, app: Definition, siblings: list[Agent], reserved: list[Reservation]) -> Reservation | None:
    """Takes the first agent that fits, so only constraints and ports spread an app."""
    constraints = app.get("constraints", [])
    if all(field != "@region" for field, *_ in constraints):
        constraints = [*constraints, ["@region", "IS", mesos.region]]
    for agent in mesos.agents:
        ports = _ports(app, {port for other in reserved if other.agent is agent for port in other.ports})
        if agent.makes_offers and ports is not None and all(_meets(agent, siblings, *one) for one in constraints):
            return Reservation(agent, ports)
    return None
