"""Each API with a request, the permissions that it needs, and where the error is if one is missing. api_cases.py runs the rows."""
import dataclasses
from collections.abc import Callable
from typing import Any, NamedTuple

from acls import CLUSTER_NAME, MATCH_ALL, allow
from bodies import (
    BROKER_CONFIGS,
    LOGGER_CONFIGS,
    TIMEOUT_MS,
    TOPIC_CONFIGS,
    Topic,
    altering,
    committing,
    creating,
    describing,
    fetching,
    limiting,
    producing,
    upserting,
)
from brokers import Listener
from harness.messages import Message
from harness.wire import encode_request

PREFIX = "table"  # of all topics and groups here
TOPIC, GROUP, TRANSACTION = "table", "table-group", "table-transaction"
DOOMED = "table-doomed"  # a topic and a group that get deleted
EXISTING_ACL = allow("nobody", "READ", "topic", "table-acl")
DIRECTORY_ID = b"\1" * 16
NEWEST = 32767


class Need(NamedTuple):
    resource: str
    name: str
    operation: str
    places: str  # of the error in the newest version, as harness.wire.errors() names them, separated by spaces
    alternative: str = ""  # an operation that suffices too


@dataclasses.dataclass(frozen=True)
class Row:
    name: str  # the API, and after a dash the variant
    fields: Message | Callable[[Any], Message]  # a function gets TOPIC with its id, or in a quorum the controller listener of node 1
    needs: list[Need]
    may_fail: bool = False  # the authorized request may fail for another reason
    versions: range = range(NEWEST)
    listener: str = "LOGIN"

    @property
    def api(self) -> str:
        return self.name.partition("-")[0]


def on_topic(operation: str, places: str = "top", name: str = TOPIC) -> Need:
    return Need("topic", name, operation, places)


def on_group(operation: str, places: str = "top", name: str = GROUP) -> Need:
    return Need("group", name, operation, places)


def on_transaction(operation: str, places: str = "top") -> Need:
    return Need("transaction", TRANSACTION, operation, places)


def on_cluster(operation: str, places: str = "top", alternative: str = "") -> Need:
    return Need("cluster", CLUSTER_NAME, operation, places, alternative)


def partition(name_field: str = "Name", **fields: object) -> list[Message]:
    """Partition 0 of TOPIC, for APIs that have a struct for each partition."""
    return [{name_field: TOPIC, "Partitions": [fields]}]


def index(name_field: str = "Name", list_field: str = "Partitions") -> list[Message]:
    """The same for APIs that have a list of numbers."""
    return [{name_field: TOPIC, list_field: [0]}]


def fetching_offsets(topic: Topic) -> Message:
    return {"GroupId": GROUP, "Topics": index(list_field="PartitionIndexes"),
            "Groups": [{"GroupId": GROUP, "Topics": [{"Name": TOPIC, "TopicId": topic.id, "PartitionIndexes": [0]}]}]}


def committing_in_transaction(topic: Topic) -> Message:
    return committing(GROUP, topic, offset=3) | {"TransactionalId": TRANSACTION}


def enveloping(_: Listener) -> Message:
    """A request in the name of a super user."""
    return {"RequestData": encode_request("CreateTopics", 7, creating("table-enveloped")), "RequestPrincipal": b"\0\0\5User\6admin\0\0",
            "ClientHostAddress": bytes([127, 0, 0, 1])}


def adding_voter(controller: Listener) -> Message:
    """Node 1 is a voter already."""
    return {"ClusterId": None, "TimeoutMs": 1000, "VoterId": 1, "VoterDirectoryId": DIRECTORY_ID,
            "Listeners": [{"Name": "CONTROLLER", "Host": "127.0.0.1", "Port": controller.port}]}


