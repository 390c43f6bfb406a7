#!/usr/bin/env python3
"""Holds the tree to its own rules: layers, sizes, and what must not stand in the sources.

    check.py             every rule; one line a finding, exit 1 if there is one
    check.py --sizes     prints medians and the largest files and functions instead

The layers come from the tributary_room() lines of CMakeLists.txt: a room may include what it links, and only rooms
named before it; a folder of a room may include only the folders named before it. What is checked is what git tracks.
"""
import ast
import itertools
import pathlib
import re
import statistics
import subprocess
import sys

import cpp_functions

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILE_LINES, FUNCTION_LINES = 800, 70
BROKER_CC_LINES = 299  # it only puts the services together
CPP = (".cc", ".h")
TEXT = CPP + (".py", ".md", ".yaml", ".yml", ".txt", ".cmake", ".sh", ".json", "")
ASIO_ROOMS = {"admin", "net", "broker", "main"}
CORE_ROOMS = {"wire", "security", "storage", "quorum", "replica", "control", "coordinator", "group", "txn", "link", "formats", "archive",
              "reports", "declared", "telemetry", "placement", "share", "schema", "table", "erasure"}
# All threads of a broker share these caches of schemas.
CORE_WITH_LOCKS = {"include/tributary/schema/store.h", "include/tributary/schema/parse_cache.h"}
INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]', re.M)
ASIO = re.compile(r"^(boost/(asio|beast)|asio[./])")
SLEEP = re.compile(r"\b(sleep_for|sleep_until|usleep|nanosleep|sleep)\s*\(")
CLOCK = re.compile(r"\b(system_clock|steady_clock|high_resolution_clock)::now|\bclock_gettime\s*\(|\bgettimeofday\s*\(")
THREAD = re.compile(r"\bstd::(thread|jthread|this_thread|async)\b|\bMutex\b")
RAW_LOCK = re.compile(r"\bstd::(\w*mutex|lock_guard|unique_lock|scoped_lock|shared_lock|condition_variable\w*)\b")
RAW_TIMER = re.compile(r"\b(steady|system|deadline|basic_waitable)_timer\b")
CONTEXT = re.compile(r"\bcontext<|\b\w+Context\s*(final\s*)?:\s*(public\s+)?[\w:]*Context\b")
FILE_CALL = re.compile(r"\bstd::filesystem\b(?!::path\b)")
# These use std::filesystem, but not for a log directory.
OTHER_FILES = {"src/broker/archive/hourly_settings.cc", "src/broker/coordinators/shared_view.cc", "src/broker/health/next_start.cc",
               "src/core/coordinator/view_open.cc"}
LEFT_OVER = re.compile(r"\b(TODO|FIXME|XXX|HACK)\b")
# written in pieces, or this file would find itself
HOSTS = ["pypi" + r"\.org", r"registry\." + "npmjs", r"repo1?\." + "maven", r"proxy\." + r"golang\.org", "crates" + r"\.io",
         r"deb\." + r"debian\.org", r"files\." + "pythonhosted"]
MACHINE = re.compile("(?<![\\w.$}])/(work|home|root)" + "/|" + "|".join(HOSTS))


def tracked():
    names = subprocess.run(["git", "-C", str(ROOT), "ls-files", "-z"], capture_output=True, text=True, check=True).stdout
    return [pathlib.PurePosixPath(n) for n in names.split("\0") if n and (ROOT / n).is_file()]


def room_lines():
    """The words of each tributary_room()."""
    return [line.split() for line in re.findall(r"^tributary_room\(([^)]*)\)", (ROOT / "CMakeLists.txt").read_text(), re.M)]


HOMES = {pathlib.PurePosixPath("src", words[0]) for words in room_lines()} | {pathlib.PurePosixPath("src/main")}


def room_folders():
    """room -> its folders, lowest first."""
    return {words[0].split("/")[-1]: list(itertools.takewhile(str.islower, words[words.index("FOLDERS") + 1:]))
            for words in room_lines() if "FOLDERS" in words}


def allowed_rooms():
    """room -> rooms it may include, by its links; a link to a room not named before it is left out, so it is found."""
    allowed = {}
    for words in room_lines():
        below = {w.removeprefix("tributary_") for w in words[2:] if w.startswith("tributary_")} & allowed.keys()
        allowed[words[0].split("/")[-1]] = below.union(*(allowed[b] for b in below))
    allowed["main"] = set(allowed) - {"cli"}  # it would bring librdkafka into the daemon
    return allowed


def home_of(path):
    return next((folder for folder in path.parents if folder in HOMES), None)


def room_of(path):
    if path.parts[:2] == ("include", "tributary") and len(path.parts) > 3:
        return path.parts[2]
    return home.name if (home := home_of(path)) else None


def line_of(text, position):
    return text.count("\n", 0, position) + 1


def layers(path, text, allowed):
    room = room_of(path)
    if room is None:
        return
    for match in INCLUDE.finditer(text):
        name, line = match.group(1), line_of(text, match.start())
        target = re.match(r"tributary/(\w+)/", name)
        if target and target.group(1) in allowed and target.group(1) not in allowed[room] | {room}:
            yield line, f"{room} includes {name}: not a room below it"
        if name.startswith("../"):
            yield line, f"include by a relative path: {name}"
        if ASIO.match(name) and room not in ASIO_ROOMS:
            yield line, f"{room} includes {name}: Asio is for {', '.join(sorted(ASIO_ROOMS))} only"


