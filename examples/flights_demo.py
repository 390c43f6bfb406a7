"""What `regions-demo` and `secure-demo` share: nine brokers, the flights, the table and the count.

The brokers of a cluster share config/demo/CLUSTER.yaml. Their data is in build/demo while they run, and deleted at the end. The table is
the status of the central cluster's links. At the end, every record is read back and compared with what was produced.
"""
import contextlib
import fcntl
import itertools
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Collection, Iterator
from typing import IO, Any

from harness import BIN, ROOT
from harness.processes import Daemon
from harness.waiting import Failure

WORK = ROOT / "build/demo"
PATIENCE = 180  # seconds
REGIONS = ("jfk", "lga")
PORTS = {"centre": 10, "jfk": 11, "lga": 12}  # how they begin in config/demo
NODES = (1, 2, 3)
LATE = re.compile("^[0-9]{3}")
Process = subprocess.Popen[Any]
Link = dict[str, Any]


@contextlib.contextmanager
def ending(processes: Collection[Process]) -> Iterator[None]:
    """They end with this block, whatever ends it, and all at once: brokers that stop wait for each other."""
    try:
        yield
    finally:
        for process in processes:
            process.terminate()
        for process in processes:
            try:
                process.wait(30)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()


@contextlib.contextmanager
def work_folder() -> Iterator[None]:
    """Empty at the beginning, gone at the end. A second demonstration would share it and the ports, so it is refused."""
    WORK.parent.mkdir(exist_ok=True)
    with open(WORK.with_suffix(".lock"), "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("demo: another demo is running in this folder")
        shutil.rmtree(WORK, ignore_errors=True)
        WORK.mkdir()
        try:
            yield
        finally:
            shutil.rmtree(WORK)
            os.unlink(lock.name)


class Setup:
    """How the clusters are set up and used: unsecured."""

    def prepare(self) -> None:
        """Runs before any broker."""

    def files(self, cluster: str) -> list[str]:
        return [f"config/demo/{cluster}.yaml"]

    def environment(self, cluster: str, node: int) -> dict[str, str]:
        return {"NODE": str(node)}

    def admit(self, cluster: str) -> None:
        """Runs when the cluster has formed, before clients and links use it."""

    def tool_options(self) -> list[str]:
        return []

    def kcat_options(self, user: str) -> list[str]:
        return []

    def console(self, cluster: str) -> str:
        """Its address, and what else a person needs to get in."""
        return f"http://{admin_address(cluster)}/"

    def finale(self) -> bool:
        """Runs after the count. Returns whether all went well."""
        return True


class Clusters:
    """The three brokers of each cluster."""

    def __init__(self, setup: Setup) -> None:
        self.setup = setup
        self.processes: dict[tuple[str, int], Daemon] = {}

    def start(self, brokers: list[tuple[str, int]]) -> None:
        """Returns when all of them serve clients."""
        for cluster, node in brokers:
            options = [*(f"--config={file}" for file in self.setup.files(cluster)), "--set=network.threads=3"]
            self.processes[cluster, node] = Daemon(options, WORK / f"{cluster}-{node}.log", self.setup.environment(cluster, node))
        for broker in brokers:
            self.processes[broker].ready(PATIENCE)

    def kill(self, cluster: str, node: int) -> None:
        self.processes[cluster, node].kill()
        self.processes[cluster, node].wait()


def addresses(cluster: str) -> str:
    return ",".join(f"127.0.0.1:{PORTS[cluster]}{node}92" for node in NODES)


def admin_address(cluster: str) -> str:
    return f"127.0.0.1:{PORTS[cluster]}194"


def split_flights() -> tuple[int, int]:
    """One file a region; how many flights these are, and how many of them are late."""
    late = total = 0
    with contextlib.ExitStack() as stack:
        files = {region: stack.enter_context(open(WORK / f"{region}.txt", "w")) for region in REGIONS}
        flights = stack.enter_context(subprocess.Popen([ROOT / "examples/flights"], stdout=subprocess.PIPE, text=True))
        assert flights.stdout
        for line in flights.stdout:
            flight = json.loads(line.split("\t", 1)[1])
            if file := files.get(flight["origin"].lower()):
                file.write(line)
                total += 1
                late += bool(LATE.match(flight["dep_delay"]))
    if flights.returncode:
        sys.exit("demo: the flights could not be fetched")
    return total, late


def start_producer(setup: Setup, region: str) -> Process:
    command = ["kcat", *setup.kcat_options("airport"), "-b", addresses(region), "-t", "flights", "-P", "-K\t"]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)


