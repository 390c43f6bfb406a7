"""Turns the rows of api_table.py into cases.

For each permission of a row, there is a user who lacks only this one, and has every other operation on that resource that does not
imply it. This user is refused in every version of the API, and no refused request changes anything. Another user has the row's
permissions and no others, and is served. The controller listener gets only refusals: the cluster's start shows that it serves nodes.
"""
import functools
from collections.abc import Callable, Iterator

from acls import Acl, allow
from api_table import DOOMED, EXISTING_ACL, GROUP, PREFIX, QUORUM_ROWS, SINGLE_NODE_ROWS, TOPIC, Need, Row, fetching_offsets
from bodies import BROKER_CONFIGS, TOPIC_CONFIGS, Topic, describing
from brokers import EARLIEST, Broker, Listener, commit
from cases import Cases, same
from harness.messages import Message
from harness.wire import error_names, errors

OPERATIONS = {
    "topic": ["READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
    "group": ["READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
    "transaction": ["WRITE", "DESCRIBE"],
    "cluster": ["CREATE", "ALTER", "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE"],
}
IMPLIED_BY = {"DESCRIBE": ["READ", "WRITE", "DELETE", "ALTER"], "DESCRIBE_CONFIGS": ["ALTER_CONFIGS"]}
DENIALS = {"topic": "TOPIC_AUTHORIZATION_FAILED", "group": "GROUP_AUTHORIZATION_FAILED",
           "transaction": "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", "cluster": "CLUSTER_AUTHORIZATION_FAILED"}
State = dict[str, object]


def acls_for(user: str, row: Row, missing: Need | None) -> Iterator[Acl]:
    yield from (allow(user, need.operation, need.resource, need.name) for need in row.needs if need != missing)
    if missing:
        sufficient = [missing.operation, missing.alternative, *IMPLIED_BY.get(missing.operation, [])]
        others = (operation for operation in OPERATIONS[missing.resource] if operation not in sufficient)
        yield from (allow(user, operation, missing.resource, missing.name) for operation in others)


class Fixture:
    """The users of some rows. `subject` is for the rows' functions, and `state` reads what a refused request must not change."""

    def __init__(self, broker: Broker, rows: list[Row], subject: Topic | Listener, state: Callable[[], State]) -> None:
        self._broker = broker
        self._subject = subject
        self._state = state
        self._users: dict[tuple[str, Need | None], str] = {}
        acls = [EXISTING_ACL]
        for row in rows:
            for missing in [*row.needs, None]:
                user = broker.new_user()
                self._users[row.name, missing] = user
                acls += acls_for(user, row, missing)
        broker.add(*acls)
        self._initial_state = state()

    def changes(self) -> list[str]:
        return [name for name, value in self._state().items() if value != self._initial_state[name]]

    def answers(self, row: Row, missing: Need | None) -> Iterator[tuple[int, Message]]:
        """With their versions, the newest first."""
        session = self._broker.login(self._users[row.name, missing], row.listener)
        fields = row.fields(self._subject) if callable(row.fields) else row.fields
        versions = [version for version in session.versions(row.api) if version in row.versions]
        assert versions, f"the broker serves no suitable version of {row.api}"
        for version in reversed(versions):
            yield version, session.ask(row.api, version, **fields)


def metadata_state(broker: Broker) -> State:
    topics = broker.do("Metadata", Topics=None)["Topics"]
    return {"topics": {topic["Name"]: len(topic["Partitions"]) for topic in topics if topic["Name"].startswith(PREFIX)},
            "ACLs": broker.acls(),
            "quotas": broker.quotas(),
            "broker configs": broker.do("DescribeConfigs", **describing(BROKER_CONFIGS, "1", ["log.retention.ms"]))["Results"],
            "users": {user["User"] for user in broker.do("DescribeUserScramCredentials", Users=None)["Results"]}}


def data_state(broker: Broker, topic: Topic) -> State:
    return {"start offset": broker.offset(topic, EARLIEST),
            "end offset": broker.offset(topic),
            "topic configs": broker.do("DescribeConfigs", **describing(TOPIC_CONFIGS, TOPIC, ["retention.ms"]))["Results"],
            "groups": {group["GroupId"] for group in broker.do("ListGroups")["Groups"] if group["GroupId"].startswith(PREFIX)},
            "committed offsets": broker.do("OffsetFetch", **fetching_offsets(topic))["Groups"]}


@functools.cache
def single_node_fixture(broker: Broker) -> Fixture:
    topic = broker.create_topic(TOPIC, [b"first", b"second"])
    broker.create_topic(DOOMED)
    commit(broker.admin, GROUP, topic)
    commit(broker.admin, DOOMED, topic)
    return Fixture(broker, SINGLE_NODE_ROWS, topic, lambda: metadata_state(broker) | data_state(broker, topic))


@functools.cache
def quorum_fixture(broker: Broker) -> Fixture:
    return Fixture(broker, QUORUM_ROWS, broker.listeners["CONTROLLER"], lambda: metadata_state(broker))


GetFixture = Callable[[Broker], Fixture]


def is_refused(fixture: GetFixture, row: Row, missing: Need, broker: Broker) -> None:
    denial = DENIALS[missing.resource]
    answers = dict(fixture(broker).answers(row, missing))
    newest = max(answers)
    same(errors(answers[newest]), {f"{place}={denial}" for place in missing.places.split()}, f"version {newest}")
    for version, answer in answers.items():
        same(error_names(answer), {denial}, f"version {version}")


def nothing_has_changed(fixture: GetFixture, broker: Broker) -> None:
    same(fixture(broker).changes(), [], "changed by refused requests")


def is_served(fixture: GetFixture, row: Row, broker: Broker) -> None:
    _, answer = next(fixture(broker).answers(row, None))
    if row.api == "CreateTopics":
        answer["Topics"][0].pop("TopicConfigErrorCode", None)  # see acl-create-on-the-cluster-does-not-show-settings
    same({error for error in errors(answer) if not row.may_fail or "AUTHORIZATION" in error or "UNSUPPORTED_VERSION" in error}, set())


def cases_of(rows: list[Row], fixture: GetFixture, name_of_state_check: str) -> Cases:
    """The authorized requests come last, because they change the state."""
    found = Cases()
    for row in rows:
        for need in row.needs:
            found[f"api-{row.name}-without-{need.operation}-on-{need.resource}"] = functools.partial(is_refused, fixture, row, need)
    found[name_of_state_check] = functools.partial(nothing_has_changed, fixture)
    for row in rows:
        if row.listener != "CONTROLLER":
            found[f"api-{row.name}-allowed"] = functools.partial(is_served, fixture, row)
    return found


cases = cases_of(SINGLE_NODE_ROWS, single_node_fixture, "api-refusals-change-nothing")
quorum_cases = cases_of(QUORUM_ROWS, quorum_fixture, "api-refusals-in-a-quorum-change-nothing")
