"""Each producer writes to a topic of its own, and has only the settings that it needs to log in, unless its name says so."""
import bisect
import pathlib
import subprocess
import threading
import time
from collections.abc import Sequence

from accounting import PARTITIONS, Answer, Downtime, Span, downtime
from harness.nodes import ROOT, eventually
from harness.secured import client_file, librdkafka_settings, properties

HERE = pathlib.Path(__file__).resolve().parent
INTERVAL_MS = 25
PATIENCE = 330  # librdkafka gives a record up after 300 s


class Producer:
    def __init__(self, name: str, command: Sequence[object], settings: str) -> None:
        self.name, self._command, self._settings = name, command, settings
        self.answers: list[Answer] = []  # in the order of their arrival
        self._complete_until = 0.0  # all records that were sent before have their answers

    def start(self, folder: pathlib.Path, bootstrap: str) -> None:
        file = folder / f"{self.name}.properties"
        file.write_text(f"{self._settings}bootstrap.servers={bootstrap}\n")
        with (folder / f"{self.name}.log").open("w") as log:
            self._process = subprocess.Popen([str(word) for word in (*self._command, file, self.name, PARTITIONS, INTERVAL_MS)],
                                             stdout=subprocess.PIPE, stderr=log, text=True)
        self._listener = threading.Thread(target=self._listen, daemon=True)
        self._listener.start()

    def _listen(self) -> None:
        early, expected = {}, 0
        for line in self._process.stdout or ():
            if not line.endswith("\n"):
                break
            number, sent, answered, outcome = line.split()
            self.answers.append(answer := Answer(int(number), int(sent) / 1e9, int(answered) / 1e9, outcome == "ok"))
            early[answer.number] = answer.sent
            while expected in early:
                self._complete_until = early.pop(expected)
                expected += 1

    def wait_for_answers(self, sent_before: float) -> None:
        eventually(f"{self.name} has its answers", lambda: self._complete_until > sent_before or self._process.poll() is not None, PATIENCE)
        assert self._process.poll() is None, f"{self.name} has ended"

    def downtime(self, span: Span) -> Downtime:
        self.wait_for_answers(span[1])
        return downtime(self.answers[bisect.bisect(self.answers, span[0] - 1, key=lambda one: one.answered):], span)

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()
        self._listener.join()


def all_producers(folder: pathlib.Path, jars: str) -> list[Producer]:
    java = ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:disable", "-Dlog4j2.level=OFF", "-cp", f"{jars}/*",
            HERE / "Writer.java"]
    login = client_file(folder, "admin").read_text()
    found = [Producer("java", java, login), Producer("java-timeout-5s", java, login + "request.timeout.ms=5000\n")]
    for python in (ROOT / "build/python/bin/python", "/usr/bin/python3"):
        version = subprocess.check_output([python, "-c", "import confluent_kafka as k; print(k.libversion()[0])"], text=True).strip()
        found.append(Producer(f"librdkafka-{version}", [python, "-B", HERE / "writer.py"],
                              properties(librdkafka_settings(folder, "admin"))))
    return found


def wait_for_all(producers: Sequence[Producer], seconds_from_now: float) -> None:
    until = time.monotonic() + seconds_from_now
    for producer in producers:
        producer.wait_for_answers(until)
