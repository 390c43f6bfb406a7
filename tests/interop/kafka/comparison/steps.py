"""A step is a function of `producers`, `logs`, `groups` or `topics`, with a version of its API and its arguments."""
from collections.abc import Callable
from typing import NamedTuple

from harness.messages import Message

from comparison import groups, logs, producers, topics

Action = Callable[..., Message]

APIS: dict[Action, str] = {
    producers.init: "InitProducerId",
    producers.produce: "Produce",
    producers.add_partitions: "AddPartitionsToTxn",
    producers.add_offsets: "AddOffsetsToTxn",
    producers.commit_in_transaction: "TxnOffsetCommit",
    producers.end: "EndTxn",
    producers.describe_producers: "DescribeProducers",
    logs.fetch: "Fetch",
    logs.poll: "Fetch",
    logs.list_offsets: "ListOffsets",
    logs.end_of_epoch: "OffsetForLeaderEpoch",
    logs.delete_records: "DeleteRecords",
    groups.heartbeat: "ConsumerGroupHeartbeat",
    groups.commit: "OffsetCommit",
    groups.committed: "OffsetFetch",
    groups.delete_offsets: "OffsetDelete",
    groups.delete_group: "DeleteGroups",
    topics.create: "CreateTopics",
    topics.grow: "CreatePartitions",
    topics.delete: "DeleteTopics",
    topics.alter: "IncrementalAlterConfigs",
}
READ_ONLY = {producers.describe_producers, logs.fetch, logs.list_offsets, logs.end_of_epoch, groups.committed}
# From these versions on, a request belongs to the second transaction protocol (KIP-890).
SECOND_PROTOCOL: dict[Action, int] = {producers.produce: 12, producers.commit_in_transaction: 5, producers.end: 5}


class Step(NamedTuple):
    action: Action
    version: int
    arguments: Message

    def __str__(self) -> str:
        arguments = ", ".join(f"{name}={value!r}" for name, value in self.arguments.items())
        return f"{self.action.__name__}(version={self.version}, {arguments})"

    def oddities(self) -> str:
        """What distinguishes this step from the usual one, as allowed-differences.txt writes it."""
        given = dict(self.arguments)
        if "setting" in given:
            given["setting"] = given["setting"][0]
        if self.action in SECOND_PROTOCOL:
            protocol = "second" if self.version >= SECOND_PROTOCOL[self.action] else "first"
            given["by"] = protocol if given["who"] in producers.TRANSACTIONAL_PRODUCERS else given["who"]
        names = "by", "identity", "sequence", "odd", "epoch", "leader_epoch", "instance", "setting"
        return ",".join(f"{name}={given[name]}".replace(" ", "-") for name in names if given.get(name))