RECORDS = [
    Row("Produce", producing, [on_topic("WRITE", "Responses.PartitionResponses")]),
    Row("Produce-transactional", lambda topic: producing(topic, transactional_id=TRANSACTION),
        [on_transaction("WRITE", "Responses.PartitionResponses"), on_topic("WRITE", "Responses.PartitionResponses")], may_fail=True),
    Row("Fetch", fetching, [on_topic("READ", "Responses.Partitions")]),
    Row("ListOffsets", {"ReplicaId": -1, "Topics": partition(Timestamp=-1)}, [on_topic("DESCRIBE", "Topics.Partitions")]),
    Row("Metadata", {"Topics": [{"Name": TOPIC}]}, [on_topic("DESCRIBE", "Topics")]),
    Row("DescribeTopicPartitions", {"Topics": [{"Name": TOPIC}]}, [on_topic("DESCRIBE", "Topics")]),
    Row("OffsetForLeaderEpoch", {"Topics": partition("Topic", LeaderEpoch=0)}, [on_topic("DESCRIBE", "Topics.Partitions")]),
    Row("DescribeProducers", {"Topics": index(list_field="PartitionIndexes")}, [on_topic("READ", "Topics.Partitions")]),
    Row("DeleteRecords", {"Topics": partition(Offset=1), "TimeoutMs": TIMEOUT_MS}, [on_topic("DELETE", "Topics.Partitions")]),
    Row("InitProducerId", {"TransactionalId": None}, [on_cluster("IDEMPOTENT_WRITE")]),
]

GROUPS = [
    Row("FindCoordinator", {"Key": GROUP, "CoordinatorKeys": [GROUP]}, [on_group("DESCRIBE", "Coordinators")]),
    Row("OffsetCommit", lambda topic: committing(GROUP, topic, offset=2),
        [on_group("READ", "Topics.Partitions"), on_topic("READ", "Topics.Partitions")]),
    Row("OffsetFetch", fetching_offsets, [on_group("DESCRIBE", "Groups"), on_topic("DESCRIBE", "Groups.Topics.Partitions")]),
    Row("JoinGroup", {"GroupId": "table-joined", "SessionTimeoutMs": 10_000, "RebalanceTimeoutMs": 10_000, "ProtocolType": "check",
                      "Protocols": [{"Name": "one"}]}, [on_group("READ", name="table-joined")], may_fail=True),
    Row("SyncGroup", {"GroupId": GROUP, "MemberId": "m", "ProtocolType": "check", "ProtocolName": "one"}, [on_group("READ")],
        may_fail=True),
    Row("Heartbeat", {"GroupId": GROUP, "MemberId": "m"}, [on_group("READ")], may_fail=True),
    Row("LeaveGroup", {"GroupId": GROUP, "MemberId": "m", "Members": [{"MemberId": "m"}]}, [on_group("READ")], may_fail=True),
    Row("DescribeGroups", {"Groups": [GROUP]}, [on_group("DESCRIBE", "Groups")]),
    Row("OffsetDelete", {"GroupId": GROUP, "Topics": partition()}, [on_group("DELETE"), on_topic("READ", "Topics.Partitions")]),
    Row("DeleteGroups", {"GroupsNames": [DOOMED]}, [on_group("DELETE", "Results", DOOMED)]),
    Row("ConsumerGroupHeartbeat",
        {"GroupId": "table-new", "MemberId": "m", "RebalanceTimeoutMs": 10_000, "SubscribedTopicNames": [TOPIC], "TopicPartitions": []},
        [on_group("READ", name="table-new"), on_topic("DESCRIBE")], may_fail=True),
    Row("ConsumerGroupDescribe", {"GroupIds": [GROUP]}, [on_group("DESCRIBE", "Groups")], may_fail=True),
]

