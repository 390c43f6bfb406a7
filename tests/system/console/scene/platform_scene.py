"""A small platform with something to see in every view: a centre of three brokers, seven regions, an archive, and clients."""
import json
from typing import Any

from stage import Broker, Stage, eventually
from traffic import HOUR_MS, keep_producing, write_past

# Records a second.
REGIONS = {"ap-east": 70, "ap-south": 25, "eu-north": 45, "eu-west": 190, "sa-east": 15, "us-east": 260, "us-west": 110}
PAUSED, STUCK = "sa-east", "ap-south"
ALL = {"name": "all", "topics": ["flights"], "mode": "gather", "into": "flights"}
MIRROR = {"name": "copy", "topics": ["flights"], "mode": "mirror", "into": "{link}.{topic}"}
DELAYED = ALL | {"name": "delayed", "into": "flights.delayed", "filter": 'json("/dep_delay") > 15', "lost": "gap"}
READERS = [("arrival-boards", "flights", 3), ("delay-alerts", "flights.delayed", 1), ("pricing", "flights", 1)]
FAILURES = [
    (212, "flights", "org.apache.kafka.connect.errors.DataException", "Field 'dep_delay' is required, but it is null"),
    (64, "departures", "java.sql.SQLTimeoutException", "The statement was cancelled after 30 seconds"),
    (9, "flights", "java.lang.IllegalArgumentException", "No aircraft has this tail number"),
]
DECLARED = {
    "topics": {
        "flights": {"partitions": 6, "config": {"retention.bytes": "32MiB", "segment.bytes": "8MiB"}},
        "flights.delayed": {"partitions": 3},
        "flights.dead-letters": {"partitions": 1},
        "departures": {"partitions": 6, "config": {"remote.storage.enable": True, "retention.ms": -1, "local.retention.ms": 20 * HOUR_MS,
                                                   "segment.ms": HOUR_MS // 2}},
        "aircraft": {"partitions": 3, "config": {"cleanup.policy": "compact"}},
        "invoices": {"partitions": 3},
    },
    "users": {name: {"password": f"{name}-in-the-scene"} for name in ("billing", "gate-agent", "warehouse")},
    "acls": [
        {"principal": "User:gate-agent", "operations": ["write", "describe"], "topic": "departures"},
        {"principal": "User:warehouse", "operations": "read", "topic": "flights", "pattern": "prefixed"},
        {"principal": "User:warehouse", "operations": "read", "group": "warehouse-", "pattern": "prefixed"},
        {"principal": "User:billing", "operations": "write", "transactional.id": "billing-", "pattern": "prefixed"},
        {"principal": "User:*", "operations": "delete", "topic": "invoices", "permission": "deny"},
    ],
    "quotas": [{"user": "gate-agent", "producer_byte_rate": "5MiB"}, {"user": "warehouse", "consumer_byte_rate": "50MiB"},
               {"client.id": "<default>", "request_percentage": 200}],
}


class Platform:
    """Uses the 200 ports from `port` on."""

    def __init__(self, stage: Stage, port: int, flights: list[str]) -> None:
        self.stage, self.port, self.flights = stage, port, flights
        self.store = stage.start_store(port)
        self.brokers = [self.start_broker(number, "broker,controller") for number in (1, 2, 3)]
        self.centre = self.brokers[0]
        self.regions = {name: Broker(stage, name, port + 100 + 10 * index, {"region": name, "topics": {"flights": {"partitions": 6}}})
                        for index, name in enumerate(REGIONS)}
        for broker in (*self.brokers, *self.regions.values()):
            broker.wait()
            broker.tool("cluster", "health", "--wait", "100s")
        write_past(self.centre, "departures", flights)
        for broker in self.brokers:
            broker.reload({"tributary.archive.interval.ms": 30_000})
        self.write_dead_letters()
        self.link_regions()
        self.start_clients()

    def start_broker(self, number: int, roles: str) -> Broker:
        settings: dict[str, Any] = {
            "region": "central", "node.id": number, "broker.rack": f"zone-{'abc'[(number - 1) % 3]}", "process.roles": roles,
            "controller.listener.names": "CONTROLLER", "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "controller.quorum.bootstrap.servers": [f"127.0.0.1:{self.port + 10 * voter + 1}" for voter in (1, 2, 3)],
            "default.replication.factor": 3, "min.insync.replicas": 2, "log.retention.check.interval.ms": 5000,
            "offsets.topic.num.partitions": 3, "transaction.state.log.num.partitions": 3,
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS",
            "tributary.archive": {"topics": ["departures", "aircraft", "flights.delayed"], "s3": self.store,
                                  "hourly.topics": ["departures"]},
            "tributary.archive.interval.ms": 200,
        }
        return Broker(self.stage, f"centre-{number}", self.port + 10 * number, settings | DECLARED)

    def write_dead_letters(self) -> None:
        for count, topic, exception, message in FAILURES:
            headers = {"topic": topic, "exception.class.name": exception, "exception.message": message}
            options = [f"--header=__connect.errors.{name}={value}" for name, value in headers.items()]
            self.centre.produce("flights.dead-letters", self.flights[count:2 * count], *options)

    def link_regions(self) -> None:
        for name, region in self.regions.items():
            file = self.stage.directory / f"{name}.json"
            file.write_text(json.dumps({"bootstrap": [region.address], "flows": [MIRROR, DELAYED] if name == STUCK else [ALL]}))
            region.produce("flights", self.flights[:100])
            self.centre.tool("link", "create", name, "--file", str(file))
        self.pause(PAUSED)
        self.pause(STUCK)
        # The source deletes records that the link has not copied yet.
        self.regions[STUCK].produce("flights", self.flights[:900])
        self.regions[STUCK].tool("topic", "trim-prefix", "flights", "-p", "1", "-o", "end", "--no-confirm")
        self.centre.tool("link", "resume", STUCK)
        eventually(f"a partition of {STUCK} is stuck", lambda: self.centre.get(f"links/{STUCK}")["failed"])

    def pause(self, link: str) -> None:
        eventually(f"{link} is copied", lambda: self.centre.get(f"links/{link}")["lag"] == 0)
        self.centre.tool("link", "pause", link)
        eventually(f"{link} is paused", lambda: self.centre.get(f"links/{link}")["state"] == "paused")

    def start_clients(self) -> None:
        for name, region in self.regions.items():
            keep_producing(self.stage, region, "flights", self.flights, REGIONS[name])
        keep_producing(self.stage, self.centre, "departures", self.flights, 0.5)
        keep_producing(self.stage, self.centre, "aircraft", self.flights, 20)
        kcat = ("kcat", "-q", "-b", self.centre.address)
        for group, topic, members in READERS:
            for member in range(members):
                self.stage.start("consumers", *kcat, "-X", f"client.id={group}-{member + 1}", "-X", "auto.offset.reset=earliest",
                                 "-f", "", "-G", group, topic)
        # These groups have stopped, so their lag grows.
        for group, topic in (("warehouse-loader", "flights"), ("crew-planning", "departures")):
            self.centre.tool("group", "seek", group, "--to", "@-2h", "--topics", topic)
        # kcat commits at the end of its input, which never comes.
        billing = self.stage.start("billing", *kcat, "-P", "-t", "invoices", "-K", "\t", "-X", "transactional.id=billing-1",
                                   "-X", "transaction.timeout.ms=900000")
        assert billing.stdin
        billing.stdin.write("".join(self.flights[:40]).encode())

    def add_slow_broker(self) -> None:
        """A fourth broker, to which replicas move slowly enough to watch."""
        self.centre.tool("config", "set", "--broker-defaults", "follower.replication.throttled.rate=400000")
        for topic in ("flights", "departures"):
            self.centre.tool("topic", "alter-config", topic, "--set", "follower.replication.throttled.replicas=*")
        self.brokers.append(self.start_broker(4, "broker"))
        self.brokers[-1].wait()
