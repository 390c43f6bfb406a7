#!/usr/bin/env python3
"""The apps in docker/marathon are ones that Marathon takes, and restarts one broker at a time.

    check.py

Then each rule of rules.py is broken once, and must be found broken.
"""
import copy
import json
import pathlib
import sys

from rules import faults

APPS = pathlib.Path(__file__).resolve().parents[3] / "docker" / "marathon"


def change(app, path, value):
    app = copy.deepcopy(app)
    *way, last = path
    at = app
    for key in way:
        at = at[key]
    at[last] = value
    return app


DISK = ("container", "volumes", 0, "persistent")
BROKEN = [  # where, what is put there, what is said of it
    (("port",), 1, "'port' was unexpected"),
    (("cpus",), "4", "is not of type"),
    (("healthChecks", 0, "protocol"), "HTTP2", "is not one of"),
    (("networks",), [{"mode": "host"}, {"mode": "container"}], "one host network"),
    (("networks",), [{"mode": "host", "name": "a"}], "have names"),
    (("networks",), [{"mode": "container/bridge"}], "portDefinitions without"),
    (("container", "portMappings"), [{"containerPort": 1}], "portMappings with"),
    (("portDefinitions", 1, "name"), "clients", "names must be unique"),
    (("portDefinitions", 1, "port"), 9092, "ports must be unique"),
    (("healthChecks", 0, "portIndex"), 6, "a health check of a port"),
    (("healthChecks",), [{"protocol": "MESOS_TCP"}, {"protocol": "MESOS_HTTP"}], "more than one health"),
    (("healthChecks", 0, "ipProtocol"), "IPv6", "IPv6"),
    (("readinessChecks",), [{"portName": "admin"}, {"portName": "admin", "path": "/"}], "more than one readiness"),
    (("readinessChecks", 0, "portName"), "http", "a readiness check of a port"),
    (("readinessChecks", 0, "timeoutSeconds"), 5, "longer than its interval"),
    (("container", "volumes", 0, "containerPath"), "var/data", "plain name"),
    (("container", "volumes", 0, "mode"), "RO", "is RW"),
    (DISK + ("size",), 0, "has a size"),
    (DISK + ("maxSize",), 1, "maxSize"),
    (DISK, {"size": 1, "constraints": [["path", "LIKE", "/a"]]}, "root volumes"),
    (DISK + ("constraints",), [["path", "IS", "/a"]], "constrained by path"),
    (("constraints",), [["@hostname", "UNIQUE", "1"]], "a constraint"),
    (("constraints",), [["@zone", "GROUP_BY", "three"]], "a constraint"),
    (("constraints",), [["@zone", "MAX_PER"]], "a constraint"),
    (("constraints",), [["@zone", "LIKE", "("]], "a constraint"),
    (("constraints",), [["@zone", "IS", "a b"]], "a constraint"),
    (("constraints",), [["@zone", "EQUALS", "a"]], "a constraint"),
    (("unreachableStrategy",), {"inactiveAfterSeconds": 1}, "is disabled"),
    (("upgradeStrategy", "maximumOverCapacity"), 1, "no capacity over"),
    (("upgradeStrategy", "minimumHealthCapacity"), 0.5, "stopped at a time"),
    (("labels",), {"MARATHON_SINGLE_INSTANCE_APP": "true"}, "a single instance"),
    (("cmd",), "exec tributaryd", "either cmd or args"),
    (("id",), "broker", "path from the root"),
    (("taskKillGracePeriodSeconds",), 330, "killed before"),
    (("args",), [], "a forced update"),
    (("args",), [], "while a broker is behind"),
    (("secrets",), {}, "a secret that is not there"),
]


def main():
    found = []
    shipped = {str(path.relative_to(APPS)): json.loads(path.read_text()) for path in sorted(APPS.rglob("*.json"))}
    for name, content in shipped.items():
        found += [f"{name}: {fault}" for app in content.get("apps", [content]) for fault in faults(app)]
    whole = shipped["eu-west.json"]
    for path, value, said in BROKEN:
        if not any(said in fault for fault in faults(change(whole, path, value))):
            found.append(f"{path} = {value} is not found to be wrong ({said})")
    print("\n".join(found + [f"marathon: {len(shipped)} files, {len(BROKEN)} mistakes, {len(found)} findings"]))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
