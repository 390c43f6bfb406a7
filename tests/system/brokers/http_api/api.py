"""A client of the HTTP API that holds each request and answer against docs/openapi.yaml. A request is written as "GET topics/orders"."""
import base64
import contextlib
import dataclasses
import http.client
import json
import os
import shlex
import subprocess
import urllib.parse
from collections.abc import Callable
from typing import Any

from harness.nodes import PATIENCE, Cluster, eventually
from http_api.description import REPORT, Operation, expect_fit, json_schema, operation_of


@dataclasses.dataclass
class Answer:
    status: int
    headers: dict[str, str]  # their names are in lower case
    content: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.content)


@dataclasses.dataclass
class Api:
    cluster: Cluster
    node: int = 1
    host: str = "127.0.0.1"
    headers: dict[str, str] = dataclasses.field(default_factory=dict)

    def having(self, **headers: str) -> "Api":
        return dataclasses.replace(self, headers=self.headers | {name.replace("_", "-"): value for name, value in headers.items()})

    def of(self, user: str, password: str) -> "Api":
        return self.having(Authorization="Basic " + base64.b64encode(f"{user}:{password}".encode()).decode())

    @property
    def address(self) -> tuple[str, int]:
        return self.host, self.cluster[self.node].port + 2

    def send(self, method: str, target: str, body: bytes | None = None) -> Answer:
        """Checks nothing."""
        with contextlib.closing(http.client.HTTPConnection(*self.address, timeout=PATIENCE)) as connection:
            connection.request(method, target, body, self.headers)
            answer = connection.getresponse()
            return Answer(answer.status, {name.lower(): value for name, value in answer.getheaders()}, answer.read())

    def attempt(self, request: str, report: bool = False, /, **options: Any) -> Answer:
        """It may fail."""
        method, target = request.split()
        path, _, own_query = f"/v1/{target}".partition("?")
        operation = operation_of(method, path)
        query = {name: value for name, value in options.items() if method == "GET" or name in operation.query}
        body = {name: value for name, value in options.items() if name not in query}
        texts = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in query.items()}
        parts = [own_query, urllib.parse.urlencode(texts, doseq=True, quote_via=urllib.parse.quote), "report=true" * report]
        answer = self.send(method, f"{path}?{'&'.join(filter(None, parts))}".rstrip("?"), json.dumps(body).encode() if body else None)
        check_answer(operation, answer, report)
        if answer.status == 200:
            operation.check_request(query, body)
            operation.has_succeeded |= not options.get("dry_run")
        return answer

    def answer(self, request: str, report: bool = False, /, **options: Any) -> Answer:
        answer = self.attempt(request, report, **options)
        assert answer.status == 200, f"{request} {options}: {answer.status} {answer.content[:1000]!r}"
        return answer

    def ask(self, request: str, /, **options: Any) -> Any:
        return self.answer(request, **options).json

    def report(self, request: str, /, **options: Any) -> Any:
        return self.answer(request, True, **options).json

    def refuses(self, status: int, text: str, request: str, /, **options: Any) -> None:
        answer = self.attempt(request, **options)
        assert answer.status == status and text in answer.json["error"], \
            f"{request} {options}: expected {status} and {text!r}, got {answer.status} {answer.content[:1000]!r}"

    def run(self, command: str, *more: str) -> subprocess.CompletedProcess[str]:
        """Runs the `command` of a report as a user would: in a shell."""
        program, *options = self.cluster.command(via=self.node)
        script = f'tributary() {{ {shlex.quote(program)} "$@" {shlex.join([*options, *more])}; }}\n{command}'
        return subprocess.run(["bash", "-c", script], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE,
                              env=os.environ | {"TRIBUTARY_NEW_PASSWORD": "typed-s3cr3t"})

    def read(self, path: str, /, **options: Any) -> Any:
        """A GET whose command must work, too."""
        report = self.report(f"GET {path}", **options)
        assert not report["failures"], report
        done = self.run(report["command"])
        assert done.returncode == 0, f"{report['command']}: exit code {done.returncode}: {done.stderr}"
        return report["result"]

    def change(self, request: str, look: Callable[[], object], /, **options: Any) -> Any:
        """Makes a change after a dry run of it and of its command. look() must show the change, and nothing of the dry runs."""
        before = look()
        report = self.report(request, dry_run=True, **options)
        if report["command"]:
            done = self.run(report["command"], "--dry-run", "--output", "json")
            assert done.returncode == 0, f"{report['command']} --dry-run: exit code {done.returncode}: {done.stderr}"
            assert without_topic_ids(done.stdout) == without_topic_ids(json.dumps(report["result"])), \
                f"{report['command']} --dry-run prints {done.stdout}, not {report}"
        assert (after := look()) == before, f"the dry run of {request} has changed {before} to {after}"
        method, target = request.split()
        operation_of(method, f"/v1/{target}".partition("?")[0]).has_run_dry = True
        result = self.ask(request, **options)
        eventually(f"{request} changes {before}", lambda: look() != before)
        return result

    def watch(self, path: str, *fields: str, **options: Any) -> Callable[[], Any]:
        """For change(): looks at these fields, wherever they are in the answer; without fields, at all of it."""
        def look() -> Any:
            answer = self.ask(f"GET {path}", **options)
            return values_of(answer, fields) if fields else answer
        return look


def without_topic_ids(text: str) -> Any:
    """Each dry run of a creation draws another one."""
    return json.loads(text, object_hook=lambda fields: fields | {"topic_id": None})


def values_of(value: Any, fields: tuple[str, ...]) -> list[Any]:
    if isinstance(value, dict):
        return [found for name, one in value.items() for found in ([one] if name in fields else values_of(one, fields))]
    return [found for one in value for found in values_of(one, fields)] if isinstance(value, list) else []


def check_answer(operation: Operation, answer: Answer, is_report: bool) -> None:
    what, response = f"the answer {answer.status} to {operation}", operation.response(answer.status)
    assert answer.headers["content-type"] in response["content"], f"{what} has the type {answer.headers['content-type']}"
    own_headers = {name for name in answer.headers if name.startswith("x-tributary-")}
    assert own_headers <= {name.lower() for name in response.get("headers", {})}, f"{what} has the headers {own_headers}"
    if "application/json" not in response["content"]:
        return
    if is_report and answer.status == 200:
        expect_fit(answer.json, REPORT, what)
        expect_fit(answer.json["result"], json_schema(response), what)
    else:
        expect_fit(answer.json, json_schema(response), what)
