#!/usr/bin/python3
"""Writes an invoice for each record of the topic "orders", exactly once. Exits when it has read all orders.

    billing.py [--crash]     --crash: exit in the middle of a transaction

Needs confluent-kafka: apt install python3-confluent-kafka
"""
import json
import os
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

BROKERS = os.environ.get("TRIBUTARY_BROKERS", "localhost:9092")


def invoice_for(order: Message) -> str:
    fields = json.loads(order.value())
    return json.dumps({"total": fields["quantity"] * fields["price"]})


def bill(orders: list[Message], consumer: Consumer, producer: Producer) -> None:
    """Commits the invoices and the consumer's offsets together."""
    producer.begin_transaction()
    for order in orders:
        producer.produce("invoices", key=order.key(), value=invoice_for(order))
    if "--crash" in sys.argv:
        producer.flush()
        sys.exit("crashed before the commit")
    producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    producer.commit_transaction()
    print(f"committed {len(orders)} invoices")


def main() -> None:
    """Any error stops the program. The next run aborts the open transaction, and resumes at the committed offsets."""
    producer = Producer({"bootstrap.servers": BROKERS, "transactional.id": "billing-1"})
    producer.init_transactions()
    consumer = Consumer({"bootstrap.servers": BROKERS, "group.id": "billing", "isolation.level": "read_committed",
                         "enable.auto.commit": False, "auto.offset.reset": "earliest", "enable.partition.eof": True})
    consumer.subscribe(["orders"])
    finished: set[int] = set()  # the partitions that have been read to their end
    try:
        while not finished or len(finished) < len(consumer.assignment()):
            orders = []
            for message in consumer.consume(num_messages=100, timeout=1):
                if not message.error():
                    orders.append(message)
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    finished.add(message.partition())
                else:
                    raise KafkaException(message.error())
            if orders:
                bill(orders, consumer, producer)
    finally:
        consumer.close()


if __name__ == "__main__":
    main()
