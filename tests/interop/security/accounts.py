"""A user with one way to authenticate, and its settings for confluent-kafka and kafka-python."""
import logging
import time
from typing import Any

from acls import allow
from bodies import Topic
from brokers import Broker
from confluent_kafka import KafkaError
from harness.secured import password
from kafka.net.sasl.oauth import AbstractTokenProvider

WAYS = ["tls", "mtls", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"]
WITHOUT_SASL = {"tls": ("TLS", "ANONYMOUS"), "mtls": ("MUTUAL", "carol")}  # the listener and the principal
# kafka-python logs here, and confluent-kafka is told to. Many cases make them log errors.
SILENT = logging.getLogger("kafka")
SILENT.addHandler(logging.NullHandler())
SILENT.propagate = False


class Account(AbstractTokenProvider):
    def __init__(self, broker: Broker, way: str = "PLAIN", listener: str = "LOGIN") -> None:
        self._broker = broker
        self._way = way
        listener, self.user = WITHOUT_SASL.get(way) or (listener, broker.new_user())
        self._listener = broker.listeners[listener]
        self._password = password(self.user)
        self.errors: list[KafkaError] = []  # that confluent-kafka has reported
        if way.startswith("SCRAM"):
            self._password = f"scram-{self._password}"
            broker.set_scram_password(self.user, self._password, int(way.removeprefix("SCRAM-SHA-")), listener)

    def token(self) -> str:
        return self._broker.credentials.token(sub=self.user)

    def may_use(self, topic: Topic, group: str = "") -> None:
        acls = [allow(self.user, operation, "topic", topic.name) for operation in ("READ", "WRITE")]
        if group:
            acls.append(allow(self.user, "READ", "group", group))
        self._broker.add(*acls)

    def confluent_settings(self) -> dict[str, Any]:
        file = self._broker.credentials.file
        common = {"bootstrap.servers": self._listener.address, "security.protocol": self._listener.protocol,
                  "ssl.ca.location": file("ca.crt"), "logger": SILENT, "error_cb": self.errors.append}
        if self._way == "tls":
            return common
        if self._way == "mtls":
            return common | {"ssl.certificate.location": file("carol.crt"), "ssl.key.location": file("carol.key")}
        if self._way == "OAUTHBEARER":
            return common | {"sasl.mechanism": self._way, "oauth_cb": lambda _: (self.token(), time.time() + 600)}
        return common | {"sasl.mechanism": self._way, "sasl.username": self.user, "sasl.password": self._password}

    def kafka_python_settings(self) -> dict[str, Any]:
        common = {"bootstrap_servers": self._listener.address, "security_protocol": self._listener.protocol,
                  "ssl_context": self._broker.credentials.context("carol" if self._way == "mtls" else None)}
        if self._way in WITHOUT_SASL:
            return common
        if self._way == "OAUTHBEARER":
            return common | {"sasl_mechanism": self._way, "sasl_oauth_token_provider": self}
        return common | {"sasl_mechanism": self._way, "sasl_plain_username": self.user, "sasl_plain_password": self._password}
