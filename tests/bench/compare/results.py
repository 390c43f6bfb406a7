"""Results add up: one JSON object a line, one line per subject and row of a pair. A pair has one turn of each subject."""
import json
import pathlib
import statistics
from collections.abc import Iterable

from compare.rows import Figure

MAX_STEAL = 0.02
COMPILING = 0.05  # a warm JVM gives its compilers less than this share of its CPU time
ENOUGH = 5
Pair = dict[str, dict]  # the entries by subject


def append(path: pathlib.Path, entry: dict) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "a") as file:
        file.write(json.dumps(entry) + "\n")


def has_settled(entry: dict) -> bool:
    return entry.get("compiling", 0) < COMPILING


def load(path: pathlib.Path, quick: bool) -> list[dict]:
    """Leaves out the turns in which a JVM was still compiling, because it would do better later."""
    if not path.exists():
        return []
    entries = map(json.loads, path.read_text().splitlines())
    return [entry for entry in entries if entry["quick"] == quick and (quick or has_settled(entry))]


def is_quiet(pair: Pair) -> bool:
    """The host of this virtual machine took little time away."""
    return all(entry["steal"] <= MAX_STEAL for entry in pair.values())


def pairs_of(entries: list[dict], row: str, last: int = 0) -> list[Pair]:
    """The pairs of a row, or the `last` ones. Only the quiet ones count, if there are enough of them."""
    by_id: dict[str, Pair] = {}
    for entry in entries:
        if entry["row"] == row:
            by_id.setdefault(entry["pair"], {})[entry["broker"]] = entry
    pairs = list(by_id.values())[-last:]
    quiet = [pair for pair in pairs if is_quiet(pair)]
    return quiet if len(quiet) >= ENOUGH else pairs


def value(pair: Pair, subject: str, name: str) -> float | None:
    return pair[subject]["figures"].get(name) if subject in pair else None


def values(pairs: list[Pair], subject: str, figure: Figure) -> list[float]:
    return [found * figure.shift for pair in pairs if (found := value(pair, subject, figure.name)) is not None]


def ratios(pairs: list[Pair], above: tuple[str, str], below: tuple[str, str]) -> list[float]:
    """Within each pair; `above` and `below` are a subject and the name of a figure."""
    both = [(value(pair, *above), value(pair, *below)) for pair in pairs]
    return [top / bottom if bottom else float("inf") for top, bottom in both if top is not None and bottom is not None and (top or bottom)]


def median(found: list[float]) -> float | None:
    return statistics.median(found) if found else None


def cheapest(pairs: list[Pair], candidates: Iterable[str], figure: Figure) -> str | None:
    medians = {subject: statistics.median(found) for subject in candidates if (found := values(pairs, subject, figure))}
    return min(medians, key=medians.__getitem__, default=None)


def number(value: float | None) -> str:
    return "-" if value is None else f"{value:,.0f}" if abs(value) >= 999.5 else f"{value:.3g}"
