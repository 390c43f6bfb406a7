"""A stand-in for Marathon's scheduler: it starts, replaces, scales and removes the instances of apps by Marathon's rules."""
import dataclasses
import datetime
import math
import shutil
import threading
import time
import uuid
from collections.abc import Sequence

import placement
import rules
from mesos import Definition, Mesos, Reservation, Task


class Refusal(Exception):
    """Has the status and the message of the API's answer."""


@dataclasses.dataclass(eq=False)
class Instance:
    place: Reservation
    task: Task  # the last one
    launches: int = 1
    should_run: bool = True

    @property
    def is_healthy(self) -> bool:
        return self.task.state == "TASK_RUNNING" and self.task.is_healthy

    def stop(self) -> None:
        self.should_run = False
        self.task.kill()


@dataclasses.dataclass
class Deployment:
    id: str
    capacity: int | None = None  # None while it waits for the app's dependencies
    counted: set[str] = dataclasses.field(default_factory=set)  # new tasks for which an old one was stopped


class App:
    def __init__(self) -> None:
        self.definition: Definition = {}
        self.version = ""  # scaling does not change it
        self.instances: list[Instance] = []
        self.deployment: Deployment | None = None
        self.is_deleted = False
        self.failures: list[Task] = []  # of this version
        self.launch_after = 0.0

    @property
    def count(self) -> int:
        return self.definition.get("instances", 1)

    @property
    def is_resident(self) -> bool:
        return bool(rules.volumes_of(self.definition))

    def wanted(self, new: bool) -> list[Instance]:
        return [one for one in self.instances if one.should_run and (one.task.version == self.version) == new]

    def active(self) -> list[Instance]:
        return [one for one in self.instances if one.should_run or not one.task.has_ended]

    def change(self, definition: Definition, deployment: str, restart: bool) -> None:
        if restart or definition | {"instances": 0} != self.definition | {"instances": 0}:
            self.version, self.failures, self.launch_after = datetime.datetime.now(datetime.UTC).isoformat(), [], 0.0
        self.definition, self.deployment, self.is_deleted = definition, Deployment(deployment), False

    def begin_deployment(self) -> None:
        """Only health counts here, not readiness. That is what makes a forced update dangerous."""
        running = sorted((one for one in self.instances if one.should_run), key=lambda one: (one.place.agent.is_lost, one.task.began))
        for surplus in running[self.count:]:
            surplus.stop()
        strategy = self.definition.get("upgradeStrategy", {"minimumHealthCapacity": 1, "maximumOverCapacity": 1})
        least, most = math.ceil(self.count * strategy["minimumHealthCapacity"]), int(self.count * (1 + strategy["maximumOverCapacity"]))
        healthy = sum(one.is_healthy for one in self.instances)
        if least == most <= healthy:
            least, most = (least - 1, most) if self.is_resident else (least, most + 1)
        self.deployment.capacity = most
        self._stop_old(max(healthy - least, len(self.instances) - self.count, 0))  # stopped instances count too

    def _stop_old(self, count: int) -> None:
        """Among healthy ones Marathon has no order. The oldest is the worst choice after a forced update."""
        for old in sorted(self.wanted(new=False), key=lambda one: (one.is_healthy, one.task.began))[:count]:
            old.stop()

    def continue_deployment(self) -> None:
        ready = {one.task.id for one in self.wanted(new=True) if one.is_healthy and one.task.is_ready}
        self._stop_old(len(ready - self.deployment.counted))
        self.deployment.counted |= ready
        if len(ready) == len(self.active()) == self.count:
            self.deployment = None

    def note_ends(self) -> None:
        for one in [one for one in self.instances if one.task.has_ended]:
            if one.should_run and one.task.version == self.version:
                delay = self.definition.get("backoffSeconds", 1) * self.definition.get("backoffFactor", 1.15) ** min(len(self.failures), 99)
                self.launch_after = time.monotonic() + min(delay, self.definition.get("maxLaunchDelaySeconds", 300))
                self.failures.append(one.task)
            one.should_run = False
            if self.is_deleted or not self.is_resident:
                self.wipe(one)

    def wipe(self, instance: Instance) -> None:
        self.instances.remove(instance)
        shutil.rmtree(instance.place.volumes, ignore_errors=True)

    def lacks_an_instance(self) -> bool:
        capacity = self.deployment.capacity if self.deployment else self.count
        return len(self.wanted(new=True)) < self.count and len(self.active()) < capacity and time.monotonic() >= self.launch_after


