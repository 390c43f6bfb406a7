"""Checks of the tools' output that a pattern for one line cannot express."""
import json
import re

from kafka_tools.runner import Check


def is_empty(output: str) -> bool:
    return not output.strip()


def lacks(pattern: str) -> Check:
    return lambda output: not re.search(pattern, output, re.MULTILINE)


def has_lines(count: int, pattern: str) -> Check:
    """Exactly so many lines match, and they all differ."""
    def check(output: str) -> bool:
        lines = re.findall(pattern, output, re.MULTILINE)
        return len(lines) == len(set(lines)) == count
    return check


def has_distinct(count: int, pattern: str) -> Check:
    """Exactly so many different texts match; each may be repeated."""
    return lambda output: len(set(re.findall(pattern, output, re.MULTILINE))) == count


def offsets_add_up_to(totals: range) -> Check:
    """For GetOffsetShell, which prints TOPIC:PARTITION:OFFSET."""
    return lambda output: sum(map(int, re.findall(r"^\S+:\d+:(\d+)$", output, re.MULTILINE))) in totals


def column_reaches(column: int, minimum: int) -> Check:
    """For the performance tools, which print rows of values that are separated by commas. The first column is 0."""
    def check(output: str) -> bool:
        rows = [line.split(", ") for line in output.splitlines()]
        return any(len(row) > column and row[column].isdigit() and int(row[column]) >= minimum for row in rows)
    return check


def consumed_records(count: int) -> Check:
    """For VerifiableConsumer, which prints one event a line."""
    def check(output: str) -> bool:
        events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
        return sum(event["count"] for event in events if event["name"] == "records_consumed") == count
    return check