def folder_layers(path, text, folders):
    """What a folder includes of its own room: "folder/file.h" of folders below it, never what stands in the room itself."""
    home = home_of(path)
    if home is None or path.parent == home or home.name not in folders or path.parent.name == "main":
        return
    order, folder = folders[home.name], path.parent.name
    if folder not in order:
        yield 1, f"{folder} is not among the FOLDERS of {home.name} in CMakeLists.txt"
        return
    for match in INCLUDE.finditer(text):
        name = match.group(1)
        target = name.split("/")[0]
        if (ROOT / home / name).is_file() and (target not in order or order.index(target) > order.index(folder)):
            yield line_of(text, match.start()), f"{folder} includes {name}: not a folder below it"


def banned(path, code):
    """Findings in code without comments and strings."""
    room = room_of(path)
    unit = path.parts[:2] in (("tests", "unit"), ("tests", "sim")) and path.parts[2] != "daemon"  # its time is virtual
    rules = []
    if room or (unit and path.name != "running_broker.h"):  # its eventually() pauses between two looks
        rules.append((SLEEP, "sleeps"))
    if (room in CORE_ROOMS | {"config"}) or unit:
        rules.append((CLOCK, "reads a clock: time is handed in"))
    if room in CORE_ROOMS and str(path) not in CORE_WITH_LOCKS:
        rules.append((THREAD, "threads and locks have no place in the core"))
    if room and path.name != "mutex.h":
        rules.append((RAW_LOCK, "the compiler cannot check it: use base/mutex.h"))
    if room == "broker":
        rules += [(RAW_TIMER, "use net::Timer"), (CONTEXT, "a service gets what it needs from its constructor")]
    if room in CORE_ROOMS - {"storage"} | {"broker"} and str(path) not in OTHER_FILES:
        rules.append((FILE_CALL, "only storage may touch log directories"))
    for pattern, why in rules:
        for match in pattern.finditer(code):
            yield line_of(code, match.start()), f"{match.group(0).strip()}: {why}"


def bare_mutexes(path, text):
    """A mutex that guards no member says in a comment what it does."""
    for match in re.finditer(r"\bMutex (\w+);$", text, re.M) if room_of(path) else ():
        if f"GUARDED_BY({match.group(1)})" not in text:
            yield line_of(text, match.start()), f"nothing is GUARDED_BY({match.group(1)})"


def python_functions(text):
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
            yield node.name, node.lineno, node.end_lineno - node.lineno + 1


def functions(path, text):
    if path.suffix in CPP:
        return cpp_functions.extents(text)
    return python_functions(text) if path.suffix == ".py" else ()


def header_form(path, text):
    if path.suffix == ".h" and path.parts[0] in ("include", "src"):
        if not text.startswith("//"):
            yield 1, "a header begins with a comment that says what it is"
        if "#pragma once" not in text:
            yield 1, "no #pragma once"


def check_file(path, text, allowed, folders):
    if path.suffix in CPP + (".py",) and text.count("\n") > FILE_LINES:
        yield 1, f"{text.count(chr(10))} lines, at most {FILE_LINES}"
    for name, line, length in functions(path, text):
        if length > FUNCTION_LINES:
            yield line, f"{name} has {length} lines, at most {FUNCTION_LINES}"
    if path.suffix in CPP:
        yield from layers(path, text, allowed)
        yield from folder_layers(path, text, folders)
        yield from header_form(path, text)
        yield from bare_mutexes(path, text)
        yield from banned(path, cpp_functions.blank(text))
    if path.name != "check.py":
        for match in LEFT_OVER.finditer(text) if path.suffix in CPP + (".py",) else ():
            yield line_of(text, match.start()), f"{match.group(0)} left over"
        for match in MACHINE.finditer(text):
            yield line_of(text, match.start()), f"names a place outside the tree: {match.group(0)}"


def check_broker_cc():
    if (lines := (ROOT / "src/broker/broker.cc").read_text().count("\n")) > BROKER_CC_LINES:
        yield f"src/broker/broker.cc: {lines} lines, at most {BROKER_CC_LINES}"


def sizes(files):
    lines = {str(p): t.count("\n") for p, t in files if p.suffix in CPP}
    lengths = [(n, f"{p}:{line} {name}") for p, t in files if p.suffix in CPP for name, line, n in cpp_functions.extents(t)]
    print(f"files {len(lines)}, median {statistics.median(lines.values()):.0f} lines; "
          f"functions {len(lengths)}, median {statistics.median(n for n, _ in lengths):.0f}")
    for name, n in sorted(lines.items(), key=lambda x: -x[1])[:10]:
        print(f"{n:5} {name}")
    for n, name in sorted(lengths, reverse=True)[:15]:
        print(f"{n:5} {name}")


def main():
    files = [(p, (ROOT / p).read_text(errors="replace")) for p in tracked() if p.suffix in TEXT]
    if "--sizes" in sys.argv:
        return sizes(files)
    allowed, folders = allowed_rooms(), room_folders()
    findings = [f"{path}:{line}: {message}" for path, text in files for line, message in check_file(path, text, allowed, folders)]
    findings += check_broker_cc()
    print(*findings, f"structure: {len(files)} files, {len(findings)} findings", sep="\n")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
