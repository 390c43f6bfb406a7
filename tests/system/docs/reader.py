"""Follows a page as its reader would: in one shell, in a folder that looks like the root of the tree after `make programs`."""
import os
import pathlib
import re
import select
import subprocess
import time

from harness import BIN, ROOT
from harness.processes import Process
from harness.waiting import PATIENCE, Failure, until
from transcripts import Command, File, Running, steps_of

COMMAND_SECONDS = 180
# What each target runs once it has built the programs, and what it prints when it is ready.
TARGETS = {"make run": ("examples/one-broker", " ready\n"), "make cluster": ("examples/three-brokers", "Three brokers are ready"),
           "make store": ("examples/object-store", "is ready")}
# A reader is slower than this test. So a command that only reads is repeated until it prints what the page shows.
ONLY_READS = re.compile(r"(?:\w+=\S+ )*(?:curl (?!.*(?:-X|-d|--data|--json))|grep |ls |find |cat |tail |kcat .*-[CL]|"
                        r"tributary (?:[a-z][a-z-]* ){0,2}(?:list|logs|describe|status|health|info|show|verify|check|can-stop|get|"
                        r"consume(?!.* -(?:g|-group) ))\b)")


class Reader:
    def __init__(self, folder: pathlib.Path, patience: float = PATIENCE) -> None:
        self.logs, self.folder, self.patience = folder, folder / "tributary", patience
        (self.folder / "build/release").mkdir(parents=True)
        (self.folder / "build/release/bin").symlink_to(BIN)
        for name in ("config", "docker", "examples"):
            (self.folder / name).symlink_to(ROOT / name)
        ours = {name: value for name, value in os.environ.items() if not name.startswith(("TRIBUTARY_", "AWS_"))}
        self.shell = subprocess.Popen(["bash", "-o", "pipefail"], cwd=self.folder, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                      env=ours | {"PATH": f"{BIN}:{ours['PATH']}", "XDG_CONFIG_HOME": str(folder / "profiles")})
        self.commands = 0

    def type(self, text: str) -> tuple[int, str]:
        """Returns the exit status and the output."""
        self.commands += 1
        script, output = (self.logs / f"{self.commands}.{ending}" for ending in ("sh", "out"))
        script.write_text(f"{text}\n")
        print(f"source {script} </dev/null >{output} 2>&1; echo $?", file=self.shell.stdin, flush=True)
        status = self.shell.stdout.readline() if select.select([self.shell.stdout], [], [], COMMAND_SECONDS)[0] else ""
        printed = output.read_text(errors="replace")
        if not status:
            raise Failure(f"$ {text}\nhas ended the shell, or has not returned after {COMMAND_SECONDS} s. It printed:\n{printed}")
        return int(status), printed

    def start(self, step: Running) -> None:
        program, ready = TARGETS[step.command]
        process = Process([ROOT / program], self.logs / f"{step.command}.log", cwd=self.folder)
        until(f"{step.command} is ready", lambda: ready in process.said() or process.poll() is not None)
        if process.poll() is not None:
            raise process.failure(f"{step.command} has ended")

    def run(self, command: Command) -> tuple[str, str]:
        """Returns its output, and how that differs from the page, if it does."""
        end = time.monotonic() + self.patience
        while True:
            status, printed = self.type(command.text)
            if status == command.status and command.fits(printed):
                return printed, ""
            if not ONLY_READS.match(command.text) or time.monotonic() > end:
                return printed, "prints something else" if status == command.status else f"exits with status {status}"
            time.sleep(0.5)

    def follow(self, page: pathlib.Path, show: bool) -> list[str]:
        """Returns the differences. It stops at the first one, unless it shows all output."""
        differences = []
        for step in steps_of(page.read_text()):
            if isinstance(step, File):
                (self.folder / step.name).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / step.name).write_text(step.content)
            elif isinstance(step, Running):
                self.start(step)
            else:
                printed, difference = self.run(step)
                if show or difference:
                    print(f"$ {step.text}", *printed.splitlines()[:60], sep="\n", flush=True)
                if difference:
                    differences.append(f"line {step.line} {difference}")
                    print(f"^^^ {page.name}: {differences[-1]}", flush=True)
                    if not show:
                        break
        return differences