class Marathon:
    """Hold `lock` to call deploy(), or to change an app."""

    def __init__(self, mesos: Mesos, flags: dict[str, str]) -> None:
        self.mesos, self.flags, self.lock = mesos, flags, threading.RLock()
        self.apps: dict[str, App] = {}
        threading.Thread(target=self._work, daemon=True).start()

    def tasks(self, app_id: str = "") -> list[Task]:
        """Those that have not ended, oldest first; by default of all apps."""
        with self.lock:
            tasks = [one.task for name, app in self.apps.items() if app_id in ("", name) for one in app.instances]
        return sorted((task for task in tasks if not task.has_ended), key=lambda task: task.began)

    def deploy(self, definitions: Sequence[Definition], deleted: Sequence[str], force: bool, restart: bool = False) -> str:
        """Returns the id of the deployment."""
        known = {name: app.definition for name, app in self.apps.items()}
        for one in definitions:
            if faults := rules.refusals(one) or [*rules.flag_faults(one, self.flags), *rules.update_faults(known.get(one["id"], one), one)]:
                raise Refusal(422, "Object is not valid: " + "; ".join(faults))
        changed = [one for one in definitions if restart or one != known.get(one["id"])]
        changed += [known[name] | {"instances": 0} for name in deleted]
        if not force and any(one["id"] in known and self.apps[one["id"]].deployment for one in changed):
            raise Refusal(409, "App is locked by one or more deployments. Override with the option '?force=true'.")
        deployment = str(uuid.uuid4())
        for one in changed:
            self.apps.setdefault(one["id"], App()).change(one, deployment, restart)
        for name in deleted:
            self.apps[name].is_deleted = True
        return deployment

    def fail_over(self) -> None:
        """The next leader begins each running deployment anew."""
        with self.lock:
            for app in self.apps.values():
                app.deployment = app.deployment and Deployment(app.deployment.id)

    def _work(self) -> None:
        while True:
            with self.lock:
                for app in self.apps.values():
                    self._tend(app)
                self.apps = {name: app for name, app in self.apps.items() if app.instances or not app.is_deleted}
            time.sleep(0.1)

    def _tend(self, app: App) -> None:
        app.note_ends()
        if app.deployment and app.deployment.capacity is None:
            if self._waits_for_dependency(app):
                return
            app.begin_deployment()
        if app.lacks_an_instance():
            self._launch(app)
        if app.deployment:
            app.continue_deployment()

    def _waits_for_dependency(self, app: App) -> bool:
        """Dependencies order the steps of one deployment, apart from removals."""
        others = [self.apps[name].deployment for name in app.definition.get("dependencies", []) if name in self.apps]
        return not app.is_deleted and any(other and other.id == app.deployment.id for other in others)

    def _launch(self, app: App) -> None:
        """An instance with a volume waits for its agent, however long that takes."""
        resting = [one for one in app.instances if one not in app.active()]
        if one := next((one for one in resting if one.place.agent.makes_offers), None):
            one.launches, one.should_run = one.launches + 1, True
            one.task = Task(self.mesos, app.definition, app.version, one.place, one.launches)
        elif not resting:
            reserved = [one.place for other in self.apps.values() for one in other.instances]
            if place := placement.reserve(self.mesos, app.definition, [one.place.agent for one in app.instances], reserved):
                app.instances.append(Instance(place, Task(self.mesos, app.definition, app.version, place, 1)))
