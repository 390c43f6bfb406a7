#!/usr/bin/env python3
"""What the tree names is there.

- Every link in a Markdown file leads to a file of this tree, and to a heading of that file. Links to other sites are not followed.
- Paths and names of source files exist, in the code of pages and in the comments of sources, scripts and configurations.
- A page that any other file names exists, with that heading.
"""
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
LISTED = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard"], cwd=ROOT, text=True).splitlines()
FILES = [ROOT / name for name in LISTED if (ROOT / name).is_file()]
ENDINGS = {"/".join(path.parts[i:]) for path in FILES for i in range(len(path.parts))}

START = r"(?<![\w/.*$<>{}…-])"
PATH = re.compile(START + r"(?:\.ci|cmake|config|docker|docs|examples|include|packaging|src|tests)/[\w./-]*\w(?![\w./-]*[*{<$…])")
SOURCE = re.compile(START + r"\w[\w/-]*\.(?:cc|h|py|mjs|tsx?)\b(?![*(])")
PAGE = re.compile(START + r"(?:\.\./)*((?:[a-z]+/)*[a-z][a-z-]*\.md)\b(?:#([\w-]+))?")
COMMENT = re.compile(r'(?:^|\s)(?://|#) [^\n]*|^ *""".*?"""', re.MULTILINE | re.DOTALL)
PLACEHOLDER = re.compile(r"(?:^|/)[A-Z]{3,}\b")
# Files that programs write, those of other projects, and names that only look like files.
ELSEWHERE = {"api_versions_table.cc", "names.cc", "messages/all.h", "records/control.h", "testing/visit_fields.h",
             "config/platform.authorities", "config/server.properties", "sysexits.h", "docker/runtime", "folder/file.h", "config.h"}


def prose(page: pathlib.Path) -> str:
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(), flags=re.MULTILINE | re.DOTALL)


def anchors(page: pathlib.Path) -> set[str]:
    """As GitHub makes them. A repeated heading gets a number."""
    plain = [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"^#+ (.+)", prose(page), re.MULTILINE)]
    return {f"{name}-{plain[:i].count(name)}" if name in plain[:i] else name for i, name in enumerate(plain)}


def faults_of_target(link: str, target: pathlib.Path, anchor: str) -> Iterator[str]:
    if not target.exists():
        yield f"{link}: there is no such file"
    elif anchor and anchor not in anchors(target):
        yield f"{link}: there is no such heading"


def broken_links(page: pathlib.Path) -> Iterator[str]:
    for link in re.findall(r"\]\(([^)\s:]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        path, _, anchor = link.partition("#")
        yield from faults_of_target(link, page.parent / path if path else page, anchor)


def missing_files(text: str) -> Iterator[str]:
    """A name may leave out the first folders of its path."""
    for name in sorted({*PATH.findall(text), *SOURCE.findall(text)} - ELSEWHERE):
        if not (name.endswith(".md") or PLACEHOLDER.search(name) or name in ENDINGS or (ROOT / name).exists()):
            yield f"{name}: there is no such file"


def missing_pages(text: str) -> Iterator[str]:
    for name, anchor in PAGE.findall(text):
        found = [path for path in FILES if path.match(name)]
        yield from faults_of_target(f"{name}#{anchor}".rstrip("#"), found[0] if found else DOCS / name.removeprefix("docs/"), anchor)


def faults_of(file: pathlib.Path) -> Iterator[str]:
    text = file.read_text(errors="replace")
    if file.suffix == ".md":
        yield from broken_links(file)
        yield from missing_files(" ".join(re.findall(r"```.*?```|`[^`\n]*`", text, re.DOTALL)))
    elif "\0" not in text:
        yield from missing_files("\n".join(COMMENT.findall(text)))
        yield from missing_pages(text)


def main() -> int:
    faults = [f"{file.relative_to(ROOT)}: {fault}" for file in FILES for fault in faults_of(file)]
    print(*faults, f"links: {len(FILES)} files, {len(faults)} findings", sep="\n")
    return 1 if faults or not FILES else 0


if __name__ == "__main__":
    sys.exit(main())
