"""The Tributary broker on this machine, as the pillar `tributary` describes it. No value passes through a template or a shell."""
# ruff: noqa: F821  (Salt provides __salt__, __opts__ and __pillar__)
import json
import os
import re
import socket
import subprocess
import tempfile
from typing import Any

from salt.exceptions import CommandExecutionError
from salt.utils.stringutils import to_str

__salt__: dict[str, Any]
__opts__: dict[str, Any]
__pillar__: dict[str, Any]

DEFAULTS = {"apt_source": "", "environment": {}, "force": False, "secret_files": {}, "secret_variables": {}, "wait_seconds": 600}
PORTS = {"CLIENTS": 9092, "INTERNAL": 9192, "CONTROLLER": 9093}


def _word(given: dict[str, Any], key: str, pattern: str, expected: str) -> str:
    """A pillar that is made of files has only text, also for numbers and switches."""
    word = str(given[key]).strip().lower()
    if not re.fullmatch(pattern, word):
        raise CommandExecutionError(f"the pillar tributary:{key} must be {expected}, not {given[key]!r}")
    return word


def settings() -> dict[str, Any]:
    """The pillar with its defaults. Fails if something is missing."""
    given: dict[str, Any] = DEFAULTS | __pillar__.get("tributary", {})
    if __opts__["id"] not in given.get("zones", {}):
        raise CommandExecutionError(f"the pillar tributary:zones lacks {__opts__['id']}; a minion's id must be its host in the description")
    keys = ["tributary:version", "tributary:config", *given["secret_files"].values(), *given["secret_variables"].values()]
    if missing := [key for key in keys if not __salt__["pillar.get"](key)]:
        raise CommandExecutionError(f"the pillar of {__opts__['id']} lacks {', '.join(missing)}")
    if odd := [name for name in given["environment"] if not re.fullmatch(r"[A-Za-z_]\w*", str(name), re.ASCII)]:
        raise CommandExecutionError(f"tributary:environment has names that are not those of variables: {odd}")
    return given | {"force": _word(given, "force", "true|false", "true or false") == "true",
                    "wait_seconds": int(_word(given, "wait_seconds", "[1-9][0-9]{0,5}", "a number from 1 to 999999"))}


def _secrets(kind: str) -> dict[str, str]:
    return {variable: to_str(__salt__["pillar.get"](key)) for variable, key in settings()[kind].items()}


def configuration(saltenv: str = "base") -> dict[str, Any]:
    """All that the broker starts with, secrets included: the texts for --config, variables, and files that variables name."""
    given, host = settings(), __opts__["id"]
    texts = [json.dumps({"advertised.listeners": [{"name": name, "host": host, "port": port} for name, port in PORTS.items()]})]
    for source in given["config"]:
        texts.append(__salt__["cp.get_file_str"](source, saltenv))
        if not texts[-1]:
            raise CommandExecutionError(f"the master does not serve {source}; add the rendered folder `config` to its file_roots")
    return {"config": list(zip(["machine.yaml", *map(os.path.basename, given["config"])], texts, strict=True)),
            "variables": given["environment"] | {"ZONE": given["zones"][host]} | _secrets("secret_variables"),
            "files": _secrets("secret_files")}


def is_up() -> bool:
    """Whether clients may depend on this broker. One that waits for the others of a new cluster has not opened their port."""
    if subprocess.run(["systemctl", "is-active", "--quiet", "tributaryd"]).returncode:
        return False
    try:
        socket.create_connection(("127.0.0.1", PORTS["CLIENTS"]), 5).close()
    except OSError as error:
        return not isinstance(error, ConnectionRefusedError)
    return True


def run(*words: object) -> str:
    """Runs `tributary` as the user admin: salt MINION tributary.run cluster health"""
    command, variables = ["tributary", "-X", f"{__opts__['id']}:{PORTS['CLIENTS']}"], dict(os.environ)
    with tempfile.NamedTemporaryFile("w") as authority:
        if files := _secrets("secret_files"):
            print(files["TLS_TRUSTSTORE"], file=authority, flush=True)
            command += ["--tls-ca", authority.name, "--user", "admin"]
            variables["TRIBUTARY_PASSWORD"] = _secrets("secret_variables")["ADMIN_PASSWORD"]
        done = subprocess.run([*command, *map(str, words)], env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode:
        raise CommandExecutionError(f"tributary {' '.join(map(str, words))}: {done.stdout}{done.stderr}")
    return done.stdout


def wait_until_it_can_stop() -> str:
    """Fails after tributary:wait_seconds."""
    if settings()["force"] or not is_up():
        return "not asked"
    brokers = [one for one in json.loads(run("broker", "list", "--output", "json")) if one["host"] == __opts__["id"]]
    if not brokers:
        raise CommandExecutionError(f"no broker advertises {__opts__['id']}; the pillar tributary:force restarts this one without a check")
    # Each data directory that this machine has started with has an id of its own.
    own = max(brokers, key=lambda one: (one["state"] != "OFFLINE", one["id"]))
    return run("broker", "can-stop", own["id"], "--wait", f"{settings()['wait_seconds']}s")
