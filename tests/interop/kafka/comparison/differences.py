"""Names the kind of a difference: the API, the field, Kafka's answer and ours. The same cause gives the same kind in every seed."""
import fnmatch
import pathlib
from collections.abc import Iterator
from typing import Any, NamedTuple

from harness.messages import Message
from harness.wire import error_names

from comparison import logs
from comparison.steps import APIS, Step

RESTARTED = " restarted"  # ends the kinds of differences after a restart
TIMESTAMPS = {logs.LATEST: "end", logs.EARLIEST: "start", logs.MAX_TIMESTAMP: "latest-time"}
ABSENT = "absent"


class Difference(NamedTuple):
    kind: str
    steps: list[Step]  # the last one has got these answers
    kafka: Message
    ours: Message


class Allowed:
    """A file with lines `KIND  # REASON`, in which * stands for any text."""

    def __init__(self, file: pathlib.Path) -> None:
        lines = (line.partition("#") for line in file.read_text().splitlines())
        self._reasons = {" ".join(pattern.split()): reason.strip() for pattern, _, reason in lines if pattern.strip()}

    def reason(self, kind: str) -> str:
        """Empty if the kind is not allowed."""
        forms = kind, kind.removesuffix(RESTARTED)
        return next((reason for pattern, reason in self._reasons.items() if fnmatch.filter(forms, pattern)), "")


def leaves(value: Any, path: str = "") -> Iterator[tuple[str, Any]]:
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from leaves(inner, f"{path}/{name}")
    elif isinstance(value, list) and value and isinstance(value[0], dict):
        for index, inner in enumerate(value):
            yield from leaves(inner, f"{path}/{index}")
    else:
        yield path, value


def describe_value(value: Any, field: str) -> str:
    if isinstance(value, int) and value >= 0:
        return "n"
    if field.endswith(("ErrorCode", "State")) or value in (None, -1, ABSENT):
        return str(value)
    return "some" if value else "empty"


def describe_values(kafka: Any, ours: Any, field: str) -> str:
    if isinstance(kafka, int) and isinstance(ours, int) and min(kafka, ours) >= 0:
        return "n more" if ours > kafka else "n less"
    if isinstance(kafka, list) and isinstance(ours, list):
        if len(ours) == len(kafka):
            return "some others"
        return "some more" if len(ours) > len(kafka) else "some fewer"
    return f"{describe_value(kafka, field)} {describe_value(ours, field)}"


def describe_request(step: Step, kafka: Message, ours: Message) -> str:
    """It matters most if only one broker refuses, so these kinds also say what was odd about the step."""
    api = APIS[step.action]
    if step.action is logs.list_offsets:
        return f"{api}({TIMESTAMPS.get(step.arguments['stamp'], 'other')})"
    if bool(error_names(kafka)) != bool(error_names(ours)):
        history = ",after=unstored" if kafka.get("AfterUnstored") else ""
        return f"{api}({step.oddities()}{history})"
    return api


def describe_errors(answer: Message) -> str:
    return "+".join(sorted(error_names(answer))) or "NONE"


def kind_of(step: Step, kafka: Message, ours: Message) -> str:
    """Of the first difference: in the errors, in the state after the step, or in another field. Empty if there is none."""
    request = describe_request(step, kafka, ours)
    if error_names(kafka) != error_names(ours):
        return f"{request} error {describe_errors(kafka)} {describe_errors(ours)}"
    kafka_fields = dict(leaves(kafka))
    our_fields = dict(leaves(ours))
    for path in sorted(kafka_fields | our_fields, key=lambda path: not path.startswith("/Afterwards")):
        expected = kafka_fields.get(path, ABSENT)
        actual = our_fields.get(path, ABSENT)
        if expected != actual:
            field = path.rpartition("/")[2]
            common_errors = "".join(f"@{error}" for error in sorted(error_names(kafka)))
            return f"{request} {field}{common_errors} {describe_values(expected, actual, field)}"
    return ""
