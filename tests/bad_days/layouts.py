"""The clusters that a day can begin with."""
import pathlib

from harness import secured
from harness.load import BUSY, PARTITIONS, QUIET
from harness.nodes import Settings, eventually
from machines import Machines
from trial import ledger

BOTH = "broker,controller"
ROLES = {
    "three": dict.fromkeys((1, 2, 3), BOTH),
    "grown": dict.fromkeys((1, 2, 3), BOTH),  # from a single broker
    "five": dict.fromkeys((1, 2, 3), BOTH) | dict.fromkeys((4, 5), "broker"),
    "apart": dict.fromkeys((1, 2, 3), "controller") | dict.fromkeys((4, 5, 6, 7), "broker"),
}
OPERATOR = [("all", "topic", "*"), ("all", "group", "*"), ("alter", "cluster", ""), ("alter-configs", "cluster", "")]


def count_brokers(layout: str) -> int:
    return sum("broker" in roles for roles in ROLES[layout].values())


def build(layout: str, variant: str, directory: pathlib.Path, secure: bool) -> Machines:
    """A healthy cluster with the topics of the load."""
    machines = Machines(directory, ROLES[layout], variant)
    security = secured.suite_settings(directory, ["CLIENTS"], (node.host for node in machines.nodes.values())) if secure else {}
    if secure:
        machines.settings |= security
        machines.options = secured.login(machines, "admin")
    if layout == "grown":
        run_alone(machines, security)
    machines.start(*(n for n in machines.members if not machines[n].runs()))
    machines.wait_for_brokers(len(machines.brokers))
    eventually("three nodes vote", lambda: sum(one["role"] != "OBSERVER" for one in machines.json("quorum", "describe")["nodes"]) == 3)
    if layout == "grown":
        machines.tool("topic", "reassign", "--all", "--replicas", 3, "--wait")
    else:
        machines.tool("topic", "create", BUSY, QUIET, "-p", PARTITIONS)
    machines.tool("topic", "create", ledger.NAME, "-p", len(ledger.PARTITIONS))
    if secure:
        secured.admit(machines.tool, directory, "operator", OPERATOR + ledger.RULES)
        machines.login = secured.librdkafka_settings(directory, "operator", "SCRAM-SHA-512")
        machines.options = secured.login(machines, "operator", "SCRAM-SHA-512")
    machines.wait_until_healthy()
    return machines


def run_alone(machines: Machines, security: Settings) -> None:
    """The steps of docs/clusters.md, "Turn a single broker into a cluster"."""
    first = machines[1]
    first.settings = dict.fromkeys(machines.settings.keys() - {"network.threads"} | {"process.roles"}) | security
    first.settings["listeners"] = f"{'CLIENTS' if security else 'PLAINTEXT'}://{first.address}"
    machines.form(1)
    machines.tool("topic", "create", BUSY, QUIET, "-p", PARTITIONS)
    machines.stop(1)
    first.settings = {}
    machines.start(1)
    machines.wait_for_brokers(1)
