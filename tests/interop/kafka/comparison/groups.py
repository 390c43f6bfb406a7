"""Steps of consumer groups and their offsets. An empty `member` is a client outside the group."""
from harness.messages import Message
from harness.wire import errors

from comparison.client import Client, Member, Place


def member_fields(client: Client, member: str, epoch: str) -> Message:
    """With the field names of all APIs."""
    given = client.members.setdefault(member, Member()).epochs
    epochs = {"own": given[-1], "former": given[-2:][0], "ahead": given[-1] + 1, "join": 0, "leave": -1, "pause": -2}
    number = epochs[epoch] if member else -1
    return {"MemberId": member, "MemberEpoch": number, "GenerationId": number, "GenerationIdOrMemberEpoch": number}


def heartbeat(client: Client, version: int, group: str, member: str, epoch: str = "own", topics: str | None = None,
              instance: str | None = None, reports: bool = True) -> Message:
    """Each letter of `topics` is a topic. `reports` says whether the member names the partitions that it owns."""
    request = member_fields(client, member, epoch)
    state = client.members[member]
    joins = request["MemberEpoch"] == 0
    if joins:
        request |= {"RebalanceTimeoutMs": 600_000, "ServerAssignor": "range"}
        topics = topics or "t"
        state.assignment = []
    answer = client.ask("ConsumerGroupHeartbeat", version, **request, GroupId=client.prefix + group, InstanceId=instance,
                        SubscribedTopicNames=None if topics is None else [client.prefix + topic for topic in topics],
                        TopicPartitions=state.assignment if reports or joins else None)
    if errors(answer):
        return answer
    if answer["MemberEpoch"] != state.epochs[-1]:
        state.epochs.append(max(answer["MemberEpoch"], 0))
    if answer["Assignment"]:
        state.assignment = answer["Assignment"]["TopicPartitions"]
    owned = [(client.normalized(topic["TopicId"], "TopicId"), index) for topic in state.assignment for index in topic["Partitions"]]
    return answer | {"Assignment": sorted(owned)}


def commit(client: Client, version: int, group: str, places: list[Place], member: str = "", epoch: str = "own",
           offset: int | None = None, metadata_size: int | None = 0, leader_epoch: int = -1) -> Message:
    topics = client.partitions(places, CommittedOffset=client.step_number if offset is None else offset, CommittedLeaderEpoch=leader_epoch,
                               CommittedMetadata=None if metadata_size is None else "m" * metadata_size)
    return client.ask("OffsetCommit", version, GroupId=client.prefix + group, **member_fields(client, member, epoch), Topics=topics)


def committed(client: Client, version: int, group: str, stable: bool, at: Place | None = None, member: str = "",
              epoch: str = "own") -> Message:
    """Without `at`, it asks for all partitions."""
    request = {"GroupId": client.prefix + group, "Topics": [client.partition(at)] if at else None}
    groups = [request | (member_fields(client, member, epoch) if member else {})]
    return client.ask("OffsetFetch", version, **request, Groups=groups, RequireStable=stable)


def delete_offsets(client: Client, version: int, group: str, places: list[Place]) -> Message:
    return client.ask("OffsetDelete", version, GroupId=client.prefix + group, Topics=client.partitions(places))


def delete_group(client: Client, version: int, group: str) -> Message:
    return client.ask("DeleteGroups", version, GroupsNames=[client.prefix + group])
