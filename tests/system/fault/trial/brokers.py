"""Three brokers in three racks, each on a node and a disk of its own, started and stopped by tests/interop/cluster."""
import os
import pathlib
import shutil
import signal
import subprocess
import time

from harness.clusters import OURS
from harness.members import Member
from harness.network import address
from harness.waiting import Failure, until

IDS = (1, 2, 3)
PORT = 24300
DISK_MIB = 1024  # a limit, not what is taken
LAG_MS = 10_000
PROPERTIES = {
    "default.replication.factor": 3, "min.insync.replicas": 2, "offsets.topic.replication.factor": 3, "offsets.topic.num.partitions": 3,
    "replica.lag.time.max.ms": LAG_MS, "auto.create.topics.enable": "false",
    "transaction.state.log.num.partitions": 3, "transaction.state.log.replication.factor": 3, "transaction.state.log.min.isr": 2,
    "log.flush.offset.checkpoint.interval.ms": 5000,  # so that checkpoints are written during every fault
}


class Brokers:
    """A broker's id is its node's number."""

    def __init__(self, directory, network, quorum):
        self.directory, self.network, self.quorum = directory, network, quorum
        quorum.cluster = self
        self.bootstrap = ",".join(f"{address(one)}:{PORT}" for one in IDS)

    def start(self):
        self.directory.mkdir()
        for one in IDS:
            (self.directory / f"disk{one}").mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_MIB}m", "tmpfs", self.disk(one)], check=True)
            own = PROPERTIES | {"broker.rack": f"RACK{one}", "log.dirs": self.data(one)}
            own |= self.quorum.properties(one, f"PLAINTEXT://{address(one)}:{PORT}")
            (self.directory / f"of.{one}").write_text("".join(f"{key}={value}\n" for key, value in own.items()))
        (self.directory / "of").write_text("")
        starts = [self._cluster("start", one, "--brokers", "1", "--first-id", str(one), "--port", str(PORT), *self.quorum.options(),
                                "--properties", str(self.directory / "of")) for one in IDS]
        for process in starts:
            self._finish(process, "start")

    def place(self, one):
        return self.directory / str(one)

    def disk(self, one):
        return self.directory / f"disk{one}"

    def data(self, one):
        return self.disk(one) / "data"

    def output(self, one):
        return (self.place(one) / f"{one}.out").read_text(errors="replace")

    def pid(self, one):
        return Member(self.place(one), one).pid

    def signal(self, one, number):
        os.kill(self.pid(one), number)

    def runs(self, one):
        return Member(self.place(one), one).runs()

    def open_files(self, one):
        return len(os.listdir(f"/proc/{self.pid(one)}/fd"))

    def resident_mib(self, one):
        pages = int(pathlib.Path(f"/proc/{self.pid(one)}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") >> 20

    def metrics(self, one):
        admin = (self.place(one) / f"{one}.admin").read_text().strip()
        return subprocess.run([*self.network.command(one), "curl", "-sf", "-m", "20", f"http://{admin}/metrics"], capture_output=True, text=True).stdout

    def metric(self, one, name):
        """A counter or gauge without labels, as the broker's admin port tells it."""
        values = [float(line.split()[1]) for line in self.metrics(one).splitlines() if line.split()[0] == name]
        return values[0] if values else 0

    def resume(self, *ids):
        starts = {one: self._cluster("resume", one, str(one)) for one in ids}
        for one, process in starts.items():
            self._finish(process, f"broker {one} starts again")

    def terminate(self, one, seconds=90):
        self.signal(one, signal.SIGTERM)
        time.sleep(0.02)
        if self.runs(one):
            self.signal(one, signal.SIGTERM)  # which changes nothing
        until(f"broker {one} ends after SIGTERM", lambda: not self.runs(one), seconds)

    def wipe(self, one):
        """Its replicas are gone; who it is stays."""
        for replica in self.data(one).glob("*-[0-9]*"):
            if not replica.name.startswith("__cluster_metadata"):
                shutil.rmtree(replica)

    def fill_disk(self, one):
        """The disk becomes as large as what is on it, once nothing is written between the question and the change."""
        until(f"the disk of broker {one} is full", lambda: self._remount(one, f"{self._used_kib(one)}k"), 30)

    def free_disk(self, one):
        if not self._remount(one, f"{DISK_MIB}m"):
            raise Failure(f"the disk of broker {one} gets no more space")

    def _used_kib(self, one):
        status = os.statvfs(self.disk(one))
        return (status.f_blocks - status.f_bfree) * status.f_frsize // 1024

    def _remount(self, one, size):
        return subprocess.run(["mount", "-o", f"remount,size={size}", self.disk(one)], capture_output=True).returncode == 0

    def _cluster(self, verb, one, *words):
        environment = os.environ | {"TRIBUTARYD_WRAPPER": " ".join(self.network.command(one)), "PATIENCE": "90"}
        return subprocess.Popen([OURS, verb, self.place(one), *words], env=environment, text=True,
                                stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)

    @staticmethod
    def _finish(process, what):
        _, errors = process.communicate()
        if process.returncode:
            raise Failure(f"{what}: {errors.strip()}")
