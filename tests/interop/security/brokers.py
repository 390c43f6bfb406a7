"""Broker 1 of a running cluster, and what a super user does there for the cases."""
import itertools
import ssl
from collections.abc import Sequence
from typing import Any, NamedTuple

from acls import MATCH_ALL, Acl, allow
from bodies import Topic, committing, creating, limiting, producing, upserting
from credentials import Credentials
from harness.clusters import Cluster
from harness.messages import Message
from harness.secured import password
from harness.waiting import until
from harness.wire import CLIENT_ID, Closed, errors
from session import Refused, Session

USERS = [f"u{number}" for number in range(260)]  # of PLAIN
LATEST, EARLIEST = -1, -2
POLL_SECONDS = 0.03


class Listener(NamedTuple):
    protocol: str
    port: int

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"


def metadata(session: Session, topic: str, create: bool = False) -> Message:
    return session.ask("Metadata", Topics=[{"Name": topic}], AllowAutoTopicCreation=create)["Topics"][0]


def sees(session: Session, topic: str) -> bool:
    """Whether it may describe a topic of this name, which need not exist."""
    error = metadata(session, topic)["ErrorCode"]
    assert error in ("NONE", "UNKNOWN_TOPIC_OR_PARTITION", "TOPIC_AUTHORIZATION_FAILED"), f"Metadata answers {error}"
    return error != "TOPIC_AUTHORIZATION_FAILED"


def commit(session: Session, group: str, *topics: Topic) -> None:
    until("the group has a coordinator", lambda: not errors(session.ask("FindCoordinator", CoordinatorKeys=[group])))
    until("a commit succeeds", lambda: not errors(session.ask("OffsetCommit", **committing(group, *topics))))


class Broker:
    def __init__(self, cluster: Cluster, listeners: dict[str, Listener], credentials: Credentials) -> None:
        self.cluster = cluster
        self.listeners = listeners
        self.credentials = credentials
        self._unused_users = list(USERS)
        self._numbers = itertools.count(1)
        self.reconnect()

    def reconnect(self) -> None:
        self.admin = self.login("admin")

    def restart(self) -> None:
        self.cluster.verb("kill", "1", "TERM")
        self.cluster.verb("resume", "1")
        self.reconnect()

    def open(self, listener: str, tls: ssl.SSLContext | None = None, client_id: str = CLIENT_ID) -> Session:
        """Sends no request."""
        if tls is None and "SSL" in self.listeners[listener].protocol:
            tls = self.credentials.context()
        return Session(self.listeners[listener].address, tls, client_id)

    def connect(self, listener: str = "LOGIN", tls: ssl.SSLContext | None = None, client_id: str = CLIENT_ID) -> Session:
        """Begins with ApiVersions, like every client."""
        session = self.open(listener, tls, client_id)
        session.learn_versions()
        return session

    def login(self, user: str, listener: str = "LOGIN", client_id: str = CLIENT_ID) -> Session:
        return self.connect(listener, client_id=client_id).plain(user, password(user))

    def new_user(self) -> str:
        """No ACL or quota names it yet."""
        return self._unused_users.pop(0)

    def new_login(self) -> tuple[str, Session]:
        user = self.new_user()
        return user, self.login(user)

    def new_name(self, stem: str) -> str:
        return f"{stem}-{next(self._numbers)}"

    def do(self, api: str, **fields: Any) -> Message:
        """As the super user. It must succeed."""
        answer = self.admin.ask(api, **fields)
        assert not errors(answer), f"the super user's {api} has failed: {errors(answer)}"
        return answer

    def create_topic(self, name: str = "", records: Sequence[bytes] = ()) -> Topic:
        name = name or self.new_name("topic")
        topic = Topic(name, self.do("CreateTopics", **creating(name))["Topics"][0]["TopicId"])
        self.wait_for_leader(topic)
        for value in records:
            self.do("Produce", **producing(topic, value=value))
        return topic

    def wait_for_leader(self, topic: Topic) -> None:
        until(f"the empty topic {topic.name} has a leader", lambda: self.offset(topic) == 0, pause=POLL_SECONDS)

    def offset(self, topic: Topic, timestamp: int = LATEST) -> int | None:
        answer = self.admin.ask("ListOffsets", ReplicaId=-1, Topics=[{"Name": topic.name, "Partitions": [{"Timestamp": timestamp}]}])
        return None if errors(answer) else answer["Topics"][0]["Partitions"][0]["Offset"]

    def acls(self, principal: str | None = None) -> set[Acl]:
        resources = self.do("DescribeAcls", **MATCH_ALL | {"PrincipalFilter": principal})["Resources"]
        return {Acl(one["ResourceType"], one["ResourceName"], one["PatternType"], **acl) for one in resources for acl in one["Acls"]}

    def add(self, *acls: Acl) -> None:
        self.do("CreateAcls", Creations=[acl._asdict() for acl in acls])
        until("the broker lists the new ACLs", lambda: self.acls().issuperset(acls), pause=POLL_SECONDS)

    def remove(self, *acls: Acl) -> None:
        self.do("DeleteAcls", Filters=[acl.as_filter() for acl in acls])
        until("the broker no longer lists the ACLs", lambda: self.acls().isdisjoint(acls), pause=POLL_SECONDS)

    def expect_principal(self, session: Session, user: str) -> None:
        """A principal shows only in the ACLs that apply to it."""
        topic = self.new_name("who")
        assert not sees(session, topic), "the connection may describe a topic without an ACL"
        self.add(allow(user, "DESCRIBE", "topic", topic))
        assert sees(session, topic), f"an ACL for User:{user} does not apply to the connection"

    def accepts_scram(self, user: str, secret: str, bits: int = 256, listener: str = "LOGIN") -> bool:
        try:
            self.connect(listener).scram(user, secret, bits)
        except (Closed, Refused):
            return False
        return True

    def set_scram_password(self, user: str, secret: str, bits: int = 256, listener: str = "LOGIN") -> None:
        self.do("AlterUserScramCredentials", **upserting(user, secret, bits))
        until(f"{user} can authenticate", lambda: self.accepts_scram(user, secret, bits, listener))

    def quotas(self) -> dict[tuple[frozenset[tuple[str, str]], str], float]:
        """By entity and key."""
        return {(frozenset((part["EntityType"], part["EntityName"]) for part in entry["Entity"]), quota["Key"]): quota["Value"]
                for entry in self.do("DescribeClientQuotas")["Entries"] for quota in entry["Values"]}

    def set_quota(self, entity: dict[str, str], key: str, value: float | None) -> None:
        self.do("AlterClientQuotas", **limiting(entity, key, value))
        until("the broker lists the quota", lambda: self.quotas().get((frozenset(entity.items()), key)) == value, pause=POLL_SECONDS)
        # Kafka lists a quota before it applies it. It has applied it when it lists a later change.
        self.add(allow("nobody", "DESCRIBE", "topic", self.new_name("after-quota")))
