#!/usr/bin/env python3
"""The active controller is killed while all disks sync slowly: another one takes over, and the log names the disk."""
import subprocess
import sys
import time

from nodes import Cluster, eventually, run

# Each sync waits for as many milliseconds as the file in SYNC_DELAY has bytes.
LIBRARY = """
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
static int after_delay(long call, int file) {
  struct stat delay;
  if (stat(getenv("SYNC_DELAY"), &delay) == 0) usleep(1000 * delay.st_size);
  return syscall(call, file);
}
int fsync(int file) { return after_delay(SYS_fsync, file); }
int fdatasync(int file) { return after_delay(SYS_fdatasync, file); }
"""


def fail_over(cluster: Cluster, sync_ms: int) -> None:
    library, delay = cluster.directory / "slow.so", cluster.directory / "delay"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, "-x", "c", "-"], input=LIBRARY, text=True, check=True)
    for n in (1, 2, 3):
        cluster[n].environment = {"LD_PRELOAD": str(library), "SYNC_DELAY": str(delay)}
    cluster.form()
    cluster.tool("topic", "create", "orders", "-p", 3)
    first = cluster.controller()
    partition = [one["leader"] for one in cluster.partitions("orders")].index(first)
    cluster.produce("orders", [0], partition)
    delay.write_bytes(bytes(sync_ms))
    cluster.kill(first)
    began = time.monotonic()
    eventually("writes go on", lambda: cluster.produce("orders", [1], partition) is None)
    print(f"syncs of {sync_ms} ms: writes go on after {time.monotonic() - began:.1f} s")
    assert all("is slow: a sync took" in cluster[n].log() for n in cluster.running())


def half_a_second(cluster: Cluster) -> None:
    fail_over(cluster, 500)


def one_second(cluster: Cluster) -> None:
    fail_over(cluster, 1000)


def two_seconds(cluster: Cluster) -> None:
    fail_over(cluster, 2000)


sys.exit(run(half_a_second, one_second, two_seconds))
