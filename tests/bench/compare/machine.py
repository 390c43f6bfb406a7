"""What the kernel says about a process and the machine."""
import contextlib
import ctypes
import mmap
import os
import pathlib
import select
import struct
import time


def cpu_seconds(pid):
    """All CPU time of a process, ended threads included, to the nanosecond (its CPU clock, see clock_getcpuclockid)."""
    return time.clock_gettime((~pid << 3) | 2)


def await_end(pid):
    process = ctypes.CDLL(None).pidfd_open(pid, 0)  # portable builds of Python lack os.pidfd_open
    if process >= 0:  # otherwise it is gone already
        select.select([process], [], [])
        os.close(process)


def context_switches(pid):
    """Of all threads that are there now, wanted and unwanted."""
    total = 0
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            total += sum(int(line.split()[1]) for line in (task / "status").read_text().splitlines() if "_ctxt_switches" in line)
    return total


def compiler_seconds(pid: int) -> float:
    """The CPU time in which a JVM has compiled."""
    total = 0
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if "CompilerThre" in (task / "comm").read_text():
                total += int((task / "schedstat").read_text().split()[0])
    return total / 1e9


def threads(pid):
    return len(list(pathlib.Path(f"/proc/{pid}/task").iterdir()))


def memory_kb(pid):
    values = {}
    for line in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()[1:]:
        key, value = line.split(":")
        values[key] = int(value.split()[0])
    return {"rss_kb": values["Rss"], "pss_kb": values["Pss"]}


def _ticks():
    fields = pathlib.Path("/proc/stat").read_text().split("\n", 1)[0].split()[1:9]
    return sum(map(int, fields)), int(fields[7])


class StealMeter:
    """The share of the machine's time that its host took away, between begin and share()."""

    def __init__(self):
        self.begin = _ticks()

    def share(self):
        total, stolen = (b - a for a, b in zip(self.begin, _ticks()))
        return stolen / total if total else 0.0


def touch_memory(most: int | None = None) -> None:
    """Memory a virtual machine has never used is its host's until then, and whoever touches it first pays: with two thirds of the
    CPU time of a broker that fills the page cache, whichever broker that is."""
    available = next(int(line.split()[1]) for line in pathlib.Path("/proc/meminfo").read_text().splitlines()
                     if line.startswith("MemAvailable"))
    size = available * 1024 * 3 // 4
    mmap.mmap(-1, min(size, most or size), flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | mmap.MAP_POPULATE).close()


def forget_pages(directory, topic):
    """Has the kernel drop what it keeps in memory of a topic's logs below `directory`. What is not on the disk yet stays."""
    folder = pathlib.Path(directory)
    for path in filter(pathlib.Path.is_file, [*folder.rglob(f"{topic}-*/*.log"), *folder.glob(f"*/{topic}-*")]):  # the floor has no folders
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def yield_cpu() -> None:
    """Others need not wait for this thread and the processes that it starts, as if those ran on another machine."""
    # SCHED_IDLE is not enough: such a thread finishes its time slice, which adds milliseconds to the p99 of others. Since Linux 6.12, one
    # with a long slice gives way at once.
    sched_setattr = {"x86_64": 314, "aarch64": 274}[os.uname().machine]
    attributes = struct.pack("IIQiIQQQ", 48, os.SCHED_OTHER, 0, 19, 0, 100_000_000, 0, 0)
    if ctypes.CDLL(None, use_errno=True).syscall(sched_setattr, 0, attributes, 0):
        raise OSError(ctypes.get_errno(), "sched_setattr")


def flush_disks():
    os.sync()  # so that one broker's dirty pages are not written out during the other's measurement
