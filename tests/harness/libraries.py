"""Installs the libraries of other projects, and keeps them in the user's cache."""
import contextlib
import fcntl
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterator, Sequence

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache"))


def run(*command: object, where: pathlib.Path | None = None) -> str:
    done = subprocess.run(list(map(str, command)), cwd=where, capture_output=True, text=True)
    assert done.returncode == 0, f"{command[0]}: {done.stdout}{done.stderr}"
    return done.stdout


@contextlib.contextmanager
def locked(folder: pathlib.Path) -> Iterator[None]:
    """Suites that run at the same time must not install into the same folder."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def installed(name: str, versions: list[str], *commands: Sequence[object]) -> pathlib.Path:
    """A folder in which these commands have run."""
    folder = CACHE / f"tributary-{name}"
    with locked(folder):
        if not (folder / "versions").exists() or (folder / "versions").read_text() != str(versions):
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            for command in commands:
                run(*command, where=folder)
            (folder / "versions").write_text(str(versions))
    return folder
