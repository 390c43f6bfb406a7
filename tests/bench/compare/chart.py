"""A bar chart as SVG. It has no background, and its colours can be read on light and on dark pages."""
from collections.abc import Iterator
from html import escape

Group = tuple[str, list[float | None]]  # a label, and a share for each series

INK, COLOURS = "#737d88", ("#2f7de1", "#d08a1d")
WIDTH, LEFT, RIGHT, TOP = 890, 380, 50, 88
BAR, STEP, GAP = 10, 13, 14


def _text(x: float, y: float, words: str, more: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}"{more}>{escape(words)}</text>'


def _bar(x: float, y: float, width: float, height: float, paint: str) -> str:
    return f'<rect x="{x:.0f}" y="{y:.0f}" width="{width:.1f}" height="{height}" rx="2" {paint}/>'


def _legend(series: list[str]) -> Iterator[str]:
    for index, (name, colour) in enumerate(zip(series, COLOURS, strict=True)):
        yield _bar(LEFT + 165 * index, 42, BAR, BAR, f'fill="{colour}"')
        yield _text(LEFT + 165 * index + 16, 52, name)


def _group(group: Group, y: float, whole: float) -> Iterator[str]:
    label, shares = group
    height = STEP * len(shares) + 1
    yield _text(LEFT - 12, y + height / 2 + 2, label, ' text-anchor="end"')
    yield _bar(LEFT, y - 2, whole, height, f'fill="{INK}" fill-opacity="0.13"')
    for index, (share, colour) in enumerate(zip(shares, COLOURS, strict=True)):
        if share is not None:
            yield _bar(LEFT, y + STEP * index, max(share * whole, 1), BAR, f'fill="{colour}"')
            yield _text(LEFT + share * whole + 5, y + STEP * index + 9, f"{share * 100:.0f} %", ' font-size="11"')


def bars(title: str, series: list[str], reference: str, groups: list[Group]) -> str:
    """A pale bar behind each group stands for the `reference`, which has the share 1."""
    whole = (WIDTH - LEFT - RIGHT) / max(1, *(share or 0 for _, shares in groups for share in shares))
    pitch = STEP * len(series) + GAP
    height = TOP + pitch * len(groups)
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" role="img" '
             f'font-family="Helvetica, Arial, sans-serif" font-size="13" fill="{INK}">', f"<title>{escape(title)}</title>",
             _text(WIDTH / 2, 22, title, ' text-anchor="middle" font-size="16" font-weight="bold"'), *_legend(series),
             _text(LEFT + whole, TOP - 9, f"{reference}: 100 %", ' text-anchor="end"'),
             *(part for index, group in enumerate(groups) for part in _group(group, TOP + pitch * index, whole)), "</svg>"]
    return "\n".join(parts) + "\n"
