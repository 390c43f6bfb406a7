"""Apache Kafka: its jars and nodes, and the verbs of tests/interop/apache-kafka, which describes them and the environment."""
import argparse
import base64
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterable, Mapping, Sequence

from harness import ROOT, members
from harness.maven import fetch_jars
from harness.members import FIRST_CONTROLLER, PROTOCOLS, Member, Settings, given_properties, write_properties
from harness.processes import Process
from harness.waiting import Failure, until

VERSION = os.environ.get("KAFKA_VERSION", "4.4.0")
PATIENCE = float(os.environ.get("KAFKA_PATIENCE", "90"))
COLLECTOR = os.environ.get("KAFKA_JVM") or "-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35"  # Kafka's own
QUICK = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"
LOGGING = ROOT / "tests/interop/log4j2.xml"


def jars() -> pathlib.Path:
    if missing := [tool for tool in ("java", "mvn") if not shutil.which(tool)]:
        raise Failure(f"{' and '.join(missing)} not found: run .ci/install java")
    kafka = [("org.apache.kafka", name, VERSION) for name in ("kafka_2.13", "kafka-tools")]
    logging = [("org.apache.logging.log4j", f"log4j-{name}", "2.26.1") for name in ("api", "core", "slf4j-impl", "1.2-api")]
    return fetch_jars(f"tributary-kafka-{VERSION}", kafka + logging)


def java(flags: str, *words: object, classes: pathlib.Path | None = None) -> list[str]:
    """`classes` is a folder of other jars than those of jars()."""
    heap = ["-Xms256m", f"-Xmx{os.environ.get('KAFKA_HEAP', '512m')}"]
    return ["java", *heap, *flags.split(), f"-Dlog4j2.configurationFile={LOGGING}", "-cp", f"{classes or jars()}/*", *map(str, words)]


def new_id() -> str:
    """Never begins with a dash, which Kafka's tools would take for an option."""
    return base64.urlsafe_b64encode(b"\x01" + os.urandom(15)).decode().rstrip("=")


def format_command(properties: pathlib.Path, cluster_id: str, *options: str, classes: pathlib.Path | None = None) -> list[str]:
    return java(QUICK, "kafka.tools.StorageTool", "format", "-t", cluster_id, "-c", properties, *options, classes=classes)


class Node(Member):
    """Change its attributes before it starts."""

    wrapper: Sequence[str] = ()  # a command before Java's, which must exec it
    flags = COLLECTOR
    classes: pathlib.Path | None = None
    main_class = "kafka.Kafka"
    started = "Kafka Server started"

    def launch(self) -> Process:
        process = Process([*self.wrapper, *java(self.flags, self.main_class, self.properties, classes=self.classes)], self.output)
        self.pid_file.write_text(f"{process.pid}\n")
        return process


def launch(nodes: Iterable[Node], patience: float = PATIENCE) -> None:
    """Returns when all of them serve."""
    def wait(node: Node, process: Process) -> None:
        try:
            until(f"node {node.id} serves", lambda: node.started in process.said() or process.poll() is not None, patience, pause=0.02)
        except Failure as late:
            raise process.failure(str(late)) from None
        if node.started not in process.said():
            raise process.failure(f"node {node.id} has ended")
    for node, process in [(node, node.launch()) for node in nodes]:
        wait(node, process)


def found(directory: pathlib.Path, nodes: Sequence[Node], voters: Mapping[Node, str], options: Sequence[str]) -> None:
    """Formats the directories of a new cluster. `voters` has the addresses of its controllers; `options` are for kafka-storage.sh."""
    cluster_id = new_id()
    (directory / "cluster.id").write_text(cluster_id + "\n")
    (directory / "bootstrap.controllers").write_text(",".join(voters.values()) + "\n")
    founders = ["--initial-controllers", ",".join(f"{node.id}@{address}:{new_id()}" for node, address in voters.items())]
    commands = [format_command(node.properties, cluster_id, *options, *(founders if node in voters else ["--no-initial-controllers"]),
                               classes=node.classes) for node in nodes]
    running = [subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) for command in commands]
    outputs = [process.communicate()[0] for process in running]
    for node, process, output in zip(nodes, running, outputs, strict=True):
        if process.returncode != 0:
            raise Failure(f"the directory of node {node.id} cannot be formatted:\n{output}")


def configure(node: Node, settings: Settings, file: str | None = None) -> None:
    """A node that is only a controller takes no listeners from the files."""
    given = given_properties(file, node)
    for key in ("listeners", "advertised.listeners", "inter.broker.listener.name") if settings["process.roles"] == "controller" else ():
        given.pop(key, None)
    write_properties(node.properties, {"node.id": node.id, "log.dirs": node.data, "controller.listener.names": "CONTROLLER",
                                       "listener.security.protocol.map": f"CONTROLLER:PLAINTEXT,{PROTOCOLS}", **settings, **given})


def start(options: argparse.Namespace) -> None:
    directory = options.directory
    directory.mkdir(parents=True, exist_ok=True)
    brokers = [Node(directory, options.first_id + i) for i in range(options.brokers)]
    controllers = [Node(directory, FIRST_CONTROLLER + i) for i in range(options.controllers)]
    ports = {node: options.port + 3 * i for i, node in enumerate(brokers + controllers)}
    clients = {node: f"127.0.0.1:{ports[node]}" for node in brokers}
    voters = {node: f"127.0.0.1:{ports[node] + 1}" for node in controllers or brokers}
    shared = members.topic_defaults(options.expect or options.brokers) | {
        "controller.quorum.bootstrap.servers": ",".join(voters.values()),
        "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}
    for rack, node in enumerate(ports, 1):
        listeners = {role: f"{name}://{addresses[node]}" for role, name, addresses
                     in (("broker", "PLAINTEXT", clients), ("controller", "CONTROLLER", voters)) if node in addresses}
        own = {"process.roles": ",".join(listeners), "listeners": ",".join(listeners.values())}
        configure(node, shared | own | ({"broker.rack": f"RACK{rack}"} if node in clients else {}), options.properties)
    found(directory, list(ports), voters, os.environ.get("KAFKA_FORMAT", "").split())
    launch(controllers)  # first, because a broker that starts with them may never register
    launch(brokers)
    (directory / "bootstrap").write_text(",".join(clients.values()) + "\n")


def resume(options: argparse.Namespace) -> None:
    node = Node(options.directory, options.id)
    node.wait_for_end(PATIENCE)
    launch([node])


def stop(options: argparse.Namespace) -> None:
    members.stop_all(members.members(options.directory), 30)  # a broker waits longer for controllers that have stopped first


def parse(words: Sequence[str], description: str | None) -> argparse.Namespace:
    return members.parse(words, description, {"start": start, "resume": resume, "stop": stop, "jars": lambda _: print(jars())},
                         first_id=1, controllers=0, expect=0)
