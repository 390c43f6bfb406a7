"""The states of the formula `tributary`.

Each configuration gets a folder of its own, named after its hash. So the command line of a broker tells whether it needs a restart,
also after a run that was interrupted, and a configuration that fails its check has replaced nothing.
"""
# ruff: noqa: F821  (Salt provides __salt__, __opts__ and __env__)
import hashlib
import json
import os
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from salt.exceptions import CommandExecutionError

__salt__: dict[str, Any]
__opts__: dict[str, Any]
__env__: str

CONFIGURATIONS = Path("/etc/tributary/salt")
DROP_IN = Path("/etc/systemd/system/tributaryd.service.d/salt.conf")
Result = dict[str, Any]


def _outcome(name: str, work: Callable[[], str], changes: Result | None = None) -> Result:
    """`work` returns the comment."""
    result = {"name": name, "changes": changes or {}}
    if __opts__["test"]:
        return result | {"result": None if changes else True, "comment": "left out of a test run"}
    try:
        return result | {"result": True, "comment": work()}
    except CommandExecutionError as error:
        return result | {"result": False, "comment": str(error), "changes": {}}


def _call(*command: str) -> str:
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=__salt__["tributary.settings"]()["wait_seconds"])
    except subprocess.TimeoutExpired as late:
        raise CommandExecutionError(f"{late} (tributary:wait_seconds)") from None
    if done.returncode:
        raise CommandExecutionError(done.stdout + done.stderr or f"exit code {done.returncode} of {' '.join(command)}")
    return done.stdout


def _replace(path: Path, text: str, mode: int) -> None:
    draft = path.with_name(path.name + ".new")
    draft.write_text(text, "utf-8")
    draft.chmod(mode)
    draft.replace(path)


def _assignment(name: str, value: object) -> str:
    return '{}="{}"\n'.format(name, re.sub(r'["\\$`]', r"\\\g<0>", str(value)))


class _Configuration:
    def __init__(self) -> None:
        wanted = __salt__["tributary.configuration"](__env__)
        self.folder = CONFIGURATIONS / hashlib.sha256(json.dumps(wanted, sort_keys=True).encode()).hexdigest()[:12]
        self.files = {re.sub(r"[^\w.-]", "_", f"{place}-{name}"): text for place, (name, text) in enumerate(wanted["config"])}
        self.command = ["/usr/bin/tributaryd", *(f"--config={self.folder / name}" for name in self.files)]
        variables = wanted["variables"] | {name: self.folder / name for name in wanted["files"]}
        self.files |= wanted["files"] | {"environment": "".join(_assignment(*entry) for entry in variables.items())}
        line = " ".join(self.command)
        self.unit = (f"# Salt has written this file.\n[Service]\nEnvironmentFile={self.folder}/environment\nExecStart=\nExecStart={line}\n"
                     f"ExecReload=\nExecReload={line} --check-config\nExecReload=/bin/kill -HUP $MAINPID\n")

    def is_in_use(self) -> bool:
        process = Path("/proc", _call("systemctl", "show", "--value", "--property=MainPID", "tributaryd").strip())
        try:
            return ((process / "cmdline").read_text().split("\0")[:-1] == self.command and DROP_IN.read_text() == self.unit
                    and os.path.samefile(process / "exe", self.command[0])
                    and all((self.folder / name).read_bytes() == text.encode() for name, text in self.files.items()))
        except FileNotFoundError:
            return False

    def write_and_check(self) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        shutil.chown(CONFIGURATIONS, "root", "tributary")
        for folder, mode in ((CONFIGURATIONS, 0o750), (self.folder, 0o755)):
            folder.chmod(mode)
        for name, text in self.files.items():
            _replace(self.folder / name, text, 0o644)
        _call("systemd-run", "--quiet", "--wait", "--pipe", "--collect", "--uid=tributary", "-pEnvironmentFile=-/etc/tributary/environment",
              f"-pEnvironmentFile={self.folder}/environment", *self.command, "--check-config")

    def take_into_use(self) -> str:
        self.write_and_check()
        __salt__["tributary.wait_until_it_can_stop"]()
        _replace(DROP_IN, self.unit, 0o644)
        _call("systemctl", "enable", "tributaryd")  # reads the units again
        subprocess.run(["systemctl", "reset-failed", "tributaryd"], capture_output=True)  # fails for a unit that has never run
        try:
            _call("systemctl", "restart", "tributaryd")
        except CommandExecutionError as error:
            raise CommandExecutionError(f"{error}\n{_call('journalctl', '--unit=tributaryd', '--lines=20', '--output=cat')}") from None
        for old in set(CONFIGURATIONS.iterdir()) - {self.folder}:
            shutil.rmtree(old)
        return "the broker has started"


def described(name: str) -> Result:
    """The pillar, the secrets and the files of this machine are there."""
    return _outcome(name, lambda: f"the configuration is {_Configuration().folder.name}")


def can_stop(name: str) -> Result:
    """The cluster can do without this broker."""
    return _outcome(name, __salt__["tributary.wait_until_it_can_stop"])


def running(name: str) -> Result:
    """The broker runs the installed program with the pillar's configuration. It is restarted only when it can stop."""
    wanted = _Configuration()
    if wanted.is_in_use():
        return _outcome(name, lambda: "the broker runs with this configuration")
    return _outcome(name, wanted.take_into_use, {"started with": str(wanted.folder)})


def healthy(name: str) -> Result:
    """All brokers are healthy. A link or an archive that needs an operator does not hold up the next restart."""
    wait = f"{__salt__['tributary.settings']()['wait_seconds']}s"
    return _outcome(name, lambda: __salt__["tributary.run"]("cluster", "health", "--brokers-only", "--wait", wait))
