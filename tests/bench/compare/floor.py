"""tributary_floor in the place of a broker, or of three."""
import argparse
import shutil
import subprocess

from compare import subjects
from compare.broker import Broker

UNAVAILABLE = 77


class Unavailable(Exception):
    """This machine or this build cannot run the subject."""


class Floor(Broker):
    def __init__(self, kind: str, options: argparse.Namespace, port: int, ids: tuple[str, ...]) -> None:
        super().__init__(kind, options, port, {})
        self.ids, self.program = ids, options.floor
        self.processes: list[subprocess.Popen] = []

    def start(self) -> None:
        """The followers first, because their leader connects to them."""
        if not self.program.exists():
            raise RuntimeError(f"{self.program} is not there (make build)")
        ports = [self.port + 3 * index for index in range(len(self.ids))]
        for port in ports[1:]:
            self._launch(port, [])
        self._launch(ports[0], ports[1:])

    def _launch(self, port: int, followers: list[int]) -> None:
        directory = self.directory / str(port)
        directory.mkdir(parents=True)
        command = [self.program, "epoll" if self.kind == subjects.FLOORS[0] else "uring", directory, *map(str, [port, *followers])]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.processes.append(process)
        first = process.stdout.readline()
        try:
            self.loadgen("create", broker=f"127.0.0.1:{port}", topic="first")
        except RuntimeError:
            said = process.communicate(timeout=10)[0].strip() or first.strip()
            raise (Unavailable if process.returncode == UNAVAILABLE else RuntimeError)(said) from None

    @property
    def pids(self) -> list[int]:
        return [process.pid for process in self.processes]

    def discard(self) -> None:
        for process in reversed(self.processes):
            process.kill()
            process.communicate()
        shutil.rmtree(self.directory, ignore_errors=True)
