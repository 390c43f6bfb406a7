"""The rows of tests/bench/security. They share one broker, so that a JVM warms up once."""
import hashlib
import hmac
import os
import pathlib
import statistics
import struct
import subprocess
import time
from typing import Any

from compare import floors, machine
from compare.broker import Broker
from compare.rows import GB, KIB, MILLION, Figure, Row, amount, per_gb, per_million

LARGE = {"partitions": 4, "batch_bytes": 128 * KIB, "records": 128, "depth": 5}
SMALL = {"partitions": 4, "batch_bytes": 1200, "depth": 5}
SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required"
RULES = 10_000
Figures = dict[str, float]


class SecuredBroker(Broker):
    """Has the listeners PLAINTEXT, TLS and LOGIN (TLS and SCRAM), and a certificate with RSA-2048, the most common kind."""

    def __init__(self, kind: str, options: Any, files: pathlib.Path) -> None:
        self.options, port = options, options.port
        make_certificate(files)
        trust = f"ssl.truststore.location={files}/crt\n"
        (files / "tls").write_text(f"security.protocol=SSL\n{trust}")
        (files / "login").write_text(f"security.protocol=SASL_SSL\n{trust}sasl.mechanism=SCRAM-SHA-256\n"
                                     f'sasl.jaas.config={SCRAM} username="bench" password="bench";\n')
        self.tls = {"broker": f"127.0.0.1:{port + 3}", "client_config": files / "tls"}
        self.login = {"broker": f"127.0.0.1:{port + 4}", "client_config": files / "login"}
        listeners = f"PLAINTEXT://127.0.0.1:{port},TLS://{self.tls['broker']},LOGIN://{self.login['broker']}"
        super().__init__(kind, options, port, {
            "listeners": f"{listeners},CONTROLLER://127.0.0.1:{port + 1}", "advertised.listeners": listeners,
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL,LOGIN:SASL_SSL",
            "ssl.keystore.type": "PEM", "ssl.keystore.location": files / "pem", "ssl.truststore.type": "PEM",
            "ssl.truststore.location": files / "crt", "socket.listen.backlog.size": 4096,
            # Kafka would choose AES-256, which is slower.
            "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256", "listener.name.login.sasl.enabled.mechanisms": "SCRAM-SHA-256",
            "listener.name.login.scram-sha-256.sasl.jaas.config": f"{SCRAM};"})

    def warm_up(self, mode: str, **options: Any) -> None:
        self.loadgen(mode, seconds=0.3 if self.quick else 8 if self.is_kafka else 1, **options)

    def topic(self, name: str) -> dict[str, Any]:
        self.loadgen("create", topic=name, partitions=4)
        return {"topic": name}


