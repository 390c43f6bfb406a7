"""A node that was killed during a transaction keeps its users, ACLs, quotas, committed records and consumer group offsets."""
import pathlib
from collections.abc import Iterator

from contents import digest, group_offsets, topic_options
from fixtures import Json, compare, pack, unpack
from harness.processes import Daemon
from harness.results import Result
from harness.waiting import eventually
from programs import Cli, attempt, run_client, start_node

SETTINGS = """\
security.inter.broker.protocol: SASL_PLAINTEXT
sasl.enabled.mechanisms: SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol: SCRAM-SHA-512
listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config: \
org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="admin-secret";
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:admin
transactional.id.expiration.ms: 2147483647
transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
"""
FIRST_USER = 'sasl.scram.initial.users: admin="admin-secret"\n'
GROUPS = "shop-exact", "shop-new"


def start(work: pathlib.Path, more: str = "") -> Daemon:
    return start_node(work / "closed", SETTINGS + more, protocol="SASL_PLAINTEXT")


def password_file(work: pathlib.Path, user: str) -> pathlib.Path:
    file = work / f"{user}.password"
    file.write_text(f"{user}-secret\n")
    return file


def as_user(work: pathlib.Path, user: str) -> Cli:
    return Cli(options=("--user", user, "--password-file", password_file(work, user)))


def rows(items: list[Json], *fields: str) -> list[list[str]]:
    return sorted([str(item[field]) for field in fields] for item in items)


def describe(work: pathlib.Path) -> Json:
    """What the user `shop` reads, and what the administrator sees."""
    admin, shop = as_user(work, "admin"), as_user(work, "shop")
    eventually("the open transaction has timed out", lambda: not admin.json("txn", "list")["transactions"], patience=120)
    records = sorted(shop.read("ledger", "--read-committed", "-f", r"%p %o %v\n"))
    acls = admin.json("acl", "list")
    access = {"users": rows(admin.json("user", "list"), "name", "mechanism", "iterations"),
              "quotas": rows(admin.json("quota", "list"), "user", "quota", "value"),
              "rules": rows(acls, "principal", "operation", "permission", "resource_type", "resource_name", "pattern_type"),
              "shop reads secrets": bool(attempt(*shop.command("consume", "secrets", "-o", ":end")).stdout)}
    return {"records": {"ledger": [len(records), digest("\n".join(records))]},
            "access": access,
            "groups": {group: rows(group_offsets(admin, group), "topic", "partition", "committed_offset") for group in GROUPS}}


def fill(work: pathlib.Path) -> None:
    admin = as_user(work, "admin")
    admin.run("user", "create", "shop", "--new-password-file", password_file(work, "shop"))
    admin.run("topic", "create", "ledger", "secrets", *topic_options(2, "retention.ms=-1"))
    admin.run("produce", "secrets", lines=["not for the shop"])
    admin.run("acl", "add", "shop", "--producer", "--topic", "ledger")
    for group in GROUPS:
        admin.run("acl", "add", "shop", "--consumer", "--topic", "ledger", "--group", group)
    admin.run("acl", "add", "shop", "--operation", "write", "--transactional-id", "shop-", "--prefix")
    admin.run("quota", "set", "producer_byte_rate=10MB", "--for-user", "shop")
    run_client("transactional_client.py")


def make(work: pathlib.Path, folder: pathlib.Path) -> Json:
    with start(work, FIRST_USER):
        fill(work)
    pack(work / "closed", folder / "closed.tar.xz")
    with start(work):
        expected = describe(work)
    assert expected["records"]["ledger"][0] == 420 and not expected["access"]["shop reads secrets"], expected
    return expected


def check(work: pathlib.Path, folder: pathlib.Path, expected: Json) -> Iterator[Result]:
    unpack(folder / "closed.tar.xz", work / "closed")
    with start(work) as node:
        yield from compare("closed", expected, describe(work))
        node.stop()
