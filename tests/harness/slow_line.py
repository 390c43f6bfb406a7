"""A slow line on loopback, from the port LINE to another, for clusters of nodes.py."""
import contextlib
import subprocess
from collections.abc import Iterator

from harness.nodes import PORT, ROOT

LINE = PORT + 38


@contextlib.contextmanager
def line_to(port: int, mbit: float, round_trip_ms: float) -> Iterator[None]:
    command = [f"{ROOT}/tests/system/fault/wan", f"--delay={round_trip_ms / 2}", f"--rate={mbit}", f"{LINE}:127.0.0.1:{port}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as proxy:
        assert proxy.stdout and proxy.stdout.readline(), "the proxy has not started"
        yield
