"""Divides the CPU time of brokers into stages, by the call stacks that perf samples."""
import collections
import contextlib
import pathlib
import re
import signal
import subprocess
from collections.abc import Iterator

Roles = dict[str, list[int]]  # the processes of each kind of cluster
# A sample belongs to the first stage that its thread's name or one of its frames matches. Stacks often end in libraries, which have no
# frame pointers, so those are stages of their own.
STAGES = {name: re.compile(pattern, re.DOTALL) for name, pattern in {
    "hourly files": "Hourly|HourMark|libsnappy",
    "archive": "Archiver|archive::upload|libcurl",
    "sleeping and waking": "epoll_wait|futex|try_to_wake_up",
    "sockets": "sys_(send|recv)|__send |__libc_recv ",
    "TLS": "^network.*(libssl|libcrypto|transport::)",
    "handshakes, and hashes of uploads": "libcrypto",
    "controllers and periodic work": "^(?!network)",
    "filter": "take_filtered|FetchFilter|filter_batches",
    "link": "SourceFetch|Gathering|link::",
    "replication": "PeerFetch|ReplicaFetcher|FollowerState",
    "serving fetches": "Fetch|fetch",
    "produce": "Produce|produce|write_staged|pwritev",
    "allocations": r"\b(malloc|cfree|_int_(malloc|free)|operator (new|delete))",
    "other": "",
}.items()}


@contextlib.contextmanager
def recording(file: pathlib.Path, roles: Roles) -> Iterator[None]:
    pids = ",".join(str(pid) for pids in roles.values() for pid in pids)
    with subprocess.Popen(["perf", "record", "--quiet", "-g", "-F", "499", "-o", file, "-p", pids]) as perf:
        try:
            yield
        finally:
            perf.send_signal(signal.SIGINT)


def report(file: pathlib.Path, roles: Roles, cores: float) -> None:
    """`cores` is what all samples stand for."""
    role_of = {pid: role for role, pids in roles.items() for pid in pids}
    text = subprocess.check_output(["perf", "script", "--no-inline", "-i", file, "-F", "comm,pid,ip,sym,dso"], text=True, errors="replace")
    samples: collections.Counter[tuple[str, str]] = collections.Counter()
    for sample in filter(None, map(str.strip, text.split("\n\n"))):
        stage = next(name for name, pattern in STAGES.items() if pattern.search(sample))
        samples[stage, role_of[int(sample.splitlines()[0].split()[-1])]] += 1
    print(f"{'cores':36}" + "".join(f"{role:>10}" for role in roles))
    for stage in STAGES:
        print(f"{stage:36}" + "".join(f"{cores * samples[stage, role] / samples.total():10.3f}" for role in roles))
