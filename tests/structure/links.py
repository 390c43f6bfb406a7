#!/usr/bin/env python3
"""Every link in the Markdown files leads to a file of this tree, and to a heading of that file. Links to other sites are not followed."""
import pathlib
import re
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]


def prose(page: pathlib.Path) -> str:
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(), flags=re.MULTILINE | re.DOTALL)


def anchors(page: pathlib.Path) -> set[str]:
    """As GitHub makes them. A repeated heading gets a number."""
    plain = [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"^#+ (.+)", prose(page), re.MULTILINE)]
    return {f"{name}-{plain[:i].count(name)}" if name in plain[:i] else name for i, name in enumerate(plain)}


def broken_links(page: pathlib.Path) -> Iterator[str]:
    for link in re.findall(r"\]\(([^)\s:]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        if not target.exists():
            yield f"{page.relative_to(ROOT)}: {link}: there is no such file"
        elif anchor and anchor not in anchors(target):
            yield f"{page.relative_to(ROOT)}: {link}: there is no such heading"


def main() -> int:
    folders = ("config", "docker", "docs", "examples", "packaging", "src", "tests")
    pages = [*ROOT.glob("*.md"), *(page for folder in folders for page in (ROOT / folder).rglob("*.md"))]
    broken = [text for page in sorted(pages) for text in broken_links(page)]
    print(*broken, f"links: {len(pages)} pages, {len(broken)} broken links", sep="\n")
    return 1 if broken or not pages else 0


if __name__ == "__main__":
    sys.exit(main())
