"""How ACLs match and combine, and what they hide. api_cases.py checks which of them each API needs."""
from acls import allow, deny, operation_names
from bodies import TIMEOUT_MS, TOPIC_CONFIGS, Topic, creating, describing, fetching, producing
from brokers import Broker, commit, metadata, sees
from cases import Cases, same
from harness.messages import NO_ID
from harness.waiting import until
from harness.wire import error_names, errors
from session import Session

DENIED = "TOPIC_AUTHORIZATION_FAILED"
cases = Cases()


def visible(session: Session, *topics: str) -> list[str]:
    return [topic for topic in topics if sees(session, topic)]


@cases.add
def acl_prefixed(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "DESCRIBE", "topic", "team.", "prefixed"), allow(user, "DESCRIBE", "topic", "exact"))
    same(visible(session, "team.", "team.a", "team", "teams", "Team.a", "my.team.a", "exact", "exactly"), ["team.", "team.a", "exact"])


@cases.add
def acl_wildcard_resource_is_of_one_type(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "ALL", "topic", "*"))
    assert sees(session, "anything"), "the wildcard does not match a topic"
    same(error_names(session.ask("DescribeGroups", Groups=["anything"])), {"GROUP_AUTHORIZATION_FAILED"})


@cases.add
def acl_wildcard_principal(broker: Broker) -> None:
    excluded = broker.new_user()
    acls = allow("*", "DESCRIBE", "topic", "public"), deny(excluded, "DESCRIBE", "topic", "public")
    broker.add(*acls)
    sessions = broker.login(broker.new_user()), broker.connect("PLAINTEXT"), broker.login(excluded)
    same([sees(session, "public") for session in sessions], [True, True, False])
    broker.remove(*acls)


@cases.add
def acl_deny_wins_however_wide_it_is(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "ALL", "topic", "*"), deny(user, "DESCRIBE", "topic", "closed"),
               deny(user, "ALL", "topic", "hr.", "prefixed"), allow(user, "DESCRIBE", "topic", "hr.news"))
    same(visible(session, "open", "closed", "hr.pay", "hr.news"), ["open"])


@cases.add
def acl_hosts(broker: Broker) -> None:
    user, session = broker.new_login()
    here, elsewhere = "127.0.0.1", "192.0.2.1"
    broker.add(allow(user, "ALL", "topic", "host-a", host=here),
               allow(user, "ALL", "topic", "host-b", host=elsewhere),
               allow(user, "ALL", "topic", "host-c"), deny(user, "ALL", "topic", "host-c", host=here),
               allow(user, "ALL", "topic", "host-d"), deny(user, "ALL", "topic", "host-d", host=elsewhere))
    same(visible(session, "host-a", "host-b", "host-c", "host-d"), ["host-a", "host-d"])
    same(errors(session.ask("CreateTopics", **creating("host-a"))), set(), "a request that goes to the controller")


@cases.add
def acl_implied_operations(broker: Broker) -> None:
    topic = broker.create_topic()
    implied = {
        "READ": "READ DESCRIBE",
        "WRITE": "WRITE DESCRIBE",
        "DELETE": "DELETE DESCRIBE",
        "ALTER": "ALTER DESCRIBE",
        "ALL": "READ WRITE CREATE DELETE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS",
        "ALTER_CONFIGS DESCRIBE": "ALTER_CONFIGS DESCRIBE_CONFIGS DESCRIBE"}
    for given, expected in implied.items():
        user, session = broker.new_login()
        broker.add(*(allow(user, operation, "topic", topic.name) for operation in given.split()))
        described = session.ask("Metadata", Topics=[{"Name": topic.name}], IncludeTopicAuthorizedOperations=True)["Topics"][0]
        same(operation_names(described["TopicAuthorizedOperations"]), set(expected.split()), f"what {given} allows")


@cases.add
def acl_describe_cluster_is_open_and_tells_the_operations(broker: Broker) -> None:
    user, session = broker.new_login()
    answer = session.ask("DescribeCluster", IncludeClusterAuthorizedOperations=True)
    same((answer["ErrorCode"], len(answer["Brokers"]), answer["ClusterAuthorizedOperations"]), ("NONE", 1, 0))
    broker.add(allow(user, "ALTER", "cluster"))
    answer = session.ask("DescribeCluster", IncludeClusterAuthorizedOperations=True)
    same(operation_names(answer["ClusterAuthorizedOperations"]), {"ALTER", "DESCRIBE"})


@cases.add
def acl_super_user_cannot_be_denied(broker: Broker) -> None:
    topic = broker.create_topic()
    broker.add(deny("admin", "ALL", "topic", topic.name))
    broker.do("Produce", **producing(topic))


@cases.add
def acl_changes_reach_open_connections(broker: Broker) -> None:
    user, session = broker.new_login()
    topic = broker.create_topic()
    acl = allow(user, "WRITE", "topic", topic.name)
    same(error_names(session.ask("Produce", **producing(topic))), {DENIED}, "before the ACL")
    broker.add(acl)
    same(error_names(session.ask("Produce", **producing(topic))), set(), "with the ACL")
    broker.remove(acl)
    same(error_names(session.ask("Produce", **producing(topic))), {DENIED}, "after the ACL")
    same(broker.offset(topic), 1, "records in the topic")


@cases.add
def acl_one_request_with_allowed_and_denied_topics(broker: Broker) -> None:
    user, session = broker.new_login()
    mine = broker.create_topic()
    other = broker.create_topic(records=[b"not for this user"])
    broker.add(allow(user, "ALL", "topic", mine.name))
    written = session.ask("Produce", 9, **producing(other, mine))["Responses"]
    same({topic["Name"]: topic["PartitionResponses"][0]["ErrorCode"] for topic in written}, {mine.name: "NONE", other.name: DENIED})
    fetched = session.ask("Fetch", 12, **fetching(other, mine))["Responses"]
    outcomes = {topic["Topic"]: (partition["ErrorCode"], bool(partition["Records"]), partition["HighWatermark"])
                for topic in fetched for partition in topic["Partitions"]}
    same(outcomes, {mine.name: ("NONE", True, 1), other.name: (DENIED, False, -1)})


