"""Mesos-DNS: it lists every running task, healthy or not, under a name that changes at each restart, and it lags behind."""
import collections
import hashlib
import socket
import struct
import time

from mesos import Task
from scheduler import Marathon

A, SRV = 1, 33
REFRESH_SECONDS = 5  # the real one takes 30 or 60
Records = dict[tuple[bytes, int], list[bytes]]


def _encoded(name: str) -> bytes:
    return b"".join(bytes([len(part)]) + part.encode() for part in f"{name}.marathon.mesos.".split("."))


def _records(tasks: list[Task]) -> Records:
    records = collections.defaultdict(list)
    for task in (task for task in tasks if task.state == "TASK_RUNNING"):
        app, agent = "-".join(reversed(task.app["id"][1:].split("/"))), task.place.agent
        target = _encoded(f"{app}-{hashlib.sha1(task.id.encode()).hexdigest()[:5]}-s{agent.number}")
        for name in (_encoded(app), target):
            records[name, A].append(socket.inet_aton(agent.host))
        for label, port in task.named_ports.items():
            records[_encoded(f"_{label}._{app}._tcp"), SRV].append(struct.pack(">HHH", 0, 0, port) + target)
    return records


def _answer(question: bytes, records: Records) -> bytes:
    end = question.index(b"\0", 12) + 1
    name, kind = question[12:end].lower(), int.from_bytes(question[end:end + 2])
    found, no_such_name = records.get((name, kind), []), 0 if (name, A) in records or (name, SRV) in records else 3
    header = question[:2] + struct.pack(">HHHHH", 0x8580 | no_such_name, 1, len(found), 0, 0)
    return header + question[12:end + 4] + b"".join(struct.pack(">HHHIH", 0xC00C, kind, 1, 60, len(data)) + data for data in found)


def serve(marathon: Marathon, host: str) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((host, 53))
        records, outdated = {}, 0.0
        while True:
            question, asker = server.recvfrom(4096)
            if time.monotonic() > outdated:
                records, outdated = _records(marathon.tasks()), time.monotonic() + REFRESH_SECONDS
            server.sendto(_answer(question, records), asker)
