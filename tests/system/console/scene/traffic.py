"""The records of the scene: the flights that left New York in 2013, as examples/flights prints them."""
import itertools
import json
import math
import random
import subprocess
import threading
import time
from typing import IO

from harness import ROOT
from stage import Broker, Stage, eventually

HOUR_MS = 3_600_000
FLIGHTS = 60_000


def read_flights() -> list[str]:
    """Lines of key, tab and JSON. Numbers become numbers, so that filters can compare them."""
    printed = subprocess.run([ROOT / "examples/flights"], stdout=subprocess.PIPE, text=True, check=True).stdout
    first = ("carrier", "flight", "origin", "dest", "dep_delay", "arr_delay", "tailnum", "distance")
    flights = []
    for line in printed.splitlines()[:FLIGHTS]:
        key, text = line.split("\t")
        row = {name: int(value) if value.lstrip("-").isdigit() else None if value == "NA" else value
               for name, value in json.loads(text).items()}
        flights.append(f"{key}\t{json.dumps(dict.fromkeys(first) | row, separators=(',', ':'))}\n")
    return flights


def write_past(broker: Broker, topic: str, flights: list[str]) -> None:
    """Folds the flights into the last two days. Each keeps its time of day, so the nights stay quiet."""
    now = int(time.time() * 1000)
    dated = []
    for line in flights:
        row = json.loads(line.split("\t")[1])
        of_day = (row["hour"] + 5) * HOUR_MS + row["minute"] * 60_000 + random.randrange(60_000)
        dated.append((now - (now - of_day) % (24 * HOUR_MS) - row["day"] % 2 * 24 * HOUR_MS, line))
    for _, part in itertools.groupby(sorted(dated), lambda one: one[0] // (HOUR_MS // 2)):
        broker.tool("produce", topic, "-f", "%d\t%k\t%v\n", records="".join(f"{when}\t{line}" for when, line in part))
        # The timeline is only as fine as the objects of the archive.
        eventually("the archive has the records", lambda: not any(one["lag"] for one in broker.get("archive")["topics"]))


def pour(pipe: IO[bytes], flights: list[str], rate: float) -> None:
    """Writes about `rate` records a second, in waves, until the producer ends."""
    lines = itertools.islice(itertools.cycle(flights), random.randrange(len(flights)), None)
    due, pause, phase = 0.0, 0.25, random.uniform(0, 2)
    while True:
        now = time.time()
        due += rate * pause * (1 + 0.3 * math.sin(now / 23 + phase) + 0.15 * math.sin(now / 7 + rate))
        try:
            pipe.write("".join(itertools.islice(lines, int(due))).encode())
        except BrokenPipeError:
            return
        due %= 1
        time.sleep(pause - time.time() % pause)


def keep_producing(stage: Stage, broker: Broker, topic: str, flights: list[str], rate: float) -> None:
    producer = stage.start("producers", *broker.command("produce", topic, "-f", "%k\t%v\n"))
    threading.Thread(target=pour, args=(producer.stdin, flights, rate), daemon=True).start()
