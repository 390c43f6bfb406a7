"""Steps that create, change and delete topics. Each returns when its change has taken effect."""
import time

from harness.messages import Message
from harness.waiting import until
from harness.wire import errors

from comparison.client import POLL_SECONDS, Client

Setting = tuple[str, str | None]
BARRIER = "barrier"  # a topic that belongs to no seed
TOPIC_RESOURCE = 2
SET_ON_TOPIC = 1  # a ConfigSource
# A topic with a tiny max.message.bytes refuses markers, so a transaction may never end. Its seed waits only this long for the end.
PATIENCE_IF_MARKERS_ARE_REFUSED = 10


def create_barrier(client: Client) -> None:
    answer = client.ask("CreateTopics", 7, Topics=[{"Name": BARRIER, "NumPartitions": 1, "ReplicationFactor": 1}])
    assert not errors(answer), answer
    wait_for_metadata(client)


def change_barrier(client: Client) -> None:
    value = str(time.time_ns())
    resource = {"ResourceType": TOPIC_RESOURCE, "ResourceName": BARRIER, "ConfigurationKeys": ["retention.bytes"],
                "Configs": [{"Name": "retention.bytes", "Value": value}]}
    client.ask("IncrementalAlterConfigs", 1, Resources=[resource])
    until("a changed config is described", lambda: value in str(client.ask("DescribeConfigs", 1, Resources=[resource])), pause=POLL_SECONDS)


def wait_for_metadata(client: Client) -> None:
    """Brokers apply metadata in order, but may describe a change before they have applied it. So this waits for two later changes."""
    change_barrier(client)
    change_barrier(client)


def change(client: Client, api: str, version: int, setting: Setting | None = None, **request: object) -> Message:
    answer = client.ask(api, version, **request)
    if not errors(answer):
        wait_for_metadata(client)
        if setting == ("max.message.bytes", "0"):
            client.patience = PATIENCE_IF_MARKERS_ARE_REFUSED
    return answer


def create(client: Client, version: int, topic: str, partitions: int = 2, replicas: int = 1, setting: Setting | None = None,
           layout: list[tuple[int, list[int]]] | None = None, dry: bool = False) -> Message:
    wanted = client.topic(topic, NumPartitions=partitions, ReplicationFactor=replicas,
                          Configs=[{"Name": setting[0], "Value": setting[1]}] if setting else [],
                          Assignments=[{"PartitionIndex": index, "BrokerIds": brokers} for index, brokers in layout or []])
    answer = change(client, "CreateTopics", version, setting, Topics=[wanted], validateOnly=dry)
    if not errors(answer) and not dry:
        topic_id = client.ask("Metadata", 12, Topics=[{"Name": client.prefix + topic}])["Topics"][0]["TopicId"]
        client.topic_ids[topic] = topic_id
        client.id_names[topic_id] = topic
    for created in answer["Topics"]:
        created["Configs"] = [(one["Name"], one["Value"]) for one in created.get("Configs") or [] if one["ConfigSource"] == SET_ON_TOPIC]
    return answer


def grow(client: Client, version: int, topic: str, count: int, layout: list[list[int]] | None = None, dry: bool = False) -> Message:
    assignments = None if layout is None else [{"BrokerIds": brokers} for brokers in layout]
    return change(client, "CreatePartitions", version, Topics=[client.topic(topic, Count=count, Assignments=assignments)],
                  TimeoutMs=60_000, ValidateOnly=dry)


def delete(client: Client, version: int, topic: str, by_id: bool) -> Message:
    key = "TopicId" if by_id else "Name"
    return change(client, "DeleteTopics", version, Topics=[{key: client.topic(topic)[key]}], TopicNames=[client.prefix + topic],
                  TimeoutMs=60_000)


def alter(client: Client, version: int, topic: str, setting: Setting, operation: int = 0, dry: bool = False) -> Message:
    name, value = setting
    resource = {"ResourceType": TOPIC_RESOURCE, "ResourceName": client.prefix + topic, "ConfigurationKeys": [name],
                "Configs": [{"Name": name, "Value": value, "ConfigOperation": operation}]}
    answer = change(client, "IncrementalAlterConfigs", version, setting, Resources=[resource], ValidateOnly=dry)
    configs = client.ask("DescribeConfigs", 4, Resources=[resource])["Results"][0]["Configs"]
    return answer | {"Afterwards": [one["Value"] for one in configs if one["ConfigSource"] == SET_ON_TOPIC]}


def delete_all(client: Client) -> None:
    client.ask("DeleteTopics", 5, TopicNames=[client.prefix + topic for topic in client.topic_ids], TimeoutMs=60_000)
