"""Why Marathon would refuse an app, and what would make an app of brokers unsafe.

app.schema.json says what an app may hold. What of it must fit together is checked here, after the rules by which Marathon itself
refuses an app (AppValidation, SchedulingValidation and NetworkValidation of github.com/mesosphere/marathon).
"""
import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import jsonschema

Json = dict[str, Any]
SCHEMA = jsonschema.Draft7Validator(json.loads(pathlib.Path(__file__).with_name("app.schema.json").read_text()))
LONGEST_STOP = 300  # seconds in which the daemon has left a cluster without controllers


def ports_of(app: Json) -> list[Json]:
    return app.get("container", {}).get("portMappings") or app.get("portDefinitions", [])


def volumes_of(app: Json) -> list[Json]:
    return [v for v in app.get("container", {}).get("volumes", []) if "persistent" in v]


def repeated(values: list[object]) -> bool:
    return len(values) != len(set(values))


def network_faults(app: Json) -> Iterator[str]:
    networks, container = app.get("networks", [{"mode": "host"}]), app.get("container", {})
    modes = [network.get("mode", "container") for network in networks]
    if len(set(modes)) > 1 or (len(modes) > 1 and modes[0] != "container"):
        yield "one host network, or one bridge, or container networks"
    if any(m != "container" and n.get("name") for m, n in zip(modes, networks, strict=True)):
        yield "only container networks have names"
    if "host" in modes and container.get("portMappings"):
        yield "portMappings with the host's network"
    if "host" not in modes and app.get("portDefinitions"):
        yield "portDefinitions without the host's network"
    if repeated([port["name"] for port in ports_of(app) if "name" in port]):
        yield "port names must be unique"
    if repeated([port["port"] for port in app.get("portDefinitions", []) if port.get("port")]):
        yield "ports must be unique"


def check_faults(app: Json) -> Iterator[str]:
    checks, ready, ports = app.get("healthChecks", []), app.get("readinessChecks", []), ports_of(app)
    if any(check.get("portIndex", 0) >= len(ports) for check in checks if check.get("protocol") != "COMMAND"):
        yield "a health check of a port that is not there"
    if sum(check.get("protocol", "HTTP").startswith(("MESOS_", "COMMAND")) for check in checks) > 1:
        yield "more than one health check by Mesos"
    if any(check.get("ipProtocol") == "IPv6" for check in checks) and app.get("container", {}).get("type") != "DOCKER":
        yield "IPv6 is for containers of type DOCKER"
    if len(ready) > 1:
        yield "more than one readiness check"
    for check in ready:
        if check.get("portName", "http-api") not in [port.get("name") for port in ports]:
            yield "a readiness check of a port that is not there"
        if check.get("timeoutSeconds", 10) >= check.get("intervalSeconds", 30):
            yield "a readiness check takes longer than its interval"


def volume_faults(app: Json) -> Iterator[str]:
    for volume in volumes_of(app):
        path, disk = volume["containerPath"], volume["persistent"]
        if "/" in path or path in (".", ".."):
            yield "a persistent volume has a plain name"
        if volume["mode"] != "RW":
            yield "a persistent volume is RW"
        if disk["size"] == 0:
            yield "a persistent volume has a size"
        if "maxSize" in disk and (disk.get("type") != "mount" or disk["maxSize"] <= disk["size"]):
            yield "maxSize is above size, and for mount volumes"
        if disk.get("constraints") and disk.get("type", "root") == "root":
            yield "root volumes have no constraints"
        if any(c[0] != "path" or c[1] not in ("LIKE", "UNLIKE") or len(c) != 3 for c in disk.get("constraints", [])):
            yield "volumes are constrained by path, LIKE or UNLIKE"


def is_regex(text: str) -> bool:
    try:
        return bool(re.compile(text))
    except re.error:
        return False


