"""The operations of docs/openapi.yaml, and which of them have succeeded."""
import dataclasses
import functools
import operator
import re
from typing import Any

import jsonschema
import yaml
from harness.nodes import ROOT

DOCUMENT = yaml.safe_load((ROOT / "docs/openapi.yaml").read_text())
Schema = dict[str, Any]


def resolved(part: Any) -> Any:
    """Puts what a $ref names in its place."""
    if isinstance(part, list):
        return [resolved(one) for one in part]
    if not isinstance(part, dict):
        return part
    named = resolved(functools.reduce(operator.getitem, part["$ref"].split("/")[1:], DOCUMENT)) if "$ref" in part else {}
    return named | {key: resolved(value) for key, value in part.items() if key != "$ref"}


def closed(schema: Schema) -> Schema:
    """The file allows further fields, for later versions. This version must have none."""
    whole = {key: value for key, value in schema.items() if key != "allOf"}
    if "properties" in whole:
        whole["properties"] = {name: closed(one) for name, one in whole["properties"].items()}
    for base in map(closed, schema.get("allOf", [])):
        whole["properties"] = base["properties"] | whole.get("properties", {})
        whole["required"] = base.get("required", []) + whole.get("required", [])
    if "properties" in whole:
        whole["additionalProperties"] = False
    if "items" in whole:
        whole["items"] = closed(whole["items"])
    if "anyOf" in whole:
        whole["anyOf"] = [closed(one) for one in whole["anyOf"]]
    return whole


def expect_fit(value: Any, schema: Schema, what: str) -> None:
    fault = jsonschema.exceptions.best_match(jsonschema.Draft202012Validator(closed(schema)).iter_errors(value))
    assert fault is None, f"{what} does not fit openapi.yaml at {list(fault.absolute_path)}: {fault.message[:500]}"


def json_schema(holder: Schema) -> Schema:
    return holder["content"]["application/json"]["schema"]


@dataclasses.dataclass
class Operation:
    method: str
    path: str
    described: Schema
    has_succeeded: bool = False
    has_run_dry: bool = False

    def matches(self, method: str, path: str) -> bool:
        return method == self.method and re.fullmatch(re.sub(r"{\w+}", "[^/]+", self.path), path) is not None

    @property
    def is_change(self) -> bool:
        return self.method != "GET" and not self.path.endswith(("/search", "/export"))

    @property
    def query(self) -> Schema:
        return {one["name"]: one["schema"] for one in self.described.get("parameters", [])}

    def response(self, status: int) -> Schema:
        return self.described["responses"].get(str(status), self.described["responses"]["default"])

    def check_request(self, query: dict[str, Any], body: Any) -> None:
        expect_fit(query, {"properties": self.query | {"name": {}}}, f"the query of {self}")
        if self.method != "GET":
            expect_fit(body, json_schema(self.described["requestBody"]), f"the body of {self}")

    def lacks(self) -> list[str]:
        return [f"{self} has never succeeded"] * (not self.has_succeeded) + \
            [f"{self} has had no dry run"] * (self.is_change and not self.has_run_dry)

    def __str__(self) -> str:
        return f"{self.method} {self.path}"


REPORT = resolved(DOCUMENT["components"]["schemas"]["Report"])
OPERATIONS = [Operation(method.upper(), path, described) for path, item in resolved(DOCUMENT["paths"]).items()
              for method, described in item.items() if method != "parameters"]


def operation_of(method: str, path: str) -> Operation:
    """A word in a path wins over a name."""
    found = [one for one in OPERATIONS if one.matches(method, path)]
    assert found, f"openapi.yaml lacks {method} {path}"
    return min(found, key=lambda one: one.path.count("{"))
