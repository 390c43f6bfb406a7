"""Installs the libraries of other projects, and keeps them in the user's cache."""
import os
import pathlib
import shutil
import subprocess
from collections.abc import Sequence

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache"))


def run(*command: object, where: pathlib.Path | None = None) -> str:
    done = subprocess.run(list(map(str, command)), cwd=where, capture_output=True, text=True)
    assert done.returncode == 0, f"{command[0]}: {done.stdout}{done.stderr}"
    return done.stdout


def installed(name: str, versions: list[str], *commands: Sequence[object]) -> pathlib.Path:
    """A folder in which these commands have run."""
    folder = CACHE / f"tributary-{name}"
    if not (folder / "versions").exists() or (folder / "versions").read_text() != str(versions):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for command in commands:
            run(*command, where=folder)
        (folder / "versions").write_text(str(versions))
    return folder
