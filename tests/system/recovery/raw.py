"""Requests that no client would send in this order, in the flexible versions of Kafka's protocol."""
import io
import socket
import struct
from collections.abc import Sequence
from typing import Any

from harness.nodes import PATIENCE, Node

NULL = NO_TAGS = b"\0"


def pack(layout: str, *values: object) -> bytes:
    return struct.pack(">" + layout, *values)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def text(value: str | bytes) -> bytes:
    content = value.encode() if isinstance(value, str) else value
    return varint(len(content) + 1) + content


def only(element: bytes) -> bytes:
    """An array of one element."""
    return varint(2) + element


def in_topic(topic: str, partition: bytes) -> bytes:
    return only(text(topic) + only(partition) + NO_TAGS)


class Response(io.BytesIO):
    def fields(self, layout: str) -> list[Any]:
        """The letters are those of `struct`, but: s is a short text, and [ skips the length of a short array."""
        values: list[Any] = []
        for letter in layout:
            if letter == "s":
                values.append(self.read(max(self.read(1)[0] - 1, 0)).decode())
            else:
                code = ">" + letter.replace("[", "x")
                values += struct.unpack(code, self.read(struct.calcsize(code)))
        return values


def exchange(node: Node, key: int, version: int, bodies: Sequence[bytes]) -> list[Response]:
    """Sends all on a new connection."""
    frames = (pack("hhih", key, version, 1, -1) + NO_TAGS + body + NO_TAGS for body in bodies)
    try:
        with socket.create_connection((node.host, node.port), PATIENCE) as connection, connection.makefile("rb") as stream:
            connection.sendall(b"".join(pack("i", len(frame)) + frame for frame in frames))
            responses = [stream.read(int.from_bytes(stream.read(4))) for _ in bodies]
    except OSError as error:
        raise AssertionError(f"node {node.number}: {error}") from None
    assert all(responses), f"node {node.number} has closed the connection"
    return [Response(one[5:]) for one in responses]
