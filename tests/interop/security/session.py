"""A connection that authenticates with SASL, one step at a time if need be."""
import base64
import hashlib
import hmac
import os
from typing import Self

from harness.wire import Closed, Connection, frame

CLOSE_SECONDS = 5  # short enough that no idle timeout closes the connection instead


class Refused(Exception):
    """`detail` is the error message, or the mechanisms that a handshake offers."""

    def __init__(self, code: str, detail: str | list[str]) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.detail = detail


def plain_token(user: str, password: str, acting_as: str = "") -> bytes:
    return f"{acting_as}\0{user}\0{password}".encode()


class Session(Connection):
    lifetime_ms: int | None = None  # from the last SaslAuthenticate
    token_error = b""  # the broker's reply to an OAuth token
    _sends_bare_tokens = False

    def expect_close(self) -> None:
        """Drops what the broker still sends."""
        self.socket.settimeout(CLOSE_SECONDS)
        try:
            while True:
                self.read(1)
        except Closed:
            return
        except TimeoutError:
            raise AssertionError("the connection stays open") from None

    def expect_service(self) -> None:
        self.ask("Metadata", Topics=[])

    def handshake(self, mechanism: str, version: int = 1) -> list[str]:
        """Returns the listener's mechanisms. After version 0, tokens are sent without SaslAuthenticate."""
        answer = self.ask("SaslHandshake", version, Mechanism=mechanism)
        mechanisms = sorted(answer["Mechanisms"])
        if answer["ErrorCode"] != "NONE":
            raise Refused(answer["ErrorCode"], mechanisms)
        self._sends_bare_tokens = version == 0
        return mechanisms

    def exchange(self, token: bytes) -> bytes:
        if self._sends_bare_tokens:
            self.write(frame(token))
            return self.read_frame()
        answer = self.ask("SaslAuthenticate", AuthBytes=token)
        if answer["ErrorCode"] != "NONE":
            raise Refused(answer["ErrorCode"], answer["ErrorMessage"])
        self.lifetime_ms = answer.get("SessionLifetimeMs")
        return answer["AuthBytes"]

    def plain(self, user: str, password: str, acting_as: str = "", version: int = 1) -> Self:
        self.handshake("PLAIN", version)
        self.exchange(plain_token(user, password, acting_as))
        return self

    def scram(self, user: str, password: str, bits: int = 256, version: int = 1) -> Self:
        """RFC 5802. It also checks the broker's nonce and signature."""
        digest = f"sha{bits}"
        self.handshake(f"SCRAM-SHA-{bits}", version)
        own_nonce = os.urandom(12).hex()
        first = f"n={user},r={own_nonce}"
        challenge = self.exchange(f"n,,{first}".encode()).decode()
        attributes = dict(part.split("=", 1) for part in challenge.split(","))
        nonce = attributes["r"]
        assert nonce.startswith(own_nonce) and nonce != own_nonce, "the broker's nonce does not extend the client's"
        salted = hashlib.pbkdf2_hmac(digest, password.encode(), base64.b64decode(attributes["s"]), int(attributes["i"]))
        last = f"c=biws,r={nonce}"
        signed = f"{first},{challenge},{last}".encode()
        client_key = hmac.digest(salted, b"Client Key", digest)
        client_signature = hmac.digest(hashlib.new(digest, client_key).digest(), signed, digest)
        proof = bytes(a ^ b for a, b in zip(client_key, client_signature, strict=True))
        final = self.exchange(f"{last},p=".encode() + base64.b64encode(proof))
        server_signature = hmac.digest(hmac.digest(salted, b"Server Key", digest), signed, digest)
        assert final == b"v=" + base64.b64encode(server_signature), "the broker's SCRAM signature is wrong"
        return self

    def bearer(self, token: str) -> Self:
        """A bad token first gets a JSON text without an error code. The error follows the client's acknowledgement."""
        self.handshake("OAUTHBEARER")
        self.token_error = self.exchange(f"n,,\1auth=Bearer {token}\1\1".encode())
        if self.token_error:
            self.exchange(b"\1")
            raise AssertionError("the acknowledgement of a refused token was answered without an error")
        return self