def make_certificate(files: pathlib.Path) -> None:
    subprocess.run(["openssl", "req", "-x509", "-noenc", "-newkey", "rsa:2048", "-subj", "/CN=bench", "-days", "90", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-keyout", files / "key", "-out", files / "crt"], check=True, capture_output=True)
    (files / "pem").write_text((files / "key").read_text() + (files / "crt").read_text())


def add_scram_user(broker: Broker) -> None:
    def compact(data: bytes) -> bytes:
        return bytes([len(data) + 1]) + data
    salt = hmac.digest(b"", b"salt", "sha256")
    user = compact(b"bench") + struct.pack(">bi", 1, 4096) + compact(salt) + compact(hashlib.pbkdf2_hmac("sha256", b"bench", salt, 4096))
    if compact(b"bench") + b"\0\0" not in broker.call(51, 0, b"\0\1\2" + user + b"\0\0"):
        raise RuntimeError(f"{broker.kind}: the SCRAM user is refused")
    time.sleep(1)  # until the broker has it from the controller


def add_rules(broker: Broker) -> None:
    """Names and prefixes of many users, many of them close to the measured topic, and one rule that allows the measured client."""
    def rule(name: str, pattern: int, user: str, operation: int) -> bytes:
        topic, principal, host = (struct.pack(">h", len(text)) + text.encode() for text in (name, f"User:{user}", "*"))
        return b"\2" + topic + bytes([pattern]) + principal + host + bytes([operation, 3])
    names = ["rules", "rul", "rules-{}", "rules{}.", "orders-{}"]
    rules = [rule(names[n % 5].format(n), 3 + n % 2, f"user{n}", 4) for n in range(RULES - 1)] + [rule("rules", 3, "ANONYMOUS", 2)]
    for first in range(0, RULES, 1000):
        answer = broker.call(30, 1, struct.pack(">i", 1000) + b"".join(rules[first:first + 1000]))
        if answer[8:].strip(b"\0\xff"):
            raise RuntimeError(f"{broker.kind}: rules are refused: {answer[:200]!r}")


def produce_large(broker: SecuredBroker) -> Figures:
    load = LARGE | broker.topic("large")
    broker.warm_up("produce", requests=amount(broker, 2000, 8000), **load, **broker.tls)
    requests = amount(broker, 16_000, 12_000)
    figures = per_gb(broker.measured("produce", requests=requests, **load, **broker.tls), "sent")
    if broker.is_kafka:
        return figures
    plaintext, cipher = per_gb(broker.measured("produce", requests=requests, **load), "sent")[GB], floors.cipher_cpu_s_per_gb()
    bare = floors.receive_and_write_cpu_s_per_gb(broker.directory / "bare", amount(broker, 1e9, 0))
    return figures | {"plaintext+cipher": plaintext + cipher, "floor": bare + cipher}


def fetch_large(broker: SecuredBroker) -> Figures:
    topic = broker.topic("fetched")
    broker.loadgen("produce", requests=amount(broker, 4000, 4000), **LARGE, **topic)
    load = topic | broker.tls | {"partitions": 4}
    broker.loadgen("consume", bytes=amount(broker, 1e9, 3e9), **load)
    figures = per_gb(broker.measured("consume", bytes=amount(broker, 6e9, 3e9), **load), "fetched")
    if broker.is_kafka:
        return figures
    bare = floors.read_and_send_cpu_s_per_gb(sorted(broker.directory.rglob("fetched-*/*.log")), amount(broker, 4e9, 0))
    return figures | {"floor": bare + floors.cipher_cpu_s_per_gb()}


def produce_small(broker: SecuredBroker) -> Figures:
    load = SMALL | broker.topic("small") | broker.tls
    broker.warm_up("produce", **load)
    return per_million(broker.measured("produce", requests=amount(broker, 400_000, 120_000), **load))


def handshakes(broker: SecuredBroker) -> Figures:
    load = broker.tls | {"connections": 8}
    broker.warm_up("reconnect", **load)
    result = broker.measured("reconnect", requests=amount(broker, 2000, 1000), **load)
    floor = {} if broker.is_kafka else {"floor": floors.handshake_cpu_ms(broker.properties["ssl.keystore.location"], broker.port + 5)}
    return {"cpu_ms": result["cpu_seconds"] * 1000 / result["connections"]} | floor


def reconnects(broker: SecuredBroker) -> Figures:
    """The clients that reconnect stand for other machines, so they only get the CPU time that is left."""
    add_scram_user(broker)
    broker.warm_up("reconnect", connections=8, **broker.login)
    load = SMALL | broker.topic("others") | broker.tls | {"rate": 2000, "connections": 4}
    seconds = 1 if broker.quick else 5
    calm = broker.loadgen("produce", seconds=seconds / 2, **load)
    with broker.loadgen_started("reconnect", connections=amount(broker, 1000, 1000), seconds=seconds, **broker.login) as storm:
        os.sched_setscheduler(storm.pid, os.SCHED_IDLE, os.sched_param(0))
        others = broker.loadgen("produce", seconds=seconds, **load)
        storm.communicate()
    if storm.returncode:
        raise RuntimeError(f"{broker.kind}: not all clients could reconnect")
    return {"p99": others["sent"]["latency_us"]["p99"], "calm_p99": calm["sent"]["latency_us"]["p99"]}


def idle_connections(broker: SecuredBroker) -> Figures:
    count = amount(broker, 2000, 1000)
    broker.loadgen("api-versions", requests=2000, **broker.tls)
    before = machine.memory_kb(broker.pid)["rss_kb"]
    with broker.loadgen_started("hold", connections=count, **broker.tls) as holder:
        holder.stdout.readline()
        time.sleep(1)
        after = machine.memory_kb(broker.pid)["rss_kb"]
        holder.communicate("")
    if holder.returncode:
        raise RuntimeError(f"{broker.kind}: {count} connections were not held")
    return {"kb_per_connection": (after - before) / count}


def rules(open_broker: SecuredBroker) -> Figures:
    """A second broker has the rules. The two take turns, because the difference is smaller than the noise of one run."""
    ruled = Broker(open_broker.kind, open_broker.options, open_broker.port + 10, {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"})
    ruled.directory = ruled.directory.with_name(ruled.directory.name + "-rules")
    ruled.start()
    try:
        load = SMALL | open_broker.topic("rules") | {"requests": amount(ruled, 60_000, 0)}
        ruled.loadgen("create", topic="rules", partitions=4)
        add_rules(ruled)
        costs: dict[Broker, list[float]] = {open_broker: [], ruled: []}
        for turn in range(16):
            for broker in list(costs)[::1 if turn % 2 else -1]:
                costs[broker].append(per_million(broker.measured("produce", **load))[MILLION])
    finally:
        ruled.remove()
    return {MILLION: statistics.median(costs[ruled]), "no rules": statistics.median(costs[open_broker])}


# The idle connections come first: later they would reuse memory that other rows have freed.
SECURITY_ROWS = [
    Row("tls-idle", "idle TLS connections", idle_connections, [Figure("kb_per_connection", "KB each", absolute=40)]),
    Row("tls-produce", "TLS produce, 128 KiB batches", produce_large,
        [Figure(GB, "CPU-s/GB", 0.4), Figure(GB, "CPU-s/GB", 1.3, peer="plaintext+cipher"), Figure("floor", "CPU-s/GB, floor")]),
    Row("tls-fetch", "TLS fetch, 128 KiB batches", fetch_large,
        [Figure(GB, "CPU-s/GB", 0.4), Figure(GB, "CPU-s/GB", 1.3, peer="floor"), Figure("floor", "CPU-s/GB, floor")]),
    Row("tls-small", "TLS produce, 1.2 KB requests, depth 5", produce_small, [Figure(MILLION, "CPU-s/M", 0.25)]),
    Row("handshakes", "full handshakes, RSA-2048", handshakes, [Figure("cpu_ms", "CPU-ms", 0.333), Figure("floor", "CPU-ms, floor")]),
    Row("reconnects", "others while 1,000 reconnect with TLS and SCRAM", reconnects,
        [Figure("p99", "ms p99", absolute=10, shift=1e-3), Figure("calm_p99", "ms p99 without them", shift=1e-3)]),
    Row("rules", "produce 1.2 KB requests under 10,000 rules", rules,
        [Figure(MILLION, "CPU-s/M", 1.02, peer="no rules"), Figure("no rules", "CPU-s/M without rules")], alone=True),
]
