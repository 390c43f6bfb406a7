"""Reads the examples of a page, and compares what it shows with what a command prints. CONTRIBUTING.md describes the notation."""
import dataclasses
import re
import textwrap
from collections.abc import Iterator

PART = re.compile(r"^(?P<indent> *)```(?P<info>[^\n]*)\n(?P<body>.*?)^(?P=indent)```$|^ *<!-- running: (?P<running>.*?) -->$",
                  re.MULTILINE | re.DOTALL)
HERE_DOCUMENT = re.compile(r"<<-? *['\"]?(\w+)")
GAP = "…"

# What differs from run to run, and what stands for it on both sides of a comparison.
VOLATILE = [(re.compile(pattern), mark) for pattern, mark in (
    (r"\d{4}-\d\d-\d\d(?:[T ]\d\d(?::\d\d){0,2}(?:\.\d+)?Z?)?", "<time>"),
    (r"\b\d\d:\d\d:\d\d(?:\.\d+)?\b", "<time>"),
    (r"\b1\d{12}\b", "<time>"),
    (r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<id>"),
    (r"(?<![\w-])(?=[\w-]*[A-Z])(?=[\w-]*[a-z])[\w-]{22}(?![\w-])", "<id>"),
    (r"\b(?:\d+(?:\.\d+)? ?(?:ms|s|min|m))+\b", "<duration>"),
    (r"\b\d+(?:\.\d+)? ?(?:B|[KMG]iB|[kMG]B)\b", "<size>"))]


@dataclasses.dataclass
class File:
    name: str
    content: str


@dataclasses.dataclass
class Running:
    """The text before it tells the reader to run this `make` target in another terminal."""
    command: str


@dataclasses.dataclass
class Command:
    line: int
    text: str
    shown: list[str]  # empty if the page leaves the output out
    varies: bool

    @property
    def status(self) -> int:
        return int((re.findall(r"# .*exits with status (\d+)", self.text) or [0])[0])

    def is_complete(self) -> bool:
        ends = HERE_DOCUMENT.findall(self.text)
        return self.text.splitlines()[-1] == ends[-1] if ends else not self.text.endswith(("\\", "|", "&&"))

    def fits(self, printed: str) -> bool:
        if not self.shown:
            return True
        shown, found = self.comparable(self.shown), self.comparable(printed.splitlines())
        if not self.varies:
            whole = "".join(r"(?:.*\n)*" if line == GAP else pattern_of(line) + "\n" for line in shown)
            return re.fullmatch(whole, "".join(f"{line}\n" for line in found)) is not None
        patterns = [pattern_of(line) for line in shown if line != GAP]
        return (all(any(re.fullmatch(pattern, line) for line in found) for pattern in patterns)
                and (GAP in shown or (len(found) == len(shown)
                                      and all(any(re.fullmatch(pattern, line) for pattern in patterns) for line in found))))

    def comparable(self, lines: list[str]) -> list[str]:
        text = "\n".join(" ".join(line.split()) for line in lines if line.strip())
        for pattern, mark in VOLATILE:
            text = pattern.sub(mark, text)
        return (re.sub(r"\d+", "0", text) if self.varies else text).splitlines()


def pattern_of(line: str) -> str:
    return ".*".join(re.escape(part.strip()) for part in line.split(GAP))


def commands_in(body: str, first_line: int, varies: bool) -> list[Command]:
    commands: list[Command] = []
    for number, line in enumerate(body.splitlines(), first_line):
        if commands and not commands[-1].is_complete():
            commands[-1].text += f"\n{line}"
        elif line.startswith("$ "):
            commands.append(Command(number, line[2:], [], varies))
        elif not commands:
            raise ValueError(f"line {number}: a console block must begin with '$ '")
        elif line.strip():
            commands[-1].shown.append(line)
    return commands


def steps_of(page: str) -> Iterator[File | Running | Command]:
    for part in PART.finditer(page):
        if part["running"]:
            yield Running(part["running"])
            continue
        info, body = part["info"].split(), textwrap.dedent(part["body"])
        if info[:1] == ["console"]:
            yield from commands_in(body, page.count("\n", 0, part.start("body")) + 1, "varies" in info)
        yield from (File(word.removeprefix("file="), body) for word in info if word.startswith("file="))
