"""The part of Marathon's HTTP API that docs/deploy/marathon.md uses."""
import dataclasses
import http.server
import json
import posixpath
import re
import urllib.parse
from typing import Any

from mesos import Definition, Task
from scheduler import App, Marathon, Refusal

Answer = tuple[int, Any]


def _task_json(task: Task) -> Definition:
    return {"id": task.id, "appId": task.app["id"], "host": task.place.agent.host, "ports": task.place.ports, "state": task.state,
            "version": task.version, "zone": task.place.agent.zone, "healthCheckResults": [{"alive": task.is_healthy}]}


@dataclasses.dataclass
class Call:
    marathon: Marathon
    query: dict[str, str]
    body: Definition

    def _app(self, name: str) -> App:
        if name not in self.marathon.apps:
            raise Refusal(404, f"App '{name}' does not exist")
        return self.marathon.apps[name]

    def _deploy(self, definitions: list[Definition], deleted: list[str], restart: bool = False) -> Answer:
        return 200, {"deploymentId": self.marathon.deploy(definitions, deleted, self.query.get("force") == "true", restart)}

    def deployments(self) -> Answer:
        return 200, [{"id": app.deployment.id, "affectedApps": [name]} for name, app in self.marathon.apps.items() if app.deployment]

    def tasks(self, name: str) -> Answer:
        return 200, {"tasks": [_task_json(one.task) for one in self._app(name).instances]}

    def get_app(self, name: str) -> Answer:
        app = self._app(name)
        facts = {"version": app.version, "tasksHealthy": sum(one.is_healthy for one in app.instances)} | self.tasks(name)[1]
        for task in app.failures[-1:]:
            facts["lastTaskFailure"] = {"taskId": task.id, "host": task.place.agent.host, "message": task.outcome}
        return 200, {"app": app.definition | facts}

    def create_app(self) -> Answer:
        if self.body.get("id") in self.marathon.apps:
            raise Refusal(409, f"An app with id [{self.body['id']}] already exists.")
        self._deploy([self.body], [])
        return 201, self.body

    def put_app(self, name: str) -> Answer:
        is_partial = name in self.marathon.apps and self.query.get("partialUpdate") != "false"
        return self._deploy([(self._app(name).definition if is_partial else {}) | self.body | {"id": name}], [])

    def restart_app(self, name: str) -> Answer:
        return self._deploy([self._app(name).definition], [], restart=True)

    def delete_app(self, name: str) -> Answer:
        self._app(name)
        return self._deploy([], [name])

    def kill_task(self, name: str, task: str) -> Answer:
        app = self._app(name)
        instance = next((one for one in app.instances if one.task.id == task), None)
        if not instance:
            raise Refusal(404, f"Task '{task}' does not exist")
        instance.task.kill()
        if self.query.get("wipe") == "true":
            app.wipe(instance)
        return 200, {"task": _task_json(instance.task)}

    def put_group(self, name: str) -> Answer:
        """Apps that the group no longer lists are deleted. The groups within it stay."""
        apps = self.body.get("apps")
        if apps is None or any(posixpath.dirname(app.get("id", "")) != name for app in apps):
            raise Refusal(422, f"Object is not valid: expected apps whose ids are directly below {name}")
        listed = [app["id"] for app in apps]
        return self._deploy(apps, [one for one in self.marathon.apps if posixpath.dirname(one) == name and one not in listed])

    def delete_group(self, name: str) -> Answer:
        if apps := [one for one in self.marathon.apps if one.startswith(name + "/")]:
            return self._deploy([], apps)
        raise Refusal(404, f"Group '{name}' does not exist")


ROUTES = {
    "GET /v2/deployments": Call.deployments,
    "GET /v2/apps(/.+)/tasks": Call.tasks,
    "GET /v2/apps(/.+)": Call.get_app,
    "POST /v2/apps": Call.create_app,
    "POST /v2/apps(/.+)/restart": Call.restart_app,
    "PUT /v2/apps(/.+)": Call.put_app,
    "DELETE /v2/apps(/.+)/tasks/(.+)": Call.kill_task,
    "DELETE /v2/apps(/.+)": Call.delete_app,
    "PUT /v2/groups(/.+)": Call.put_group,
    "DELETE /v2/groups(/.+)": Call.delete_group,
}


class Handler(http.server.BaseHTTPRequestHandler):
    def __init__(self, marathon: Marathon, *connection: Any) -> None:
        self.marathon = marathon
        super().__init__(*connection)

    def _body(self) -> Definition:
        text = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if text and self.headers.get_content_type() != "application/json":
            raise Refusal(415, "Unsupported Media Type")
        try:
            return dict(json.loads(text or "{}"))
        except (TypeError, ValueError) as error:
            raise Refusal(400, f"Invalid JSON: {error}") from None

    def _route(self) -> Answer:
        url = urllib.parse.urlsplit(self.path)
        call = Call(self.marathon, dict(urllib.parse.parse_qsl(url.query)), self._body())
        for pattern, action in ROUTES.items():
            if match := re.fullmatch(pattern, f"{self.command} {url.path}"):
                with self.marathon.lock:
                    return action(call, *match.groups())
        raise Refusal(404, f"the stand-in answers only {', '.join(ROUTES)}")

    def _answer(self) -> None:
        try:
            status, body = self._route()
        except Refusal as refusal:
            status, body = refusal.args[0], {"message": refusal.args[1]}
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode() + b"\n")

    do_GET = do_POST = do_PUT = do_DELETE = _answer
