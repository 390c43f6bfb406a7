"""The two tables that a run prints: the figures of every subject, and how they stand to their targets."""
import statistics
from collections.abc import Iterator

from compare import results, subjects
from compare.results import Pair, number
from compare.rows import Figure, Row

BUSY, ALL_CPU = "machine_busy", 0.9  # a figure: the share of all cores that broker and load generator used
Comparison = tuple[str, str, list[float], float | None]  # who, against what, a value for each pair, the limit


def markdown(lines: list[list[str]]) -> str:
    widths = [max(len(line[i]) for line in lines) for i in range(len(lines[0]))]
    ruled = [lines[0], ["-" * width for width in widths], *lines[1:]]
    return "\n".join("| " + " | ".join(cell.ljust(width) for cell, width in zip(line, widths, strict=True)) + " |" for line in ruled)


def subjects_in(pairs: list[Pair]) -> list[str]:
    return sorted({subject for pair in pairs for subject in pair}, key=subjects.order)


def comparisons(pairs: list[Pair], figure: Figure, subject: str) -> Iterator[Comparison]:
    def against(other: str, limit: float | None) -> Comparison:
        return subject, other, results.ratios(pairs, (subject, figure.name), (other, figure.name)), limit

    build, shards = subjects.split(subject)
    if subject == subjects.FLOORS[1] and figure.floor:
        yield against(subjects.FLOORS[0], None)
    if not subjects.is_build(subject):
        return
    if build != subjects.OURS:
        yield against(subjects.join(subjects.OURS, shards), None)
    if figure.shards and shards > 1:
        yield against(subjects.join(build, 1), figure.shards)
    if figure.floor and (floor := results.cheapest(pairs, subjects.FLOORS, figure)):
        yield against(floor, figure.floor)
    if figure.absolute is not None:
        yield subject, "", results.values(pairs, subject, figure), figure.absolute
    if figure.peer:
        yield subject, f"its {figure.peer}", results.ratios(pairs, (subject, figure.name), (subject, figure.peer)), figure.ratio
    elif figure.ratio:
        yield against(subjects.KAFKA, figure.ratio)


def verdict(pairs: list[Pair], figure: Figure, subject: str, found: float, limit: float) -> str:
    if found >= limit if figure.at_least else found <= limit:
        return "yes"
    busy = results.median(results.values(pairs, subject, Figure(BUSY, "")))
    return "yes: all CPU" if figure.at_least and busy and busy >= ALL_CPU else "NO"


def target_lines(row: Row, pairs: list[Pair]) -> Iterator[list[str]]:
    for figure in row.figures:
        for subject in subjects_in(pairs):
            for who, other, found, limit in comparisons(pairs, figure, subject):
                if not found:
                    continue
                middle = statistics.median(found)
                target = ["", ""] if limit is None else [f"{'>=' if figure.at_least else '<='} {limit:g}",
                                                         verdict(pairs, figure, who, middle, limit)]
                yield [row.name, figure.unit, f"{who} / {other}" if other else who, number(middle),
                       f"{number(min(found))}-{number(max(found))}", *target]


def figure_lines(row: Row, pairs: list[Pair], columns: list[str]) -> Iterator[list[str]]:
    quiet = sum(map(results.is_quiet, pairs))
    count = str(len(pairs)) + (f" ({quiet} quiet)" if quiet < len(pairs) else "")
    for figure in {figure.name: figure for figure in row.figures}.values():
        yield [row.name, figure.unit, *(number(results.median(results.values(pairs, subject, figure))) for subject in columns), count]


def tables(entries: list[dict], rows: list[Row], last: int = 0) -> str:
    """Markdown; rows without results are left out."""
    measured = [(row, pairs) for row in rows if (pairs := results.pairs_of(entries, row.name, last))]
    columns = subjects_in([pair for _, pairs in measured for pair in pairs])
    figures = [["row", "unit", *columns, "pairs"], *(line for row, pairs in measured for line in figure_lines(row, pairs, columns))]
    targets = [["row", "unit", "what", "median", "min-max", "target", "met"],
               *(line for row, pairs in measured for line in target_lines(row, pairs))]
    return f"{markdown(figures)}\n\n{markdown(targets)}"
