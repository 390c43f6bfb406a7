"""Takes 30 jobs as a member of a share group, rejects three of them, and exits without leaving the group.

    share_client.py BOOTSTRAP
"""
import os
import sys

from confluent_kafka import AcknowledgeType, ShareConsumer


def main() -> None:
    consumer = ShareConsumer({"bootstrap.servers": sys.argv[1], "group.id": "workers", "share.acknowledgement.mode": "explicit"})
    consumer.subscribe(["jobs"])
    count = 0
    while count < 30:
        for record in consumer.poll(1):
            consumer.acknowledge(record, AcknowledgeType.REJECT if record.offset() % 10 == 3 else AcknowledgeType.ACCEPT)
            count += 1
    consumer.commit_sync()
    os._exit(0)


if __name__ == "__main__":
    main()
