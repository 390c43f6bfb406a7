"""Runs one of Kafka's tools as a step, and judges its exit status and output."""
import dataclasses
import pathlib
import re
import subprocess
import sys
import textwrap
from collections.abc import Callable, Mapping

from harness import kafka
from harness.processes import Process
from harness.results import Result
from harness.waiting import Failure, eventually, until

TOOL_SECONDS = 90

Check = Callable[[str], bool]


@dataclasses.dataclass(frozen=True)
class Step:
    name: str
    command: str  # a class below org.apache.kafka.tools and its arguments, separated by spaces
    expected: str | Check = ""  # a pattern for a line of all output, or a check of the standard output
    fails: bool = False  # the exit status must not be 0
    waits: bool = False  # the command is repeated until the step passes
    setup: str = ""  # a command that must succeed first
    stdin: str = ""
    files: Mapping[str, str] = dataclasses.field(default_factory=dict)  # names and contents, for the tool's working directory
    stop_when: Check | None = None  # for a tool that never ends by itself
    runs: bool = True  # if not, the step checks what the same command printed in an earlier step


@dataclasses.dataclass(frozen=True)
class Outcome:
    status: int
    stdout: str
    stderr: str = ""

    @property
    def output(self) -> str:
        return self.stdout + self.stderr


def judge(step: Step, outcome: Outcome) -> Outcome:
    if isinstance(step.expected, str):
        is_expected = re.search(step.expected, outcome.output, re.MULTILINE) is not None
        complaint = f"no line matches /{step.expected}/"
    else:
        is_expected = step.expected(outcome.stdout)
        complaint = "unexpected output"
    if (outcome.status != 0) != step.fails:
        raise Failure(f"exit status {outcome.status}:\n{outcome.output[-3000:]}")
    if not is_expected:
        raise Failure(f"{complaint}:\n{outcome.output[-3000:]}")
    return outcome


class Runner:
    def __init__(self, jars: pathlib.Path, work: pathlib.Path) -> None:
        self.jars = jars
        self.work = work
        self.flags = kafka.QUICK
        self.outcomes: dict[str, Outcome] = {}  # the latest of each command

    def archive_classes(self, command: str) -> None:
        """Later tools find the classes that this command loads in an archive, and start in half the time."""
        self.flags = f"{kafka.QUICK} -XX:ArchiveClassesAtExit=classes.jsa"
        self.run(command)
        self.flags = f"{kafka.QUICK} -XX:SharedArchiveFile=classes.jsa"

    def java(self, command: str) -> list[str]:
        return kafka.java(self.flags, *f"org.apache.kafka.tools.{command}".split(), classes=self.jars)

    def run(self, command: str, stdin: str = "") -> Outcome:
        try:
            done = subprocess.run(self.java(command), input=stdin, cwd=self.work, capture_output=True, text=True, errors="replace",
                                  timeout=TOOL_SECONDS)
        except subprocess.TimeoutExpired:
            raise Failure(f"not ended within {TOOL_SECONDS} s: {command}") from None
        self.outcomes[command] = Outcome(done.returncode, done.stdout, done.stderr)
        return self.outcomes[command]

    def run_until(self, command: str, is_enough: Check) -> Outcome:
        with Process(self.java(command), self.work / "output.txt", cwd=self.work) as process:
            until("the tool has printed enough", lambda: is_enough(process.said()) or process.poll() is not None)
            return Outcome(process.poll() or 0, process.said())

    def outcome(self, step: Step) -> Outcome:
        if step.stop_when:
            return self.run_until(step.command, step.stop_when)
        if step.runs:
            return self.run(step.command, step.stdin)
        if step.command not in self.outcomes:
            raise Failure(f"no earlier step has run {step.command}")
        return self.outcomes[step.command]

    def check(self, step: Step) -> None:
        for name, content in step.files.items():
            (self.work / name).write_text(content)
        if step.setup and (setup := self.run(step.setup)).status != 0:
            raise Failure(f"{step.setup}:\n{setup.output}")
        if step.waits:
            eventually(step.name, lambda: judge(step, self.outcome(step)))
        else:
            judge(step, self.outcome(step))

    def result(self, step: Step) -> Result:
        try:
            self.check(step)
        except Failure as failure:
            print(textwrap.indent(f"{step.command}\n{failure}", "    "), file=sys.stderr, flush=True)
            return Result("FAIL", step.name, str(failure))
        return Result("PASS", step.name)
