"""What Mesos does for Marathon: agents run tasks from images, fetch their files, and check their health."""
import dataclasses
import shutil
import subprocess
import threading
import time
import uuid
from pathlib import Path, PurePosixPath
from typing import Any

from harness.deploy import machines
from harness.deploy.image import Image

Definition = dict[str, Any]  # of an app
SANDBOX = PurePosixPath("/mnt/mesos/sandbox")
DOCKER_MANIFEST = "application/vnd.docker.distribution.manifest.v2+json"
CURL = ["curl", "--silent", "--show-error", "--noproxy", "*"]


@dataclasses.dataclass
class Agent:
    number: int
    region: str
    zone: str
    makes_offers: bool = True
    is_lost: bool = False

    @property
    def host(self) -> str:
        return machines.address(self.number)

    @property
    def network(self) -> list[str]:
        return machines.network(self.number)

    @property
    def folder(self) -> Path:
        """Stands for the root of its file system."""
        return machines.sandbox_folder() / f"agent-{self.number}"

    def attribute(self, field: str) -> str | None:
        return {"hostname": self.host, "@hostname": self.host, "@region": self.region, "@zone": self.zone}.get(field)


@dataclasses.dataclass
class Mesos:
    agents: list[Agent]
    region: str  # of the masters
    registry: dict[str, Image]
    secrets: Path  # the secret store: a file for each path
    flags: dict[str, str]  # of the agents
    prefix: str = ""  # Marathon's --env_vars_prefix

    def pull(self, name: str) -> Image:
        assert name in self.registry, f"Failed to pull image '{name}'; the registry has {', '.join(self.registry)}"
        assert self.registry[name].media_type == DOCKER_MANIFEST, f"'{name}' has a manifest that Mesos cannot read"
        return self.registry[name]

    def secret(self, app: Definition, name: str) -> str:
        """As in DC/OS, an app gets only the secrets of the folders that it is in."""
        source = app["secrets"][name]["source"]
        assert PurePosixPath(app["id"]).is_relative_to(PurePosixPath("/", source).parent), f"{app['id']} may not read the secret {source}"
        return (self.secrets / source).read_text()


@dataclasses.dataclass
class Reservation:
    agent: Agent
    ports: list[int]
    id: str = dataclasses.field(default_factory=lambda: str(uuid.uuid4()))

    @property
    def volumes(self) -> Path:
        return self.agent.folder / "volumes" / self.id


def http_status(check: Definition, host: str, port: int, network: list[str]) -> int:
    url = f"{check['protocol'].removeprefix('MESOS_').lower()}://{host}:{port}{check['path']}"
    return int(machines.run(*network, *CURL, "--insecure", "--max-time", check.get("timeoutSeconds", 10), "--output", "/dev/null",
                            "--write-out", "%{http_code}", url, check=False).stdout or 0)