def produce(setup: Setup, region: str) -> Process:
    """Writes a region's flights to the region in small parts, all within ten seconds."""
    flights, parts = (WORK / f"{region}.txt").read_bytes().splitlines(keepends=True), 200
    process = start_producer(setup, region)

    def feed(records: IO[bytes]) -> None:
        with contextlib.suppress(BrokenPipeError), records:
            for part in range(parts):
                records.writelines(flights[len(flights) * part // parts:len(flights) * (part + 1) // parts])
                records.flush()
                time.sleep(10 / parts)

    threading.Thread(target=feed, args=[process.stdin]).start()
    return process


def ask(setup: Setup, *words: str) -> Any:
    command = [str(BIN / "tributary"), "-X", addresses("centre"), *setup.tool_options(), "--output", "json", *words]
    answer = subprocess.run(command, capture_output=True, text=True, check=False)
    if not answer.stdout:
        sys.exit(f"demo: {answer.stderr}")
    return json.loads(answer.stdout)


class Progress:
    """The status of the central cluster's links, redrawn in place on a terminal, else printed with each piece of news."""

    def __init__(self, setup: Setup) -> None:
        self.setup = setup
        self.drawn = 0

    def show_until(self, done: Callable[[list[Link]], bool], news: str) -> None:
        end = time.monotonic() + PATIENCE
        while True:
            links = [ask(self.setup, "link", "describe", link["name"]) for link in ask(self.setup, "link", "list")]
            last = done(links)
            lines = [*table(links), news]
            if sys.stdout.isatty():
                print(f"\033[{self.drawn}A\033[J" * bool(self.drawn) + "\n".join(lines), flush=True)
                self.drawn = len(lines)
            elif last:
                print("\n".join(lines), flush=True)
            if last:
                return
            if time.monotonic() > end:
                sys.exit(f"demo: the central cluster does not have every record once after {PATIENCE} s")
            time.sleep(0.3)


def position(link: Link, flow: str) -> int:
    return sum(partition["position"] or 0 for partition in link["partitions"] if partition["flow"] == flow)


def table(links: list[Link]) -> list[str]:
    lines = [f"{'region':8} {'mirrored':>9} {'aggregated':>10} {'lag':>10}   state"]
    for link in links:
        lag = "-" if link["lag_seconds"] is None else f"{link['lag_seconds']:.2f} s"
        lines.append(f"{link['name']:8} {position(link, 'copy'):9,} {position(link, 'all'):10,} {lag:>10}   {link['state']}")
    return lines


def gather(setup: Setup, clusters: Clusters, total: int) -> None:
    def gathered(links: list[Link]) -> int:
        if any(producer.poll() for producer in producers):
            sys.exit("demo: a producer failed")
        return sum(position(link, "all") for link in links)

    def finished(links: list[Link]) -> bool:
        return gathered(links) == total and all(link["lag"] == 0 for link in links) and ask(setup, "cluster", "health")["healthy"]

    progress = Progress(setup)
    producers = [produce(setup, region) for region in REGIONS]
    with ending(producers):
        progress.show_until(lambda links: gathered(links) > total / 4, "all nine brokers are running")
        leader = ask(setup, "quorum", "describe")["leader"]
        clusters.kill("centre", leader)
        begin = time.monotonic()
        while (successor := ask(setup, "quorum", "describe")["leader"]) in (None, leader):
            if time.monotonic() > begin + PATIENCE:
                sys.exit(f"demo: the central cluster has no active controller after {PATIENCE} s")
            time.sleep(0.1)
        taken_after = time.monotonic() - begin
        news = f"central cluster: killed broker {leader}, the active controller; broker {successor} took over after {taken_after:.1f} s"
        progress.show_until(lambda links: gathered(links) > total / 2, news)
        clusters.start([("centre", leader)])
        progress.show_until(finished, f"{news}; broker {leader} restarted")


def read_back(setup: Setup, topic: str) -> list[str]:
    command = ["kcat", *setup.kcat_options("analyst"), "-b", addresses("centre"), "-t", topic, "-C", "-e", "-q", "-f", "%k\t%s\n"]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()


def verify(setup: Setup, late: int) -> bool:
    """Every record once: nothing lost, nothing duplicated, nothing changed."""
    produced = {f"{region}.flights": sorted((WORK / f"{region}.txt").read_text().splitlines()) for region in REGIONS}
    produced["flights"] = sorted(line for lines in produced.values() for line in lines)
    equal = {topic: sorted(read_back(setup, topic)) == lines for topic, lines in produced.items()}
    equal["late-flights"] = len(read_back(setup, "late-flights")) == late
    for topic, good in equal.items():
        count = len(produced[topic]) if topic in produced else late
        print(f"{topic:14} {count:9,} records, {'equal' if good else 'NOT EQUAL to what was produced'}")
    return all(equal.values())


def stay(setup: Setup) -> None:
    """Each region sends its flights again, 50 a second, and a group reads them in the central cluster, until a signal."""
    print()
    for cluster in PORTS:
        print(f"{cluster:8} brokers: {addresses(cluster)}\n{'':8} console: {setup.console(cluster)}")
    print("Flights are produced until you press Ctrl-C. Open the central cluster's console, or try in another terminal:\n"
          f"  build/release/bin/tributary -X 127.0.0.1:{PORTS['centre']}192 link describe jfk", *setup.tool_options(), flush=True)
    flights = [itertools.cycle((WORK / f"{region}.txt").read_bytes().splitlines(keepends=True)) for region in REGIONS]
    producers = [start_producer(setup, region) for region in REGIONS]
    reader = subprocess.Popen([BIN / "tributary", "-X", addresses("centre"), *setup.tool_options(), "consume", "flights", "-g", "board"],
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with ending([*producers, reader]), contextlib.ExitStack() as stack:
        for producer in producers:
            stack.callback(producer.kill)  # kcat ignores other signals while it waits for input
        for producer, own in itertools.cycle(zip(producers, flights, strict=True)):
            assert producer.stdin
            try:
                os.write(producer.stdin.fileno(), b"".join(itertools.islice(own, 10)))
            except BrokenPipeError:
                # The clusters stay, because their user may have deleted the topic to see what happens.
                print("demo: a producer has failed, so no more flights are produced", flush=True)
                signal.pause()
            time.sleep(0.1)


def show(setup: Setup) -> int:
    os.chdir(ROOT)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit("demo: stopped by a signal"))
    clusters = Clusters(setup)
    with work_folder(), ending(clusters.processes.values()):
        total, late = split_flights()
        setup.prepare()
        for together in (REGIONS, ["centre"]):
            clusters.start([(cluster, node) for cluster in together for node in NODES])
            for cluster in together:
                setup.admit(cluster)
        print(f"The central cluster's console: {setup.console('centre')}", flush=True)
        gather(setup, clusters, total)
        good = verify(setup, late) and setup.finale()
        if "--stay" in sys.argv[1:]:
            stay(setup)
        return 0 if good else 1


def run(setup: Setup) -> int:
    """Returns the exit code."""
    try:
        return show(setup)
    except KeyboardInterrupt:
        return 130
    except Failure as failure:
        sys.exit(f"demo: {failure}")
