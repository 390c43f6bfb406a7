"""The fields of requests that many cases send. They use partition 0."""
import hashlib
import os
import time
from typing import NamedTuple

from harness.messages import Message
from harness.record_batches import TRANSACTIONAL, Record, write_batch

TIMEOUT_MS = 30_000
TOPIC_CONFIGS, BROKER_CONFIGS, LOGGER_CONFIGS = 2, 4, 8  # types of resources
SCRAM_MECHANISMS = {256: 1, 512: 2}
SCRAM_ITERATIONS = 4096


class Topic(NamedTuple):
    name: str
    id: bytes


def producing(*topics: Topic, value: bytes = b"a record", acks: int = -1, transactional_id: str | None = None) -> Message:
    record = Record(0, int(time.time() * 1000), None, value)
    if transactional_id:
        record = record._replace(producer_id=1, epoch=0, sequence=0, attributes=TRANSACTIONAL)
    partitions = [{"Index": 0, "Records": write_batch([record])}]
    return {"TransactionalId": transactional_id, "Acks": acks, "TimeoutMs": TIMEOUT_MS,
            "TopicData": [{"Name": topic.name, "TopicId": topic.id, "PartitionData": partitions} for topic in topics]}


def fetching(*topics: Topic) -> Message:
    partitions = [{"Partition": 0, "FetchOffset": 0, "PartitionMaxBytes": 1 << 20}]
    return {"MinBytes": 1, "Topics": [{"Topic": topic.name, "TopicId": topic.id, "Partitions": partitions} for topic in topics]}


def committing(group: str, *topics: Topic, offset: int = 1) -> Message:
    partitions = [{"PartitionIndex": 0, "CommittedOffset": offset}]
    return {"GroupId": group, "Topics": [{"Name": topic.name, "TopicId": topic.id, "Partitions": partitions} for topic in topics]}


def creating(name: str, partitions: int = 1) -> Message:
    return {"Topics": [{"Name": name, "NumPartitions": partitions, "ReplicationFactor": 1}], "timeoutMs": TIMEOUT_MS}


def describing(kind: int, name: str, keys: list[str] | None = None) -> Message:
    return {"Resources": [{"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": keys}]}


def altering(kind: int, name: str, key: str, value: str) -> Message:
    return {"Resources": [{"ResourceType": kind, "ResourceName": name, "Configs": [{"Name": key, "Value": value}]}]}


def upserting(user: str, password: str, bits: int = 256) -> Message:
    """For AlterUserScramCredentials."""
    salt = os.urandom(16)
    salted = hashlib.pbkdf2_hmac(f"sha{bits}", password.encode(), salt, SCRAM_ITERATIONS)
    return {"Upsertions": [{"Name": user, "Mechanism": SCRAM_MECHANISMS[bits], "Iterations": SCRAM_ITERATIONS, "Salt": salt,
                            "SaltedPassword": salted}]}


def limiting(entity: dict[str, str], key: str, value: float | None) -> Message:
    """For AlterClientQuotas. `entity` has a `user`, a `client-id` or both. None removes the quota."""
    return {"Entries": [{"Entity": [{"EntityType": kind, "EntityName": name} for kind, name in entity.items()],
                         "Ops": [{"Key": key, "Value": value or 0, "Remove": value is None}]}]}
