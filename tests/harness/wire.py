"""A connection that sends single Kafka requests in any version, for what client libraries do not show.

    connection = Connection("127.0.0.1:9092")
    answer = connection.ask("Metadata", 12, Topics=[{"Name": "orders"}])
    assert errors(answer) == {"Topics=UNKNOWN_TOPIC_OR_PARTITION"}

`messages` describes the dictionaries. It reads Apache Kafka's client jar, so this needs java and mvn.
"""
import collections
import contextlib
import socket
import ssl
import struct
from collections.abc import Iterator
from io import BytesIO
from typing import Any

from harness.messages import Codec, Message, schema, stable_versions
from harness.waiting import PATIENCE, Failure

CLIENT_ID = "check"


class Closed(ConnectionError):
    """The broker has closed the connection, or TLS has failed."""


@contextlib.contextmanager
def _raising_closed() -> Iterator[None]:
    try:
        yield
    except (ConnectionError, ssl.SSLError) as error:
        raise Closed(str(error)) from None


def encode_request(api: str, version: int, fields: Message, correlation_id: int = 0, client_id: str = CLIENT_ID,
                   strict: bool = True) -> bytes:
    """The header and the body, without the length before them."""
    codec = Codec(api + "Request", version, strict)
    name = client_id.encode()
    header = struct.pack(">hhih", schema(api + "Request")["apiKey"], version, correlation_id, len(name)) + name
    return header + (b"\0" if codec.is_flexible else b"") + codec.encode(fields)


def frame(content: bytes) -> bytes:
    return struct.pack(">i", len(content)) + content


def errors(answer: Message, path: str = "") -> set[str]:
    """Each error with its place, such as `Topics.Partitions=NOT_LEADER_OR_FOLLOWER`. The place `top` is the whole request."""
    found = set()
    for name, value in answer.items():
        if name.endswith("ErrorCode") and value != "NONE":
            found.add(f"{path[1:] or 'top'}={value}")
        for item in value if isinstance(value, list) else [value]:
            if isinstance(item, dict):
                found |= errors(item, f"{path}.{name}")
    return found


def error_names(answer: Message) -> set[str]:
    return {error.rpartition("=")[2] for error in errors(answer)}


class Connection:
    """Unless it is `strict`, it ignores fields that a request does not have, so that one dictionary can serve several APIs."""

    def __init__(self, address: str, tls: ssl.SSLContext | None = None, client_id: str = CLIENT_ID, strict: bool = True) -> None:
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            with _raising_closed():
                self.socket = tls.wrap_socket(self.socket, server_hostname=host)
        self.served: dict[int, range] = {}  # versions by API key
        self._client_id = client_id
        self._strict = strict
        self._correlation_id = 0
        self._unanswered: collections.deque[tuple[str, int, int]] = collections.deque()

    def learn_versions(self) -> None:
        """After this, a request without a version is sent in the newest one."""
        answer = self.ask("ApiVersions", 3, ClientSoftwareName="check", ClientSoftwareVersion="1")
        self.served = {api["ApiKey"]: range(api["MinVersion"], api["MaxVersion"] + 1) for api in answer["ApiKeys"]}

    def versions(self, api: str) -> list[int]:
        """Those that both the broker and the schema have."""
        served = self.served.get(schema(api + "Request")["apiKey"], range(0))
        if not (both := [version for version in stable_versions(api) if version in served]):
            raise Failure(f"the broker does not serve {api}")
        return both

    def ask(self, api: str, version: int | None = None, /, **fields: Any) -> Message:
        self.send(api, version, **fields)
        return self.receive()

    def send(self, api: str, version: int | None = None, /, **fields: Any) -> None:
        self.write(self.prepare(api, version, **fields))

    def prepare(self, api: str, version: int | None = None, /, **fields: Any) -> bytes:
        """The frame of the next request, which the caller must write."""
        version = self.versions(api)[-1] if version is None else version
        self._correlation_id += 1
        request = encode_request(api, version, fields, self._correlation_id, self._client_id, self._strict)
        self._unanswered.append((api, version, self._correlation_id))
        return frame(request)

    def receive(self) -> Message:
        """The response to the oldest unanswered request."""
        api, version, correlation_id = self._unanswered.popleft()
        source = BytesIO(self.read_frame())
        if int.from_bytes(source.read(4), "big") != correlation_id:
            raise ValueError(f"the response to {api} has the wrong correlation id")
        codec = Codec(api + "Response", version)
        if api != "ApiVersions":  # its header never has tags
            codec.read_tags(source)
        return codec.decode(source)

    def write(self, data: bytes) -> None:
        with _raising_closed():
            self.socket.sendall(data)

    def read_frame(self) -> bytes:
        return self.read(int.from_bytes(self.read(4), "big"))

    def read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            with _raising_closed():
                more = self.socket.recv(size - len(data))
            if not more:
                raise Closed("the broker has closed the connection")
            data += more
        return data