VALUES = {  # what stands behind the operator of a constraint, None for nothing
    "UNIQUE": lambda value: value is None,
    "CLUSTER": lambda value: True,
    "GROUP_BY": lambda value: value is None or value.isdigit(),
    "MAX_PER": lambda value: value is not None and value.isdigit(),
    "LIKE": lambda value: bool(value) and is_regex(value),
    "UNLIKE": lambda value: bool(value) and is_regex(value),
    "IS": lambda value: re.fullmatch(r"[a-zA-Z0-9_/.-]*", value or "") is not None,
}


def scheduling_faults(app: Json) -> Iterator[str]:
    strategy = app.get("upgradeStrategy", {"minimumHealthCapacity": 1, "maximumOverCapacity": 1})
    for field, operator, *value in app.get("constraints", []):
        if operator not in VALUES or not field or not VALUES[operator](value[0] if value else None):
            yield "a constraint that Marathon does not know"
    if volumes_of(app) and app.get("unreachableStrategy") != "disabled":
        yield "with a persistent volume unreachableStrategy is disabled"
    if volumes_of(app) and strategy["maximumOverCapacity"] != 0:
        yield "with a persistent volume there is no capacity over"
    if app.get("labels", {}).get("MARATHON_SINGLE_INSTANCE_APP") == "true":
        if app.get("instances", 1) > 1 or set(strategy.values()) != {0}:
            yield "a single instance is one, and is stopped before the next is started"
    if "cmd" in app and "args" in app:
        yield "either cmd or args"
    if not app["id"].startswith("/"):
        yield "an id is a path from the root"


def secret_faults(app: Json) -> Iterator[str]:
    for use in [*app.get("env", {}).values(), *app.get("container", {}).get("volumes", [])]:
        if isinstance(use, dict) and "secret" in use and use["secret"] not in app.get("secrets", {}):
            yield "a secret that is not there"


def refusals(app: Json) -> list[str]:
    wrong = [f"{'/'.join(map(str, error.path))}: {error.message}" for error in SCHEMA.iter_errors(app)]
    return wrong or [one for rule in (network_faults, check_faults, volume_faults, scheduling_faults, secret_faults) for one in rule(app)]


def flag_faults(app: Json, flags: dict[str, str]) -> Iterator[str]:
    """`flags` are Marathon's. Without a principal, the real one takes the app, but fails when it reserves the volume."""
    if volumes_of(app) and flags.get("--mesos_role", "*") == "*":
        yield "Resident apps cannot have the role *"
    if volumes_of(app) and "--mesos_authentication_principal" not in flags:
        yield "No principal set"
    if app.get("secrets") and "secrets" not in flags.get("--enable_features", "").split(","):
        yield "Feature secrets is not enabled"


def update_faults(before: Json, app: Json) -> Iterator[str]:
    def reserved(one: Json) -> Json:
        return {"volumes": volumes_of(one), "host ports": {port.get("port") for port in ports_of(one)},
                **{name: one.get(name) for name in ("cpus", "mem", "disk", "requirePorts")}}
    for name, value in reserved(before).items():
        if (volumes_of(before) or volumes_of(app)) and reserved(app)[name] != value:
            yield f"an app with persistent volumes may not change {name}"


def broker_faults(app: Json) -> Iterator[str]:
    arguments = " ".join(app.get("args", []))
    waits = [int(n) * {"m": 60, "h": 3600}[unit] for n, unit in re.findall(r"safe.shutdown.timeout.ms=(\d+)([mh])\b", arguments)]
    if app.get("instances", 1) > 1 and not re.search(r"readiness.catch.up.timeout.ms=\d+d\b", arguments):
        yield "a roll goes on while a broker is behind"
    if app.get("instances", 1) > 1 and app["upgradeStrategy"]["minimumHealthCapacity"] != 1:
        yield "several brokers are stopped at a time"
    if app.get("instances", 1) > 1 and not waits:
        yield "a forced update stops a second broker"
    if app.get("taskKillGracePeriodSeconds", 3) <= sum(waits) + LONGEST_STOP:
        yield "killed before it has stopped"


def faults(app: Json) -> list[str]:
    return refusals(app) or list(broker_faults(app) if volumes_of(app) else ())
