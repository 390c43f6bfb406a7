"""Members of groups of the new protocols. They join once, and stay until they leave or their session ends."""
import struct

from harness.logins import Client
from harness.nodes import Cluster, eventually

CONSUMER_HEARTBEAT, STREAMS_HEARTBEAT = 68, 88
NULL, EMPTY, NO_TAGS, NO_STRUCT = b"\0", b"\1", b"\0", b"\xff"


def short(text: str) -> bytes:
    return bytes([len(text) + 1]) + text.encode()


class Member:
    """Of a group that has the name of its protocol, `consumer` or `streams`. It reads the topic orders on a node that is alone."""

    def __init__(self, cluster: Cluster, node: int, protocol: str, instance: str = "") -> None:
        self._client, self._protocol, self._instance = Client(cluster[node]), protocol, instance
        cluster.attempt("group", "describe", protocol, via=node)  # finds the coordinator
        eventually(f"a member joins the group {protocol}", lambda: self._beat(0))

    def leave(self) -> None:
        self._beat(-2 if self._instance else -1)

    def _beat(self, epoch: int) -> bool:
        head = NO_TAGS + short(self._protocol) + short("member") + struct.pack(">i", epoch)
        instance = short(self._instance) if self._instance else NULL
        common, topics = instance + NULL + struct.pack(">i", 60_000), b"\2" + short("orders")
        if self._protocol == "consumer":
            answer = self._client.ask(CONSUMER_HEARTBEAT, 1, head + common + topics + 2 * NULL + EMPTY + NO_TAGS)
        else:
            topology = b"\1" + bytes(4) + b"\2" + short("0") + topics + 5 * EMPTY + 2 * NO_TAGS if epoch == 0 else NO_STRUCT
            rest = 3 * EMPTY + short("process") + NO_STRUCT + 3 * NULL + b"\0" + NO_TAGS
            answer = self._client.ask(STREAMS_HEARTBEAT, 0, head + bytes(4) + common + topology + rest)
        answer.take(5)
        assert (error := answer.number("h")) == 0, f"error {error}: {answer.data!r}"
        return True
