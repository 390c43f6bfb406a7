"""For the benchmarks that compare one broker with MinIO against targets."""
import contextlib
import json
import os
import pathlib
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness import lake
from harness.nodes import BIN, PORT, Cluster

STORE, TOKEN, PATIENCE, MIB = f"127.0.0.1:{PORT + 39}", "analyst:secret", 900, 2**20 / 1e6
missed: list[str] = []


def show(what: str, figure: float, target: float | None = None) -> None:
    verdict = "" if target is None else f"   ≤ {target:g}{'' if figure <= target else '   MISSED'}"
    print(f"{what:72} {figure:9.2f}{verdict}", flush=True)
    if "MISSED" in verdict:
        missed.append(what)


@contextlib.contextmanager
def broker(cluster: Cluster, store_gives_way: bool = False) -> Iterator[int]:
    """Yields its process ID. A real store has its own machines, so it should not add to latencies."""
    cluster.list_controllers(1)
    cluster.settings |= lake.broker_settings(STORE) | {
        "default.replication.factor": 1, "min.insync.replicas": 1, "network.threads": None, "offsets.topic.replication.factor": 1,
        "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1, "admin.users.view": TOKEN,
        "admin.records.role": "view", "schema.registry.listen": f"127.0.0.1:{PORT + 31}", "log.segment.delete.delay.ms": 0}
    with lake.minio(cluster.directory / "store", STORE) as store:
        for thread in pathlib.Path(f"/proc/{store.pid}/task").iterdir() if store_gives_way else ():
            os.sched_setscheduler(int(thread.name), os.SCHED_IDLE, os.sched_param(0))
        cluster.form(1)
        assert cluster[1].process
        yield cluster[1].process.pid


def wait(what: str, is_done: Callable[[], object], pause: float = 1) -> None:
    """Seldom, because each question costs the broker CPU time."""
    end = time.monotonic() + PATIENCE
    while not is_done():
        assert time.monotonic() < end, f"it takes too long until {what}"
        time.sleep(pause)


def load(cluster: Cluster, topic: str, rate: int, seconds: int) -> list[Any]:
    return [BIN / "tributary_loadgen", "produce", "--broker", cluster[1].address, "--topic", topic, "--acks", "-1", "--depth", "5",
            "--rate", str(rate), "--seconds", str(seconds)]


def produce_p99_ms(cluster: Cluster) -> float:
    """Of 500 requests to the topic probe, in one second."""
    sent = json.loads(subprocess.check_output(load(cluster, "probe", 500, 1), text=True).splitlines()[-1])["sent"]
    assert sent["errors"] == 0, sent
    return float(sent["latency_us"]["p99"]) / 1000
