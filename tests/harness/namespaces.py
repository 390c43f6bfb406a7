"""Gives a program a network, mounts and processes of its own, which end with it."""
import os
import pathlib
import subprocess
import sys
import tempfile

INSIDE = "TRIBUTARY_TEST_DIRECTORY"  # set for the process inside the namespaces


def run_inside(work: pathlib.Path, arguments: list[str] | None = None) -> int:
    """Runs this program again in the namespaces, by default with the same arguments, and returns its exit code."""
    program = sys.argv if arguments is None else [sys.argv[0], *arguments]
    user = [] if os.geteuid() == 0 else ["--user", "--map-root-user"]
    spaces = ["setpriv", "--pdeathsig", "KILL", "unshare", *user, "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    # The shell is the first process there, and waits for those whose parents are gone. ip keeps its namespaces in /run.
    shell = ["bash", "-c", 'mount -t tmpfs tmpfs /run && "$@"; exit $?', "bash"]
    process = subprocess.Popen([*spaces, *shell, sys.executable, *program], env=os.environ | {INSIDE: str(work)})
    try:
        return process.wait()
    finally:
        process.kill()
        process.wait()


def enter() -> None:
    """Returns only in the namespaces."""
    if INSIDE not in os.environ:
        sys.exit(run_inside(pathlib.Path(tempfile.gettempdir())))
