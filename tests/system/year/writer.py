"""Sends numbers to the partitions of a topic in turn, with librdkafka, until it is killed. It never waits for an answer.

    writer.py PROPERTIES TOPIC PARTITIONS INTERVAL_MS

Prints a line for each answer: the number, the monotonic nanoseconds of send and answer, and `ok` or the error.
"""
import functools
import itertools
import pathlib
import sys
import time
from typing import Any

import confluent_kafka


def answered(number: int, sent: int, error: Any, _: Any) -> None:
    print(number, sent, time.monotonic_ns(), error.name() if error else "ok")


def write(file: str, topic: str, partitions: int, interval: float) -> None:
    producer = confluent_kafka.Producer(dict(line.split("=", 1) for line in pathlib.Path(file).read_text().splitlines()))
    for first in itertools.count(0, partitions):
        for number in range(first, first + partitions):
            producer.produce(topic, str(number), partition=number - first,
                             on_delivery=functools.partial(answered, number, time.monotonic_ns()))
        end = time.monotonic() + interval
        while (left := end - time.monotonic()) > 0.001:
            producer.poll(left)
        sys.stdout.flush()


write(sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]) / 1000)