class Task:
    def __init__(self, mesos: Mesos, app: Definition, version: str, place: Reservation, incarnation: int) -> None:
        self.mesos, self.app, self.version, self.place = mesos, app, version, place
        self.id = f"{app['id'][1:].replace('/', '_')}.instance-{place.id}._app.{incarnation}"
        self.sandbox = place.agent.folder / "tasks" / self.id / "sandbox"
        self.sandbox.mkdir(parents=True)
        (self.sandbox / "stdout").touch()
        self.began = time.monotonic()
        self.is_healthy = self.is_ready = False
        self.outcome = ""  # why it has ended
        self.process: subprocess.Popen[bytes] | None = None
        self._kill = threading.Event()
        threading.Thread(target=self._live, daemon=True).start()

    @property
    def state(self) -> str:
        if self.place.agent.is_lost:
            return "TASK_UNREACHABLE"
        if self.outcome:
            return "TASK_KILLED" if self._kill.is_set() else "TASK_FAILED"
        return "TASK_KILLING" if self._kill.is_set() else "TASK_RUNNING" if self.process else "TASK_STAGING"

    @property
    def has_ended(self) -> bool:
        """As far as Mesos knows."""
        return self.state in ("TASK_KILLED", "TASK_FAILED")

    @property
    def named_ports(self) -> dict[str, int]:
        return {one["name"]: port for one, port in zip(self.app.get("portDefinitions", []), self.place.ports, strict=True) if "name" in one}

    def log(self) -> str:
        return (self.sandbox / "stdout").read_text(errors="replace")

    def kill(self) -> None:
        """SIGTERM, and SIGKILL after the grace period."""
        self._kill.set()

    def _live(self) -> None:
        try:
            self.process = self._launch()
        except (AssertionError, LookupError, OSError) as error:
            self.outcome = f"Failed to launch container: {error}"
            return
        for watch in (self._watch_health, self._watch_readiness):
            threading.Thread(target=watch, daemon=True).start()
        while self.process.poll() is None and not self._kill.wait(0.05):
            pass
        self.process.terminate()
        try:
            self.process.wait(self.app.get("taskKillGracePeriodSeconds", 3))
        except subprocess.TimeoutExpired:
            self.process.kill()
        self.outcome = f"Command exited with status {self.process.wait()}"

    def _launch(self) -> subprocess.Popen[bytes]:
        image, user = self.mesos.pull(self.app["container"]["docker"]["image"]), self.app.get("user", "root")
        shutil.chown(self.sandbox, user)
        for artifact in self.app.get("fetch", []):
            name = artifact.get("destPath") or artifact["uri"].rsplit("/", 1)[-1]
            machines.run(*self.place.agent.network, *CURL, "--fail", "--output", self.sandbox / name, "--url", artifact["uri"])
        mounts = [word for volume in self.app["container"].get("volumes", []) for word in self._provide(volume, user)]
        command = (["/bin/sh", "-c", self.app["cmd"]] if "cmd" in self.app
                   else image.config["Entrypoint"] + (self.app.get("args") or image.config["Cmd"] or []))
        with (self.sandbox / "stdout").open("ab") as output:
            return subprocess.Popen([*self.place.agent.network, "unshare", "--mount", "bash", Path(__file__).with_name("run-task.sh"),
                                     image.root, self.sandbox.parent, user, "rw", SANDBOX, self.sandbox, *mounts, "--", *command],
                                    env=self._environment(image), stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def _provide(self, volume: Definition, user: str) -> list[object]:
        """Returns the words for run-task.sh. Only the top folder of a persistent volume is given to the user."""
        path = volume["containerPath"]
        if "secret" in volume:
            assert "volume/secret" in self.mesos.flags["--isolation"].split(","), "the isolator volume/secret is not enabled"
            file = self.sandbox / path.lstrip("/")
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(self.mesos.secret(self.app, volume["secret"]))
            return []
        if "hostPath" in volume:
            return [volume["mode"].lower(), SANDBOX / path, self.place.agent.folder / volume["hostPath"].lstrip("/")]
        (self.place.volumes / path).mkdir(parents=True, exist_ok=True)
        shutil.chown(self.place.volumes / path, user)
        return ["rw", SANDBOX / path, self.place.volumes / path]

    def _environment(self, image: Image) -> dict[str, str]:
        """The agents are taken to set ZONE and REGION, with --executor_environment_variables."""
        app, agent, ports = self.app, self.place.agent, self.place.ports
        variables = dict(entry.split("=", 1) for entry in image.config["Env"])
        variables |= {"ZONE": agent.zone, "REGION": agent.region, "MESOS_SANDBOX": SANDBOX, "MESOS_TASK_ID": self.id,
                      "MARATHON_APP_ID": app["id"], "MARATHON_APP_VERSION": self.version,
                      "MARATHON_APP_RESOURCE_CPUS": float(app.get("cpus", 1)), "MARATHON_APP_RESOURCE_MEM": float(app.get("mem", 128))}
        prefixed: dict[str, object] = {"HOST": agent.host, "PORTS": ",".join(map(str, ports))}
        for index, wanted in enumerate(app.get("portDefinitions", [])):
            prefixed |= dict.fromkeys([f"PORT{index}", f"PORT_{wanted.get('port') or 10000 + index}"], ports[index])
        prefixed |= {f"PORT_{name.upper()}": port for name, port in self.named_ports.items()}
        variables |= {self.mesos.prefix + name: value for name, value in prefixed.items()}
        for name, value in app.get("env", {}).items():
            variables[name] = value if isinstance(value, str) else self.mesos.secret(app, value["secret"])
        return {name: str(value) for name, value in variables.items()}

    def _runs_after(self, seconds: float) -> bool:
        return not self._kill.wait(seconds) and not self.outcome

    def _watch_health(self) -> None:
        """Failures count after the first success, or after the grace period."""
        if not self.app.get("healthChecks"):
            self.is_healthy = True
            return
        check, failures, was_healthy = self.app["healthChecks"][0], 0, False
        pause, port = check.get("delaySeconds", 15), self.place.ports[check.get("portIndex", 0)]
        while self._runs_after(pause):
            pause = check.get("intervalSeconds", 60)
            self.is_healthy = 200 <= http_status(check, "127.0.0.1", port, self.place.agent.network) < 400
            was_healthy |= self.is_healthy
            counts = was_healthy or time.monotonic() - self.began > check.get("gracePeriodSeconds", 300)
            failures = failures + 1 if counts and not self.is_healthy else 0
            if failures >= max(check.get("maxConsecutiveFailures", 3), 1):
                self.kill()

    def _watch_readiness(self) -> None:
        """Marathon asks from its own machine as soon as the task runs, and only until the first success."""
        for check in self.app.get("readinessChecks", []):
            port = self.named_ports[check["portName"]]
            while http_status(check, self.place.agent.host, port, []) not in check.get("httpStatusCodesForReady", [200]):
                if not self._runs_after(check.get("intervalSeconds", 30)):
                    return
        self.is_ready = True