OLD_RESULTS = "ResultsByTopicV3AndBelow.ResultsByPartition"
TRANSACTIONS = [
    Row("FindCoordinator-transactional", {"Key": TRANSACTION, "KeyType": 1, "CoordinatorKeys": [TRANSACTION]},
        [on_transaction("DESCRIBE", "Coordinators")], may_fail=True, versions=range(1, NEWEST)),
    Row("InitProducerId-transactional", {"TransactionalId": TRANSACTION, "TransactionTimeoutMs": 10_000}, [on_transaction("WRITE")],
        may_fail=True),
    Row("AddPartitionsToTxn", {"V3AndBelowTransactionalId": TRANSACTION, "V3AndBelowTopics": index()},
        [on_transaction("WRITE", OLD_RESULTS), on_topic("WRITE", OLD_RESULTS)], may_fail=True, versions=range(4)),
    Row("AddPartitionsToTxn-of-brokers", {"Transactions": [{"TransactionalId": TRANSACTION, "VerifyOnly": True, "Topics": index()}]},
        [on_cluster("CLUSTER_ACTION")], may_fail=True, versions=range(4, NEWEST)),
    Row("AddOffsetsToTxn", {"TransactionalId": TRANSACTION, "GroupId": GROUP}, [on_transaction("WRITE"), on_group("READ")], may_fail=True),
    Row("TxnOffsetCommit", committing_in_transaction,
        [on_transaction("WRITE", "Topics.Partitions"), on_group("READ", "Topics.Partitions"), on_topic("READ", "Topics.Partitions")],
        may_fail=True),
    Row("EndTxn", {"TransactionalId": TRANSACTION}, [on_transaction("WRITE")], may_fail=True),
    Row("DescribeTransactions", {"TransactionalIds": [TRANSACTION]}, [on_transaction("DESCRIBE", "TransactionStates")], may_fail=True),
    Row("WriteTxnMarkers", {"Markers": [{"ProducerId": 7, "Topics": index(list_field="PartitionIndexes")}]},
        [on_cluster("ALTER", "Markers.Topics.Partitions", alternative="CLUSTER_ACTION")], may_fail=True),
]

TOPICS_AND_CONFIGS = [
    Row("CreateTopics", creating("table-created"), [on_topic("CREATE", "Topics", "table-created")], may_fail=True),
    Row("DeleteTopics", {"TopicNames": [DOOMED], "Topics": [{"Name": DOOMED}], "TimeoutMs": TIMEOUT_MS},
        [on_topic("DELETE", "Responses", DOOMED)]),
    Row("CreatePartitions", {"Topics": [{"Name": TOPIC, "Count": 2, "Assignments": None}], "TimeoutMs": TIMEOUT_MS},
        [on_topic("ALTER", "Results")]),
    Row("DescribeConfigs-topic", describing(TOPIC_CONFIGS, TOPIC), [on_topic("DESCRIBE_CONFIGS", "Results")]),
    Row("DescribeConfigs-broker", describing(BROKER_CONFIGS, "1"), [on_cluster("DESCRIBE_CONFIGS", "Results")]),
    Row("DescribeConfigs-loggers", describing(LOGGER_CONFIGS, "1"), [on_cluster("DESCRIBE_CONFIGS", "Results")]),
    Row("AlterConfigs-topic", altering(TOPIC_CONFIGS, TOPIC, "retention.ms", "86400000"), [on_topic("ALTER_CONFIGS", "Responses")]),
    Row("AlterConfigs-cluster", altering(BROKER_CONFIGS, "", "log.retention.ms", "86400000"), [on_cluster("ALTER_CONFIGS", "Responses")],
        may_fail=True),
    Row("IncrementalAlterConfigs-topic", altering(TOPIC_CONFIGS, TOPIC, "retention.ms", "86400001"),
        [on_topic("ALTER_CONFIGS", "Responses")]),
    Row("IncrementalAlterConfigs-broker", altering(BROKER_CONFIGS, "1", "log.retention.ms", "86400001"),
        [on_cluster("ALTER_CONFIGS", "Responses")]),
    Row("IncrementalAlterConfigs-loggers", altering(LOGGER_CONFIGS, "1", "root", "WARN"), [on_cluster("ALTER_CONFIGS", "Responses")]),
    Row("ListConfigResources", {"ResourceTypes": [TOPIC_CONFIGS]}, [on_cluster("DESCRIBE_CONFIGS")]),
]

