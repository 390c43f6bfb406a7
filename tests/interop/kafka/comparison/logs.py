"""Steps that read or trim a partition."""
from harness.messages import Message
from harness.record_batches import CONTROL, TRANSACTIONAL, Record, read_batches

from comparison.client import START_MS, Client, FetchSession, Place

Position = tuple[str, int]  # `zero`, or the log's `start`, last `stable` offset or `end`; and a distance from there
LATEST, EARLIEST, MAX_TIMESTAMP = -1, -2, -3  # timestamps of ListOffsets
ABORT_MARKER = bytes(4)  # its key
FETCH_BYTES = 1 << 20


def offset_at(client: Client, at: Place, where: Position) -> int:
    origin, distance = where
    if origin == "zero":
        return distance
    answer = client.ask("ListOffsets", 7, ReplicaId=-1, IsolationLevel=int(origin == "stable"),
                        Topics=[client.partition(at, Timestamp=EARLIEST if origin == "start" else LATEST)])
    return answer["Topics"][0]["Partitions"][0]["Offset"] + distance


def leader_epoch_of(client: Client, at: Place, which: str) -> int:
    if which in ("none", "first"):
        return -1 if which == "none" else 0
    topic = client.ask("Metadata", 9, Topics=[client.topic(at[0])], AllowAutoTopicCreation=False)["Topics"][0]
    current = next((one["LeaderEpoch"] for one in topic["Partitions"] if one["PartitionIndex"] == at[1]), 0)
    return current + 1 if which == "ahead" else current


def normalized_record(client: Client, record: Record) -> tuple[object, ...]:
    """The value of a marker has the coordinator's epoch."""
    return tuple(record._replace(timestamp=client.normalized(record.timestamp, "Timestamp"),
                                 producer_id=client.normalized(record.producer_id, "ProducerId"),
                                 value=None if record.attributes & CONTROL else record.value))


def consume(client: Client, partition: Message, offset: int) -> int:
    """Replaces the batches with the markers and the records that a consumer at this offset would see. Returns its next offset."""
    aborted = {(one["ProducerId"], one["FirstOffset"]) for one in partition.pop("AbortedTransactions") or []}
    visible = []
    for record in read_batches(partition["Records"] or b""):
        begun = {(producer_id, first) for producer_id, first in aborted if producer_id == record.producer_id and first <= record.offset}
        is_marker = record.attributes & CONTROL
        if is_marker and record.key == ABORT_MARKER:
            aborted -= begun
        is_aborted = begun and record.attributes & TRANSACTIONAL and not is_marker
        if record.offset >= offset and not is_aborted:
            visible.append(normalized_record(client, record))
        offset = max(offset, record.offset + 1)
    partition["Records"] = visible
    return offset


def fetch(client: Client, version: int, at: Place, isolation: int, where: Position = ("start", 0), limit: int = FETCH_BYTES,
          leader_epoch: str = "none", last_epoch: str = "none") -> Message:
    offset = offset_at(client, at, where)
    wanted = client.partition(at, FetchOffset=offset, PartitionMaxBytes=limit, CurrentLeaderEpoch=leader_epoch_of(client, at, leader_epoch),
                              LastFetchedEpoch=leader_epoch_of(client, at, last_epoch))
    answer = client.ask("Fetch", version, IsolationLevel=isolation, Topics=[wanted])
    for topic in answer["Responses"]:
        for partition in topic["Partitions"]:
            consume(client, partition, offset)
    return answer


def poll(client: Client, version: int, places: list[Place], isolation: int, skip: int = 0) -> Message:
    """Continues to read in a fetch session, whose requests and responses have only what has changed. It skips `skip` epochs."""
    session = client.session
    offsets = {at: client.positions.setdefault(at, 0) for at in places}
    changed = [client.partition(at, FetchOffset=offset, PartitionMaxBytes=FETCH_BYTES)
               for at, offset in offsets.items() if session.offsets.get(at) != offset]
    forgotten = [client.topic(topic, Partitions=[index]) for topic, index in session.offsets if (topic, index) not in offsets]
    answer = client.ask("Fetch", version, IsolationLevel=isolation, SessionId=session.id, SessionEpoch=session.epoch + skip,
                        Topics=changed, ForgottenTopicsData=forgotten)
    session_id = answer.pop("SessionId")
    client.session = FetchSession(session_id, session.epoch + skip + 1, offsets) if session_id else FetchSession()
    partitions = {}
    for topic in answer.pop("Responses"):
        name = client.normalized(topic.get("Topic") or client.id_names.get(topic["TopicId"], ""))
        for partition in topic["Partitions"]:
            at = name, partition["PartitionIndex"]
            partitions[str(at)] = partition
            client.positions[at] = consume(client, partition, offsets.get(at, 0))
            if partition["ErrorCode"] == "OFFSET_OUT_OF_RANGE":
                client.positions[at] = offset_at(client, at, ("start", 0))
    return answer | {"HasSession": bool(session_id), "Answered": sorted(partitions), "Partitions": partitions}


def list_offsets(client: Client, version: int, at: Place, isolation: int, stamp: int, leader_epoch: str = "none") -> Message:
    wanted = client.partition(at, Timestamp=stamp if stamp < 0 else START_MS + stamp,
                              CurrentLeaderEpoch=leader_epoch_of(client, at, leader_epoch))
    return client.ask("ListOffsets", version, ReplicaId=-1, IsolationLevel=isolation, Topics=[wanted], TimeoutMs=60_000)


def end_of_epoch(client: Client, version: int, at: Place, epoch: str, leader_epoch: str = "none") -> Message:
    wanted = client.partition(at, LeaderEpoch=leader_epoch_of(client, at, epoch),
                              CurrentLeaderEpoch=leader_epoch_of(client, at, leader_epoch))
    return client.ask("OffsetForLeaderEpoch", version, ReplicaId=-1, Topics=[wanted])


def delete_records(client: Client, version: int, at: Place, where: Position) -> Message:
    return client.ask("DeleteRecords", version, Topics=[client.partition(at, Offset=offset_at(client, at, where))], TimeoutMs=60_000)
