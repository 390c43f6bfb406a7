"""Turns the package in docker/universe into Marathon apps as DC/OS' package manager does, with its template engine.

    cosmos.py OPTIONS.json      prints the app
"""
import base64
import functools
import json
import pathlib
import subprocess
import sys
from typing import Any

import jsonschema
from harness.maven import fetch_jars

HERE = pathlib.Path(__file__).resolve().parent
UNIVERSE = HERE.parents[2] / "docker/universe"

Json = dict[str, Any]


def jars() -> pathlib.Path:
    return fetch_jars("tributary-mustache-0.9.6", [("com.github.spullara.mustache.java", "compiler", "0.9.6"),
                                                   ("com.fasterxml.jackson.core", "jackson-databind", "2.19.0")])


@functools.cache
def package() -> Json:
    image = json.loads((UNIVERSE / "resource.json").read_text())["assets"]["container"]["docker"]["tributary"]
    return json.loads(subprocess.check_output([UNIVERSE / "repository", image]))["packages"][0]


def _with_defaults(schema: Json, options: Any) -> Any:
    if "properties" not in schema or not isinstance(options, dict):
        return options
    return options | {name: _with_defaults(part, options.get(name, part.get("default", {}))) for name, part in schema["properties"].items()}


def _for_template(value: Any, in_list: bool = False) -> Any:
    if isinstance(value, dict):
        return {name: _for_template(part) for name, part in value.items()}
    if isinstance(value, list):
        return [_for_template(part, True) for part in value]
    if isinstance(value, str):
        return json.dumps(value) if in_list else json.dumps(value)[1:-1]
    return value


def complete(options: Json) -> Json:
    """Raises jsonschema.ValidationError."""
    merged = _with_defaults(package()["config"], options)
    jsonschema.validate(merged, package()["config"], jsonschema.Draft4Validator)
    return merged


def render(*choices: Json) -> list[Json]:
    """An app for each set of options."""
    template = base64.b64decode(package()["marathon"]["v2AppMustacheTemplate"]).decode()
    contexts = [_for_template(complete(options) | {"resource": package()["resource"]}) for options in choices]
    texts = subprocess.check_output(["java", "-XX:TieredStopAtLevel=1", "-cp", f"{jars()}/*", HERE / "Render.java"],
                                    input=json.dumps([template, *contexts]).encode())
    apps = [json.loads(text) for text in json.loads(texts)]
    for app, options in zip(apps, choices, strict=True):
        app["labels"]["DCOS_PACKAGE_OPTIONS"] = base64.b64encode(json.dumps(options).encode()).decode()
    return apps


if __name__ == "__main__":
    try:
        print(json.dumps(render(json.loads(pathlib.Path(sys.argv[1]).read_text()))[0], indent=2))
    except jsonschema.ValidationError as error:
        sys.exit(f"{'.'.join(map(str, error.path)) or 'options'}: {error.message}")
