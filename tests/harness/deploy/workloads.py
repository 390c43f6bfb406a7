"""The services of docker/services under any orchestrator. While records flow, each grows from one instance to two and loses one. In the
end every record must have counted exactly once."""
import collections
import contextlib
import itertools
import json
import subprocess
import threading
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Protocol

from harness import BIN, ROOT
from harness.deploy import cache
from harness.deploy import image as images
from harness.deploy.load import Client
from harness.deploy.machines import run, sandbox_folder, wait_for

SOURCES = ROOT / "docker/services"
PARTITIONS = 4
PATIENCE = 300
# Small JVMs. By default a killed instance of Kafka Streams is missed after 45 s, and a new one may get its tasks after ten minutes.
TEST_ENVIRONMENT = {"JAVA_TOOL_OPTIONS": "-Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC", "STREAMS_SESSION_TIMEOUT_MS": "10000",
                    "STREAMS_ACCEPTABLE_RECOVERY_LAG": "10000000", "STREAMS_COMMIT_INTERVAL_MS": "500"}


class Service(Protocol):
    def scale(self, instances: int) -> None:
        """The first call deploys it. Returns when so many are healthy."""

    def kill_one(self) -> None:
        """With SIGKILL. The orchestrator replaces it."""

    def addresses(self) -> list[str]:
        """HOST:PORT_HTTP of those that run."""


def image() -> images.Image:
    """Call it before machines.enter_sandbox()."""
    folder = cache.cached("services", [SOURCES], lambda folder: subprocess.run([SOURCES / "prepare", folder], check=True))
    return images.build(f"localhost/tributary-services:{images.VERSION}", SOURCES / "Dockerfile",
                        {name: folder / name for name in ("jars", "classes")})


class _Topics:
    def __init__(self, client: Client, *names: str) -> None:
        login = sandbox_folder() / "workloads.properties"
        login.write_text("".join(f"{name}={value}\n" for name, value in client.items()))
        self._tool = [BIN / "tributary", "-X", client["bootstrap.servers"], "--command-config", login]
        run(*self._tool, "topic", "create", *names, "-p", PARTITIONS)

    def read(self, topic: str) -> list[list[str]]:
        """Key and value of the committed records."""
        text = run(*self._tool, "consume", topic, "-o", ":end", "--read-committed", "-f", r"%k %v\n").stdout
        return [line.split(" ", 1) for line in text.splitlines()]

    @contextlib.contextmanager
    def flowing(self, topic: str, value_of: Callable[[int], str]) -> Iterator[list[int]]:
        """Writes records with numbers as keys during the block. Afterwards the list has them all."""
        done = threading.Event()
        written: list[Any] = []

        def write() -> None:
            while not done.wait(1):
                numbers = range(len(written), len(written) + 200)
                run(*self._tool, "produce", topic, "-f", r"%k %v\n", input="".join(f"{n} {value_of(n)}\n" for n in numbers))
                written.extend(numbers)
        with ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield written
            finally:
                done.set()
            writer.result()


def _ask(address: str, path: str, put: object = None) -> dict[str, Any]:
    """Empty unless the instance answers with success."""
    request = urllib.request.Request(f"http://{address}{path}", json.dumps(put).encode() if put else None,
                                     {"Content-Type": "application/json"}, method="PUT" if put else "GET")
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as answer:
            parsed: dict[str, Any] = json.load(answer)
            return parsed
    except OSError:
        return {}


def _scale_and_kill(service: Service, tasks_at: Callable[[str], int], all_tasks: int, progress: Callable[[], int]) -> None:
    def settle(title: str, instances: int) -> None:
        def shares() -> list[int]:
            tasks = [tasks_at(address) for address in service.addresses()]
            return tasks if len(tasks) == instances and all(tasks) and sum(tasks) == all_tasks else []
        tasks, before = wait_for(f"{instances} instance(s) to share {all_tasks} tasks", shares, PATIENCE, 1), progress()
        wait_for(f"results of {title}", lambda: progress() > before, PATIENCE, 1)
        print(f"   {title}: tasks {tasks}, {before:,} records so far", flush=True)
    settle("one instance", 1)
    service.scale(2)
    settle("two instances", 2)
    service.kill_one()
    settle("one killed and replaced", 2)


def route_counts(client: Client, service: Service) -> None:
    topics = _Topics(client, "flights", "routes")
    routes = list(itertools.product(["EWR", "JFK", "LGA"], ["ATL", "BOS", "DEN", "LAX", "MIA", "ORD", "SFO"]))

    def flight(number: int) -> str:
        origin, destination = routes[number % len(routes)]
        return json.dumps({"origin": origin, "dest": destination}) if number else "the first record is no flight"

    def counts() -> collections.Counter[str]:
        return collections.Counter({route: int(count) for route, count in topics.read("routes")})
    service.scale(1)
    with topics.flowing("flights", flight) as written:
        _scale_and_kill(service, lambda address: _ask(address, "/health").get("tasks", 0), 2 * PARTITIONS, lambda: counts().total())
    expected = collections.Counter("-".join(routes[number % len(routes)]) for number in written[1:])
    wait_for("all flights to be counted", lambda: counts() >= expected, PATIENCE, 1)
    service.scale(0)
    assert counts() == expected, f"counted too often: {counts() - expected}"
    print(f"   all {len(expected)} counts are exact: {expected.total():,} flights", flush=True)


def _copier(client: Client) -> dict[str, str]:
    """A connector that copies `numbers` to `copy.numbers`, with a task for each partition. It reads as the client's user."""
    login = {"bootstrap.servers": client["bootstrap.servers"]}
    if "sasl.username" in client:
        with open(client["ssl.ca.location"]) as authority:
            login |= {"security.protocol": "SASL_SSL", "sasl.mechanism": client["sasl.mechanism"], "ssl.truststore.type": "PEM",
                      "ssl.truststore.certificates": authority.read(),
                      "sasl.jaas.config": "org.apache.kafka.common.security.scram.ScramLoginModule required "
                                          f"username={json.dumps(client['sasl.username'])} password={json.dumps(client['sasl.password'])};"}
    return {"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector", "topics": "numbers", "tasks.max": str(PARTITIONS),
            "source.cluster.alias": "copy", "target.cluster.alias": "here", "exactly.once.support": "required",
            "consumer.isolation.level": "read_committed",
            **{f"{extra}.enabled": "false" for extra in ("sync.topic.acls", "sync.topic.configs", "emit.offset-syncs")},
            **{f"{side}.cluster.{name}": value for side in ("source", "target") for name, value in login.items()}}


def connect(client: Client, service: Service) -> None:
    topics = _Topics(client, "numbers", "copy.numbers")

    def tasks_at(address: str) -> int:
        tasks = _ask(address, "/connectors/numbers/status").get("tasks", [])
        return sum(task["state"] == "RUNNING" and task["worker_id"] == address for task in tasks)

    def copied() -> list[int]:
        return sorted(int(value) for _, value in topics.read("copy.numbers"))
    service.scale(1)
    wait_for("Connect to take the connector", lambda: _ask(service.addresses()[0], "/connectors/numbers/config", _copier(client)), pause=2)
    with topics.flowing("numbers", str) as written:
        _scale_and_kill(service, tasks_at, PARTITIONS, lambda: len(copied()))
    wait_for("all numbers to be copied", lambda: set(copied()) >= set(written), PATIENCE, 1)
    service.scale(0)
    assert copied() == written, f"{len(copied()) - len(written)} numbers were copied twice"
    print(f"   each of {len(written):,} numbers was copied once", flush=True)
