"""Child processes that write to a log, and the daemon as one of them."""
import os
import pathlib
import select
import subprocess
from collections.abc import Iterable, Mapping
from typing import Any

from harness import BIN
from harness.waiting import PATIENCE, Failure


def tributaryd() -> pathlib.Path:
    return pathlib.Path(os.environ.get("TRIBUTARYD") or BIN / "tributaryd").absolute()


def options_for(settings: Mapping[str, object]) -> list[str]:
    """None leaves a setting out."""
    return [f"--set={name}={value}" for name, value in settings.items() if value is not None]


class Process(subprocess.Popen[bytes]):
    """Appends its output to `log`. `environment` is added to ours, and `how` is for Popen. The end of a `with` block kills it."""

    def __init__(self, command: Iterable[object], log: pathlib.Path, environment: Mapping[str, str] | None = None, **how: Any) -> None:
        self.log = log
        how.setdefault("stdin", subprocess.DEVNULL)
        with log.open("ab") as output:
            self._earlier = output.tell()
            super().__init__([str(word) for word in command], stdout=output, stderr=output, env={**os.environ, **(environment or {})},
                             **how)

    def __exit__(self, *_: object) -> None:
        self.kill()
        self.wait()

    def said(self) -> str:
        """Since this start."""
        return self.log.read_bytes()[self._earlier:].decode(errors="replace")

    def failure(self, what: str) -> Failure:
        return Failure("\n".join([f"{what}; {self.log} ends with:", *self.said().splitlines()[-20:]]))

    def stop(self, patience: float = PATIENCE) -> int:
        """Sends SIGTERM, and returns the exit code."""
        self.terminate()
        try:
            return self.wait(patience)
        except subprocess.TimeoutExpired:
            raise self.failure(f"the process has not ended {patience:g} s after SIGTERM") from None


class Daemon(Process):
    """`wrapper` is a command before the daemon's, which must exec it. `program` replaces the daemon of this build."""

    def __init__(self, options: Iterable[object], log: pathlib.Path, environment: Mapping[str, str] | None = None,
                 wrapper: Iterable[object] = (), program: pathlib.Path | None = None, **how: Any) -> None:
        program = program or tributaryd()
        if not os.access(program, os.X_OK):
            raise Failure(f"there is no daemon at {program}: run make programs, or set TRIBUTARYD")
        ours, its = os.pipe()
        self._ready = os.fdopen(ours, "rb")
        try:
            super().__init__([*wrapper, program, *options, "--ready-fd", its], log, environment, pass_fds=[its], **how)
        finally:
            os.close(its)

    def ready(self, patience: float = PATIENCE) -> "Daemon":
        """Waits until it serves clients. If it does not in time, it is killed."""
        with self._ready as pipe:
            poll = select.poll()
            poll.register(pipe)
            if not poll.poll(patience * 1000):
                self.kill()
                raise self.failure(f"the daemon is not ready after {patience:g} s")
            if not pipe.readline():
                raise self.failure("the daemon has ended before it was ready")
        return self
