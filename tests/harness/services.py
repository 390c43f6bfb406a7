"""Java programs beside three brokers, under a steady flow of records."""
import contextlib
import pathlib
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence

from harness import kafka
from harness.clusters import OURS, Cluster, until
from harness.maven import fetch_jars

OLDER = {"connect-file", "connect-mirror", "kafka-shell"}  # their jars of Kafka 4.4.0 are not to be had
LOGGING = [("org.apache.logging.log4j", f"log4j-{name}", "2.26.1") for name in ("api", "core", "slf4j-impl")]
PATIENCE = 180


def kafka_jars(*names: str) -> pathlib.Path:
    version = kafka.VERSION if OLDER.isdisjoint(names) else "4.3.1"
    return fetch_jars(f"tributary-{names[0]}-{version}", [("org.apache.kafka", name, version) for name in names] + LOGGING)


class Services:
    def __init__(self, folder: pathlib.Path, cluster: Cluster, jars: pathlib.Path) -> None:
        self.folder, self.cluster, self.jars = folder, cluster, jars
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def compile(self, source: pathlib.Path) -> None:
        subprocess.run(["javac", "-proc:none", "-cp", f"{self.jars}/*", "-d", self.folder, source], check=True)

    def start(self, name: str, *words: object) -> None:
        command = ["java", "-Xmx768m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-Djava.io.tmpdir={self.folder}",
                   f"-Dlog4j2.configurationFile={kafka.LOGGING}", "-cp", f"{self.jars}/*:{self.folder}", *map(str, words)]
        with (self.folder / f"{name}.log").open("ab") as log:
            self.running[name] = subprocess.Popen(command, stdout=log, stderr=log)

    def kill(self, name: str) -> None:
        with self.running.pop(name) as process:
            process.kill()

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def wait(self, what: str, holds: Callable[[], object]) -> None:
        def look() -> object:
            ended = [name for name, process in self.running.items() if process.poll() is not None]
            assert not ended, f"{ended[0]} has ended before {what}"
            return holds()
        until(what, look, PATIENCE)

    def wait_for_growth(self, what: str, count: Callable[[], int]) -> None:
        before = count()
        self.wait(what, lambda: count() > before)

    def read(self, topic: str, form: str = "%s\n") -> list[str]:
        """The committed records."""
        command = ["kcat", "-b", self.cluster.address, "-CEeq", "-t", topic, "-X", "isolation.level=read_committed", "-f", form,
                   "-X", "fetch.wait.max.ms=5"]  # only an empty response tells kcat of the end
        return subprocess.run(command, capture_output=True, text=True, check=True, timeout=PATIENCE).stdout.splitlines()

    def produce(self, topic: str, lines: Sequence[str]) -> None:
        command = ["kcat", "-b", self.cluster.address, "-PE", "-t", topic, "-K\t", "-X", "enable.idempotence=true"]
        subprocess.run(command, input="".join(f"{line}\n" for line in lines), capture_output=True, text=True, check=True, timeout=PATIENCE)


@contextlib.contextmanager
def three_brokers(port: int, jars: pathlib.Path, properties: str = "") -> Iterator[Services]:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory() as folder:
        services = Services(pathlib.Path(folder), Cluster(OURS, pathlib.Path(folder, "cluster"), port, 3, properties), jars)
        try:
            yield services
        except Exception:
            for log in sorted([*services.folder.glob("*.log"), *services.folder.glob("cluster/*.out")]):
                print(f"---- the end of {log.name}", *log.read_text(errors="replace").splitlines()[-25:], sep="\n")
            raise
        finally:
            for name in list(services.running):
                services.kill(name)
            services.cluster.verb("stop")


@contextlib.contextmanager
def flowing(lines: Sequence[str], write: Callable[[Sequence[str]], object]) -> Iterator[None]:
    """Writes the lines slowly during the block, and the rest at its end."""
    done, piece, written = threading.Event(), max(len(lines) // 1500, 1), 0

    def trickle() -> None:
        nonlocal written
        while not done.wait(0.2):
            write(lines[written:written + piece])
            written += piece
    writer = threading.Thread(target=trickle)
    writer.start()
    try:
        yield
    finally:
        done.set()
        writer.join()
    write(lines[written:])
