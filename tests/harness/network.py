"""Nodes in network namespaces of their own, joined by a bridge in the namespace that this runs in, which is where clients are.

A direction is cut by telling the sender a link address that nobody has: its packets are lost without a word to it, as in a
network that fails, and nothing else is needed than iproute2. (A blackhole route or a dropping output rule would be noticed by
the sender's system calls.)
"""
import subprocess
from collections.abc import Sequence

NOBODY = "02:00:00:00:ff:ff"
HUB = 254


def address(node: int) -> str:
    return f"10.77.0.{node}"


def link_address(node: int) -> str:
    return f"02:00:00:00:00:{node:02x}"


def ip(*words: str) -> None:
    subprocess.run(["ip", *words], check=True, capture_output=True, text=True)


class Network:
    """Nodes are numbers below HUB, the last part of their addresses."""

    def __init__(self, nodes: Sequence[int]) -> None:
        self.nodes = nodes
        ip("link", "set", "lo", "up")
        ip("link", "add", "bridge", "type", "bridge")
        ip("address", "add", f"{address(HUB)}/24", "dev", "bridge")
        ip("link", "set", "bridge", "address", link_address(HUB), "up")
        for node in nodes:
            self._join(node)
        self.heal()

    @staticmethod
    def _join(node: int) -> None:
        name = f"node{node}"
        ip("netns", "add", name)
        ip("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name)
        ip("link", "set", name, "master", "bridge", "up")
        ip("-n", name, "link", "set", "lo", "up")
        ip("-n", name, "link", "set", "eth0", "address", link_address(node), "up")
        ip("-n", name, "address", "add", f"{address(node)}/24", "dev", "eth0")

    @staticmethod
    def _neighbour(node: int, other: int, link: str) -> None:
        ip("-n", f"node{node}", "neighbour", "replace", address(other), "lladdr", link, "dev", "eth0", "nud", "permanent")

    @staticmethod
    def command(node: int) -> list[str]:
        """What stands before a command that is to run on a node."""
        return ["nsenter", f"--net=/run/netns/node{node}"]

    def cut(self, sender: int, receiver: int) -> None:
        self._neighbour(sender, receiver, NOBODY)

    def heal(self) -> None:
        for node in self.nodes:
            for other in [*self.nodes, HUB]:
                if other != node:
                    self.restore(node, other)

    def restore(self, sender: int, receiver: int) -> None:
        self._neighbour(sender, receiver, link_address(receiver))
