"""The stand-in for Marathon with seven agents, a registry, a secret store and a server for the rendered files."""
import functools
import json
import re
import threading
from typing import Any

import api
import mesos_dns
import yaml
from harness.deploy import described, machines
from harness.deploy.image import ROOT, Image
from mesos import CURL, Agent, Definition, Mesos, Task
from scheduler import Marathon

REGION = "aws/eu-west-1"
GROUP, BROKERS = "/stream/eu-west", "/stream/eu-west/broker"


def flags_of_the_manual(program: str) -> dict[str, str]:
    return dict(re.findall(r"(--\S+) (\S+)", re.findall(rf"(?m)^{program} (--.*)", (ROOT / "docs/deploy/marathon.md").read_text())[0]))


class Bed:
    def __init__(self, images: list[Image]) -> None:
        folder = machines.sandbox_folder()
        # An app without constraints would land in the wrong region, or twice in one zone.
        self.agents = [Agent(7, "aws/us-east-2", "us-east-2a"), *(Agent(n, REGION, f"eu-west-1{z}") for n, z in enumerate("aabbcc", 1))]
        for agent in self.agents:
            machines.network(agent.number)
        registry = {image.name.replace("localhost", "registry.example"): image for image in images}
        mesos = Mesos(self.agents, self.agents[0].region, registry, folder / "secrets", flags_of_the_manual("mesos-agent"))
        self.marathon = Marathon(mesos, flags_of_the_manual("marathon"))
        with open(folder / "hosts", "a") as hosts:
            print(machines.BRIDGE, "marathon.example", file=hosts)
        described.serve(8080, functools.partial(api.Handler, self.marathon))
        described.serve_artifacts(folder / "artifacts")
        threading.Thread(target=mesos_dns.serve, args=(self.marathon, machines.BRIDGE), daemon=True).start()
        users_of_the_manual = yaml.safe_load(re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/deploy/services.md").read_text())[0])
        self.platform = described.Platform(folder / "artifacts", folder / "secrets", region=REGION, hosts="broker-{n}.example",
                                           bootstrap=["broker-eu-west-stream.marathon.mesos:9092"],
                                           names=[agent.host for agent in self.agents], **users_of_the_manual)
        self.platform.render()
        self.guide = (f"Marathon is http://marathon.example:8080. The agents 10.77.0.11 to 16 are in three zones of {REGION}.\n"
                      f"The registry has {', '.join(registry)}. The secret store is the folder {folder}/secrets.\n"
                      f"http://artifacts.example serves {folder}/artifacts; platform.yaml there is a description that fits.\n"
                      f"The output of tasks is in {folder}/agent-*/tasks/*/sandbox/stdout.")

    def curl(self, method: str, path: str, body: Any = None, status: int = 200) -> Any:
        data = [] if body is None else ["-H", "Content-Type: application/json", "-d", "@-"]
        answer = machines.run(*CURL, "-X", method, *data, "--write-out", "%{http_code}", f"http://marathon.example:8080/v2{path}",
                              input=json.dumps(body)).stdout
        assert int(answer[-3:]) == status, f"{method} {path}: {answer}"
        return json.loads(answer[:-3])

    def rendered(self, name: str = "eu-west") -> Definition:
        self.platform.render()
        return json.loads((self.platform.folder / f"docker/marathon/{name}.json").read_text())

    def put(self, app: Definition, force: bool = False, status: int = 200) -> Any:
        return self.curl("PUT", f"/apps{app['id']}?partialUpdate=false{'&force=true' * force}", app, status)

    def settle(self) -> None:
        def is_over() -> bool:
            failing = [app.failures[-1] for app in self.marathon.apps.values() if app.deployment and len(app.failures) > 3]
            assert not failing, f"{failing[0].id}: {failing[0].outcome}"
            return not self.curl("GET", "/deployments")
        machines.wait_for("the deployments to end", is_over, 300)

    def deploy(self, app: Definition, force: bool = False) -> None:
        self.put(app, force)
        self.settle()

    def brokers(self) -> list[Task]:
        return self.marathon.tasks(BROKERS)

    def lose(self, agent: Agent) -> None:
        agent.is_lost, agent.makes_offers = True, False
        machines.plug(agent.number, False)
        for task in self.marathon.tasks():
            if task.place.agent is agent:
                task.process.kill()

    def show_logs(self) -> None:
        for app in self.marathon.apps.values():
            for task in [*app.failures[-1:], *(one.task for one in app.instances)]:
                print(f"---- {task.id} on {task.place.agent.host}: {task.state} {task.outcome}", *task.log().splitlines()[-20:], sep="\n")