@cases.add
def acl_denied_produce_without_acks_closes_the_connection(broker: Broker) -> None:
    _, session = broker.new_login()
    topic = broker.create_topic()
    session.send("Produce", **producing(topic, acks=0))
    session.expect_close()
    same(broker.offset(topic), 0, "records in the topic")


@cases.add
def acl_denial_hides_whether_a_topic_exists(broker: Broker) -> None:
    _, session = broker.new_login()
    for name in broker.create_topic().name, "never-created":
        described = metadata(session, name)
        same((described["ErrorCode"], described["TopicId"], described["Partitions"]), (DENIED, NO_ID, []))
        requests = [("Produce", 9, producing(Topic(name, NO_ID))),
                    ("Fetch", 12, fetching(Topic(name, NO_ID))),
                    ("CreateTopics", 7, creating(name)),
                    ("DeleteTopics", 5, {"TopicNames": [name], "TimeoutMs": TIMEOUT_MS}),
                    ("DescribeConfigs", 4, describing(TOPIC_CONFIGS, name, []))]
        for api, version, fields in requests:
            same(error_names(session.ask(api, version, **fields)), {DENIED}, f"{api} of {name}")


@cases.add
def acl_automatic_creation_needs_create(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "WRITE", "topic", "auto-", "prefixed"), allow(user, "CREATE", "topic", "auto-yes"))
    same(metadata(session, "auto-no", create=True)["ErrorCode"], DENIED)
    until("the topic is created", lambda: metadata(session, "auto-yes", create=True)["ErrorCode"] == "NONE")
    same(metadata(broker.admin, "auto-no")["ErrorCode"], "UNKNOWN_TOPIC_OR_PARTITION", "the metadata of the other topic")


@cases.add
def acl_create_on_the_cluster_does_not_show_settings(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "CREATE", "cluster"))
    created = session.ask("CreateTopics", **creating("by-cluster-acl"))["Topics"][0]
    same((created["ErrorCode"], created.get("TopicConfigErrorCode"), created["Configs"] or []), ("NONE", DENIED, []))


@cases.add
def acl_any_write_rule_gives_a_producer_id(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.add(allow(user, "WRITE", "topic", "some-", "prefixed"))
    until("InitProducerId succeeds", lambda: not errors(session.ask("InitProducerId", TransactionalId=None)))


@cases.add
def acl_fetch_as_a_follower_needs_cluster_action(broker: Broker) -> None:
    user, session = broker.new_login()
    topic = broker.create_topic(records=[b"x"])
    broker.add(allow(user, "ALL", "topic", topic.name))
    for version in session.versions("Fetch"):
        answer = session.ask("Fetch", version, **fetching(topic), ReplicaId=2, ReplicaState={"ReplicaId": 2, "ReplicaEpoch": 1})
        same(errors(answer), {f"Responses.Partitions={DENIED}"}, f"version {version}")


@cases.add
def acl_first_group_needs_no_rule_for_the_offsets_topic(broker: Broker) -> None:
    """No earlier case may use a group."""
    user, session = broker.new_login()
    topic = broker.create_topic()
    broker.add(allow(user, "READ", "topic", topic.name), allow(user, "READ", "group", "first"))
    commit(session, "first", topic)
    assert not sees(session, "__consumer_offsets"), "the user may describe the offsets topic"


@cases.add
def filtered_topics(broker: Broker) -> None:
    user, session = broker.new_login()
    mine = broker.create_topic()
    broker.create_topic()
    broker.add(allow(user, "READ", "topic", mine.name))
    for api, version, all_topics in ("Metadata", 0, []), ("Metadata", None, None), ("DescribeTopicPartitions", None, []):
        listed = session.ask(api, version, Topics=all_topics)["Topics"]
        same([(topic["Name"], topic["ErrorCode"]) for topic in listed], [(mine.name, "NONE")], api)


@cases.add
def filtered_groups(broker: Broker) -> None:
    def listed() -> set[str]:
        answer = session.ask("ListGroups")
        same(errors(answer), set())
        return {group["GroupId"] for group in answer["Groups"]}

    user, session = broker.new_login()
    topic = broker.create_topic()
    for group in "listed-mine", "listed-other":
        commit(broker.admin, group, topic)
    same(listed(), set())
    broker.add(allow(user, "READ", "group", "listed-mine"))
    same(listed(), {"listed-mine"})
    broker.add(allow(user, "DESCRIBE", "cluster"))
    assert listed() >= {"listed-mine", "listed-other"}, "DESCRIBE on the cluster does not list all groups"


@cases.add
def filtered_offsets(broker: Broker) -> None:
    user, session = broker.new_login()
    mine = broker.create_topic()
    commit(broker.admin, "shared", mine, broker.create_topic())
    broker.add(allow(user, "DESCRIBE", "group", "shared"), allow(user, "DESCRIBE", "topic", mine.name))
    answer = session.ask("OffsetFetch", 8, Groups=[{"GroupId": group, "Topics": None} for group in ("shared", "not-mine")])
    outcomes = {group["GroupId"]: (group["ErrorCode"], [topic["Name"] for topic in group["Topics"]]) for group in answer["Groups"]}
    same(outcomes, {"shared": ("NONE", [mine.name]), "not-mine": ("GROUP_AUTHORIZATION_FAILED", [])})