SECURITY = [
    Row("DescribeAcls", MATCH_ALL, [on_cluster("DESCRIBE")]),
    Row("CreateAcls", {"Creations": [allow("nobody", "WRITE", "topic", "table-acl")._asdict()]}, [on_cluster("ALTER", "Results")]),
    Row("DeleteAcls", {"Filters": [EXISTING_ACL.as_filter()]}, [on_cluster("ALTER", "FilterResults")]),
    Row("DescribeClientQuotas", {}, [on_cluster("DESCRIBE_CONFIGS")]),
    Row("AlterClientQuotas", limiting({"user": "nobody"}, "producer_byte_rate", 1000), [on_cluster("ALTER_CONFIGS", "Entries")]),
    Row("DescribeUserScramCredentials", {"Users": [{"Name": "nobody"}]}, [on_cluster("DESCRIBE", "top Results")], may_fail=True),
    Row("AlterUserScramCredentials", upserting("nobody", "unused"), [on_cluster("ALTER", "Results")]),
]

CLUSTER = [
    Row("DescribeLogDirs", {"Topics": None}, [on_cluster("DESCRIBE")], versions=range(3, NEWEST)),
    Row("AlterReplicaLogDirs", {"Dirs": [{"Path": "/no-such-log-dir", "Topics": index()}]}, [on_cluster("ALTER", "Results.Partitions")],
        may_fail=True),
    Row("ElectLeaders", {"TopicPartitions": index("Topic")}, [on_cluster("ALTER", "top ReplicaElectionResults.PartitionResult")],
        may_fail=True),
    Row("AlterPartitionReassignments", {"Topics": partition(Replicas=[1])}, [on_cluster("ALTER", "top Responses.Partitions")]),
    Row("ListPartitionReassignments", {}, [on_cluster("DESCRIBE")]),
    Row("DescribeQuorum", {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{}]}]}, [on_cluster("DESCRIBE")]),
    Row("UpdateFeatures", {"FeatureUpdates": [{"Feature": "no.such.feature", "MaxVersionLevel": 1}]}, [on_cluster("ALTER")], may_fail=True),
    Row("UnregisterBroker", {"BrokerId": 999}, [on_cluster("ALTER")], may_fail=True),
]

SINGLE_NODE_ROWS = RECORDS + GROUPS + TRANSACTIONS + TOPICS_AND_CONFIGS + SECURITY + CLUSTER

BETWEEN_NODES = ["Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "FetchSnapshot", "AlterPartition", "BrokerRegistration", "BrokerHeartbeat",
                 "AllocateProducerIds", "ControllerRegistration", "AssignReplicasToDirs", "UpdateRaftVoter"]
ON_CONTROLLER = [
    *(Row(f"{api}-on-controller", {}, [on_cluster("CLUSTER_ACTION")]) for api in BETWEEN_NODES),
    Row("Fetch-on-controller", {}, [on_cluster("CLUSTER_ACTION")], versions=range(7, NEWEST)),
    Row("Envelope-on-controller", enveloping, [on_cluster("CLUSTER_ACTION")]),
    Row("DescribeCluster-on-controller", {"EndpointType": 2}, [on_cluster("ALTER")], versions=range(1, NEWEST)),
    Row("CreateTopics-on-controller", creating("table-direct"), [on_topic("CREATE", "Topics", "table-direct")]),
]

QUORUM_ROWS = [
    Row("AddRaftVoter", adding_voter, [on_cluster("ALTER")], may_fail=True),
    Row("RemoveRaftVoter", {"ClusterId": None, "VoterId": 999, "VoterDirectoryId": DIRECTORY_ID}, [on_cluster("ALTER")], may_fail=True),
    *(dataclasses.replace(row, listener="CONTROLLER") for row in ON_CONTROLLER),
]
