"""Steps of producers. `who` is one of TRANSACTIONAL_PRODUCERS, `idempotent` or `plain`."""
from harness.messages import Message
from harness.record_batches import GZIP, TRANSACTIONAL, Record, write_batch
from harness.wire import errors

from comparison.client import START_MS, Client, Identity, Place, Producer, by_topic
from comparison.groups import member_fields

TRANSACTIONAL_PRODUCERS = "x", "xx"
# A transaction with this timeout is left to time out before the next step. It must outlast the request that begins the transaction,
# even on a busy machine.
SHORT_TIMEOUT_MS = 1500
UNASSIGNED = 1 << 40, 0


def identity_of(producer: Producer, which: str) -> Identity:
    given = producer.identities or [UNASSIGNED]
    number, epoch = given[-1]
    return {"own": (number, epoch), "former": given[-2:][0], "ahead": (number, epoch + 1), "older": (number, max(epoch - 2, 0)),
            "none": (-1, -1), "stranger": (number + (1 << 41), epoch)}[which]


def producer_fields(client: Client, who: str, identity: str) -> Message:
    number, epoch = identity_of(client.producers.setdefault(who, Producer()), identity)
    transactional_id = client.prefix + who if who in TRANSACTIONAL_PRODUCERS else None
    return {"TransactionalId": transactional_id, "ProducerId": number, "ProducerEpoch": epoch}


def remember_identity(client: Client, who: str, answer: Message) -> None:
    if not errors(answer) and answer.get("ProducerId", -1) >= 0:
        identities = client.producers[who].identities
        identities.append((answer["ProducerId"], answer["ProducerEpoch"]))
        client.id_names.setdefault(answer["ProducerId"], f"{who}.{len(identities)}")


def settled_transaction(client: Client, who: str) -> Message:
    """What the coordinator has after the markers are written, and after a short timeout."""
    def describe() -> Message:
        return client.ask("DescribeTransactions", 0, TransactionalIds=[client.prefix + who])["TransactionStates"][0]

    def is_settled(transaction: Message) -> bool:
        state = transaction["TransactionState"]
        return not state.startswith("Prepare") and (state, transaction["TransactionTimeoutMs"]) != ("Ongoing", SHORT_TIMEOUT_MS)

    transaction = client.final_answer(describe, is_settled)
    return {"State": transaction["TransactionState"], "ProducerEpoch": transaction["ProducerEpoch"],
            "Partitions": [f"{topic['Topic']}-{index}" for topic in transaction["Topics"] for index in topic["Partitions"]]}


def init(client: Client, version: int, who: str, identity: str = "none", timeout: int = 600_000) -> Message:
    answer = client.ask("InitProducerId", version, **producer_fields(client, who, identity), TransactionTimeoutMs=timeout)
    remember_identity(client, who, answer)
    return answer


def sequence_range(accepted: list[tuple[int, int]], sequence: str, count: int, odd: str) -> tuple[int, int]:
    """The first sequence number and the size of the next batch. `repeatN` repeats the Nth batch from the end."""
    if sequence.startswith("repeat") and accepted:
        first, count = accepted[-int(sequence.removeprefix("repeat")):][0]
        return first, count + 1 if odd == "longer" else count
    following = sum(accepted[-1]) if accepted else 0
    first = {"zero": 0, "gap": following + 1, "overlap": following - 1, "highest": -1}.get(sequence, following)
    return first % 2**31, count


def batch(client: Client, identity: Identity, first: int, count: int, stamp: int, odd: str, transactional: bool) -> bytes:
    number, epoch = identity
    attributes = (GZIP if odd == "gzip" else 0) | (TRANSACTIONAL if transactional else 0)
    key = None if odd == "no key" else b"key"
    value = None if odd == "no value" else b"%d" % client.step_number + b" " * (300 if odd == "large" else 0)
    timestamps = [-1 if odd == "no time" else START_MS + (stamp + 7 * offset) % 20 for offset in range(count)]
    return write_batch([Record(offset, timestamp, key, value, number, epoch, -1 if number < 0 else first, attributes)
                        for offset, timestamp in enumerate(timestamps)])


def produce(client: Client, version: int, who: str, at: Place, count: int, stamp: int, sequence: str = "next", identity: str = "own",
            acks: int = -1, odd: str = "") -> Message:
    """With odd="outside", a transactional producer writes outside its transaction."""
    producer = client.producers.setdefault(who, Producer())
    sender = identity_of(producer, "none" if who == "plain" else identity)
    accepted = producer.batches.setdefault((sender, at), [])
    first, count = sequence_range(accepted, sequence, count, odd)
    transactional = who in TRANSACTIONAL_PRODUCERS and odd != "outside"
    data = {"Index": at[1], "Records": batch(client, sender, first, count, stamp, odd, transactional)}
    answer = client.ask("Produce", version, TransactionalId=client.prefix + who if transactional else None, Acks=acks, TimeoutMs=60_000,
                        TopicData=[client.topic(at[0], PartitionData=[data])])
    answer["AfterUnstored"] = who in TRANSACTIONAL_PRODUCERS and at in producer.unstored
    if errors(answer) or (first, count) in accepted:
        producer.unstored.add(at)
    else:
        accepted.append((first, count))
        if transactional:
            producer.unstored.discard(at)
    return answer


def add_partitions(client: Client, version: int, who: str, places: list[Place], identity: str = "own") -> Message:
    topics = [client.topic(topic, Partitions=indexes) for topic, indexes in by_topic(places).items()]
    transaction = producer_fields(client, who, identity) | {"Topics": topics}
    old_fields = {"V3AndBelow" + name: value for name, value in transaction.items()}
    return client.ask("AddPartitionsToTxn", version, Transactions=[transaction], **old_fields)


def add_offsets(client: Client, version: int, who: str, group: str, identity: str = "own") -> Message:
    return client.ask("AddOffsetsToTxn", version, **producer_fields(client, who, identity), GroupId=client.prefix + group)


def commit_in_transaction(client: Client, version: int, who: str, group: str, places: list[Place], identity: str = "own",
                          member: str = "", epoch: str = "own") -> Message:
    return client.ask("TxnOffsetCommit", version, **producer_fields(client, who, identity), **member_fields(client, member, epoch),
                      GroupId=client.prefix + group, Topics=client.partitions(places, CommittedOffset=client.step_number))


def end(client: Client, version: int, who: str, commit: bool, identity: str = "own") -> Message:
    answer = client.ask("EndTxn", version, **producer_fields(client, who, identity), Committed=commit)
    remember_identity(client, who, answer)
    return answer


def describe_producers(client: Client, version: int, at: Place) -> Message:
    return client.ask("DescribeProducers", version, Topics=[client.partition(at)])
