"""The names that users and programs rely on: settings, commands and their options, versions of APIs, metrics and HTTP routes."""
import contextlib
import functools
import re
from collections.abc import Iterator

from harness import BIN, ROOT
from harness.processes import tributaryd
from harness.results import Result
from harness.waiting import Failure, until
from programs import PORT, http, output

FIRST_PROMISED = (0, 3, 0)  # the names of this release and of later ones stay
REMOVED = {"setting allow_unserved_transactions"}  # on purpose, with an upgrade step in the changelog


def settings() -> Iterator[str]:
    for name in re.findall(r"(?m)^(?:# )?([a-z][\w.]*):(?: |$)", output(tributaryd(), "--print-defaults")):
        yield f"setting {name}"


def options_in(text: str) -> list[str]:
    return re.findall(r"(?<![\w-])(--?[a-zA-Z][\w-]*)", text)


def daemon_options() -> Iterator[str]:
    for option in options_in(output(tributaryd(), "--help")):
        yield f"tributaryd {option}"


def cli_options(*command: str) -> Iterator[str]:
    """Of this command and all its subcommands."""
    own, _, subcommands = output(BIN / "tributary", *command, "--help").partition("Subcommands:")
    without_descriptions = re.sub(r"(?m)^ {20,}.*$", "", own)
    for option in options_in(without_descriptions):
        yield " ".join(["tributary", *command, option])
    for name in re.findall(r"(?m)^  ([a-z][\w-]*)", subcommands):
        yield from cli_options(*command, name)


def api_versions() -> Iterator[str]:
    table = output(tributaryd(), "--print-protocol-docs")
    for key, name, first, last in re.findall(r"(?m)^\| (\d+) \| (\w+).*\| (\d+)-(\d+) \|", table):
        for version in range(int(first), int(last) + 1):
            yield f"api {key} {name} v{version}"


def routes() -> Iterator[str]:
    """The suite http-api checks that the broker serves all of these."""
    path = None
    for line in (ROOT / "docs/openapi.yaml").read_text(encoding="utf-8").splitlines():
        if match := re.match(r"  (/\S*):$", line):
            path = match[1]
        elif path and (match := re.match(r"    (get|put|post|patch|delete):", line)):
            yield f"route {match[1].upper()} {path}"


@functools.cache
def static_names() -> frozenset[str]:
    """Those that need no running node."""
    return frozenset([*settings(), *daemon_options(), *cli_options(), *api_versions(), *routes()])


def metrics() -> set[str]:
    return {f"metric {name}" for name in re.findall(r"(?m)^# TYPE (\S+)", http(PORT + 1, "/metrics"))}


def names() -> list[str]:
    return sorted(static_names() | metrics())


def check(version: str, released: list[str]) -> Iterator[Result]:
    if tuple(map(int, re.findall(r"\d+", version)[:3])) < FIRST_PROMISED:
        return
    released = [name for name in released if name not in REMOVED]
    missing = set(released) - static_names()

    def has_all_metrics() -> bool:
        missing.difference_update(metrics())
        return not any(name.startswith("metric ") for name in missing)

    with contextlib.suppress(Failure):  # the results name those that are still missing
        until("all metrics have appeared, some only with their first sample", has_all_metrics, pause=0.5)
    for name in released:
        yield Result("FAIL", name, "it no longer exists") if name in missing else Result("PASS", name)
