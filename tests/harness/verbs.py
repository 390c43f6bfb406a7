"""The verbs of tests/interop/cluster, which describes them."""
import argparse
import fcntl
import os
import pathlib
import shutil
import subprocess
from collections.abc import Sequence

from harness import ROOT, members
from harness.members import FIRST_CONTROLLER, PROTOCOLS, Member, Settings, given_properties, read_properties, write_properties
from harness.processes import Daemon
from harness.waiting import Failure

PROTOCOL_MAP = "listener.security.protocol.map"


def launch(nodes: Sequence[Member]) -> None:
    """Returns when all of them serve clients."""
    daemons = []
    for node in nodes:
        daemons.append(Daemon(["--properties", node.properties], node.output, wrapper=os.environ.get("TRIBUTARYD_WRAPPER", "").split()))
        node.pid_file.write_text(f"{daemons[-1].pid}\n")
    for daemon in daemons:
        daemon.ready(float(os.environ.get("PATIENCE") or 30))


def own_settings(node: Member, port: int, rack: int, options: argparse.Namespace) -> Settings:
    settings: Settings = {"node.id": node.id, "broker.rack": f"RACK{rack}", "listeners": f"PLAINTEXT://127.0.0.1:{port}",
                          "admin.listen": f"127.0.0.1:{port + 2}", "log.dirs": node.data, "network.threads": os.environ.get("SHARDS") or 3}
    if sharing := os.environ.get("SHARING"):
        settings["network.threads.sharing"] = sharing
    settings.update(members.topic_defaults(options.brokers) | given_properties(options.properties, node))
    if f":{str(settings['admin.listen']).rpartition(':')[2]}," in f"{settings['listeners']},":
        settings["admin.listen"] = "127.0.0.1:0"  # the file has put a listener on that port
    return settings


def add_controllers(settings: Settings, port: int, options: argparse.Namespace) -> None:
    """The node stands under a quorum, or is one of its voters, or is alone."""
    known = options.directory / "bootstrap.controllers"
    listener = next((one for one in str(settings["listeners"]).replace(",", " ").split() if one.startswith("CONTROLLER:")), None)
    if options.quorum:
        known.write_text(pathlib.Path(options.quorum, known.name).read_text())
        settings |= {"process.roles": "broker", "cluster.id": pathlib.Path(options.quorum, "cluster.id").read_text().strip(),
                     "controller.quorum.bootstrap.servers": known.read_text().strip()}
    elif options.brokers > 1:
        voters = (f"{options.first_id + i}@127.0.0.1:{options.port + 3 * i + 1}" for i in range(options.brokers))
        settings |= {"process.roles": "broker,controller", "controller.quorum.voters": ",".join(voters)}
        if not listener:
            settings["listeners"] = f"{settings['listeners']},CONTROLLER://127.0.0.1:{port + 1}"
    elif listener:
        known.write_text(listener.rpartition("/")[2] + "\n")
    else:
        known.unlink(missing_ok=True)
        return
    settings["controller.listener.names"] = "CONTROLLER"
    if ",CONTROLLER:" not in f",{settings.get(PROTOCOL_MAP)}":
        settings[PROTOCOL_MAP] = f"CONTROLLER:PLAINTEXT,{settings.get(PROTOCOL_MAP) or PROTOCOLS}"


def apache_kafka(*words: object, **environment: str) -> str:
    program = os.environ.get("APACHE_KAFKA") or ROOT / "tests/interop/apache-kafka"
    done = subprocess.run([program, *map(str, words)], env=os.environ | environment, capture_output=True, text=True)
    if done.returncode:
        raise Failure(f"{program} {words[0]} has failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def shared_classes(directory: pathlib.Path, port: int) -> dict[str, str]:
    """Suites start a quorum for every test. Its JVMs find their classes in an archive, made once, and start in a third of the time."""
    archive = pathlib.Path(apache_kafka("jars").splitlines()[-1], "controller.jsa")
    with archive.with_name(".controller.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not archive.exists():
            try:
                apache_kafka("start", directory, "--brokers", 0, "--controllers", 1, "--port", port,
                             JDK_JAVA_OPTIONS=f"-XX:ArchiveClassesAtExit={archive}.new")
                apache_kafka("stop", directory, JDK_JAVA_OPTIONS="")
                shutil.rmtree(directory)
                os.rename(f"{archive}.new", archive)
            except (Failure, OSError):
                archive.touch()  # a JVM that cannot is not asked again, and starts without
    flags = f"-XX:SharedArchiveFile={archive} -Xshare:auto -Xlog:disable -Xlog:all=error:stderr"
    return {"JDK_JAVA_OPTIONS": flags} if archive.stat().st_size else {}


def start_quorum(options: argparse.Namespace) -> pathlib.Path:
    """What the file says of topics and replicas counts for the controllers too, but not where they listen and keep their log."""
    quorum: pathlib.Path = options.directory / "quorum"
    for ending in ("", *(f".{FIRST_CONTROLLER + i}" for i in range(options.controllers))):
        given = read_properties(options.properties and options.properties + ending)
        for key in ("listeners", "advertised.listeners", PROTOCOL_MAP, "log.dirs"):
            given.pop(key, None)
        write_properties(quorum.with_name(f"quorum.properties{ending}"), given)
    port = options.port + 3 * options.brokers
    apache_kafka("start", quorum, "--brokers", 0, "--controllers", options.controllers, "--expect", options.brokers, "--port", port,
                 "--properties", f"{quorum}.properties",
                 KAFKA_JVM=os.environ.get("KAFKA_JVM") or "-XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                 **shared_classes(options.directory / "archive", port))
    return quorum


def start(options: argparse.Namespace) -> None:
    options.directory.mkdir(parents=True, exist_ok=True)
    if options.controllers and not options.quorum:
        options.quorum = start_quorum(options)
    ports = {Member(options.directory, options.first_id + i): options.port + 3 * i for i in range(options.brokers)}
    for rack, (node, port) in enumerate(ports.items(), 1):
        settings = own_settings(node, port, rack, options)
        add_controllers(settings, port, options)
        write_properties(node.properties, settings)
        node.properties.with_suffix(".admin").write_text(f"{settings['admin.listen']}\n")
    launch(list(ports))
    (options.directory / "bootstrap").write_text(",".join(f"127.0.0.1:{port}" for port in ports.values()) + "\n")


def resume(options: argparse.Namespace) -> None:
    node = Member(options.directory, options.id)
    node.wait_for_end(30)
    launch([node])


def stop(options: argparse.Namespace) -> None:
    nodes = members.members(options.directory)
    members.stop_all(nodes, 30 * len(nodes))
    if (options.directory / "quorum").is_dir():
        apache_kafka("stop", options.directory / "quorum")


def parse(words: Sequence[str], description: str | None = None) -> argparse.Namespace:
    return members.parse(words, description, {"start": start, "resume": resume, "stop": stop}, first_id=1, controllers=0, quorum="")
