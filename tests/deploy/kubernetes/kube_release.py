"""A release of the chart docker/helm/tributary, driven by the commands of docs/deploy/kubernetes.md."""
import json
import subprocess
from typing import Any

from harness.deploy import image
from harness.deploy.machines import run, wait_for
from kube_cluster import get, is_ready, kubectl

CHARTS = image.ROOT / "docker/helm"
PATIENCE = 300


class Release:
    """`options` go to each helm command. Changes are words like a.b=c, for --set; those that succeed stay."""

    def __init__(self, name: str, *options: object) -> None:
        self.name, self._options = name, list(options)
        self.bootstrap = f"{name}.default.svc.cluster.local:9092"
        self.selector = f"--selector=app.kubernetes.io/instance={name},app.kubernetes.io/component!=check"

    def command(self, *words: str) -> list[str]:
        more = [word if word.startswith("--") else f"--set={word}" for word in words]
        return ["helm", "upgrade", "--install", self.name, *map(str, [CHARTS / "tributary", *self._options]), *more]

    def deploy(self, *changes: str) -> None:
        run(*self.command(*changes, "--wait"))
        self._options += [f"--set={change}" for change in changes]

    def repair(self, revision: int = 0) -> None:
        """Upgrades, or rolls back to a revision. With --wait, Helm would give up at once over the pods that still fail."""
        run(*(["helm", "rollback", self.name, revision] if revision else self.command()))
        kubectl("rollout", "status", "statefulset", self.name, f"--timeout={PATIENCE}s")

    def expect_refusal(self, message: str, *words: str) -> None:
        before = self.identities()
        done = run(*self.command(*words), check=False)
        assert done.returncode and message in done.stdout + done.stderr, f"not refused with '{message}': {done.stdout}{done.stderr}"
        assert self.identities() == before, "a refused change has touched pods"

    def interrupt_install(self, signal: int) -> None:
        helm = subprocess.Popen(self.command("--wait"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        wait_for("the first pod", self.pods, pause=0.1)
        helm.send_signal(signal)
        assert helm.wait() != 0

    def uninstall(self) -> None:
        run("helm", "uninstall", self.name)
        wait_for(f"the pods of {self.name} to end", lambda: not self.pods(), PATIENCE, 1)

    def pods(self) -> dict[str, dict[str, Any]]:
        return {pod["metadata"]["name"]: pod for pod in get("pods", self.selector)}

    def identities(self) -> set[tuple[str, str]]:
        return {(name, pod["metadata"]["uid"]) for name, pod in self.pods().items() if "deletionTimestamp" not in pod["metadata"]}

    def wait_for_pod(self, number: int) -> None:
        wait_for(f"pod {number} to be ready", lambda: is_ready(get("pod", f"{self.name}-{number}")), PATIENCE, 1)

    def tool(self, *words: object, **how: Any) -> str:
        return kubectl("exec", "-i", f"{self.name}-0", "--", "tributary", *words, **how)

    def brokers(self) -> dict[int, dict[str, Any]]:
        return {broker["id"]: broker for broker in json.loads(self.tool("broker", "list", "--output=json"))}

    def voters(self) -> set[int]:
        return {node["id"] for node in json.loads(self.tool("quorum", "describe", "--output=json"))["nodes"] if node["role"] != "OBSERVER"}

    def read(self, topic: str) -> list[str]:
        return sorted(self.tool("consume", topic, "-o", ":end", "-f", r"%v\n").splitlines())

    def wait_until_healthy(self) -> None:
        self.tool("cluster", "health", "--wait", f"{PATIENCE}s")
