"""Commits and aborts transactions, commits offsets for two groups, and exits with a transaction open.

    transactional_client.py BOOTSTRAP
"""
import os
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

LOGIN = {"bootstrap.servers": sys.argv[1], "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-512",
         "sasl.username": "shop", "sasl.password": "shop-secret"}
TIMEOUT = 60


def new_producer(transactional_id: str) -> Producer:
    producer = Producer(LOGIN | {"transactional.id": transactional_id, "transaction.timeout.ms": 60000})
    producer.init_transactions(TIMEOUT)
    return producer


def begin_and_write(producer: Producer, text: str) -> None:
    producer.begin_transaction()
    for i in range(20):
        producer.produce("ledger", f"{text} {i}", partition=i % 2)
    assert producer.flush(TIMEOUT) == 0, "records are not acknowledged"


def commit_or_abort(producer: Producer, consumer: Consumer, number: int) -> None:
    aborts = number % 3 == 0
    begin_and_write(producer, "aborted" if aborts else f"committed {number}")
    producer.send_offsets_to_transaction([TopicPartition("ledger", 0, number)], consumer.consumer_group_metadata(), TIMEOUT)
    if aborts:
        producer.abort_transaction(TIMEOUT)
    else:
        producer.commit_transaction(TIMEOUT)


def read_and_commit(consumer: Consumer, count: int) -> None:
    consumer.subscribe(["ledger"])
    while count > 0:
        count -= consumer.poll(1) is not None
    consumer.commit(asynchronous=False)


def main() -> None:
    producer = new_producer("shop-1")
    exact = Consumer(LOGIN | {"group.id": "shop-exact"})
    for number in range(30):
        commit_or_abort(producer, exact, number)
    member = Consumer(LOGIN | {"group.id": "shop-new", "group.protocol": "consumer", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
    read_and_commit(member, 400)
    unfinished = new_producer("shop-2")
    begin_and_write(unfinished, "open")
    begin_and_write(producer, "behind the open one")
    producer.commit_transaction(TIMEOUT)
    os._exit(0)  # without closing the clients: the member stays in its group


if __name__ == "__main__":
    main()
