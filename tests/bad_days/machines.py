"""Nodes that each have a network address and a small disk of their own. Only for use inside the namespaces of harness.namespaces."""
import contextlib
import os
import pathlib
import re
import shutil
import struct
import subprocess

from harness.network import Network, address
from nodes import Cluster

SPARE = 9  # a machine for clones
DISK_MIB = 192
BATCH = struct.Struct(">qi11xi")  # base offset, length of what follows the length, last offset delta


class Machines(Cluster):
    def __init__(self, directory: pathlib.Path, roles: dict[int, str]) -> None:
        super().__init__(directory)
        self.members = sorted(roles)
        self.brokers = [n for n in self.members if "broker" in roles[n]]
        self.controllers = [n for n in self.members if "controller" in roles[n]]
        self.network = Network([*self.members, SPARE])
        library = directory / "slow_sync.so"
        subprocess.run(["clang-19", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("slow_sync.c")], check=True)
        for n, role in (roles | {SPARE: "broker"}).items():
            node = self[n]
            node.host, node.roles, node.wrapper = address(n), role, self.network.command(n)
            node.environment = {"LD_PRELOAD": str(library), "SLOW_SYNC_WHEN": str(self._slow_flag(n))}
            self.disk(n).mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_MIB}m", "tmpfs", self.disk(n)], check=True)
        self.list_controllers(*self.controllers)

    def run_daemon(self, n: int, *options: str) -> None:
        """With the node's usual settings, for a task that ends by itself."""
        done = subprocess.run([*self[n].command(self.settings), *options], capture_output=True, text=True)
        assert done.returncode == 0, f"tributaryd {' '.join(options)}: exit code {done.returncode}: {done.stdout}{done.stderr}"

    def disk(self, n: int) -> pathlib.Path:
        return self[n].data.parent

    def erase(self, n: int) -> None:
        """A new disk: what the broker keeps beside its data directory is gone, too."""
        assert not self[n].runs(), f"node {n} still runs"
        for folder in self.disk(n).iterdir():
            shutil.rmtree(folder)

    def snapshot(self, n: int) -> pathlib.Path:
        """A copy of the disk at one instant, as a volume manager makes it."""
        copy = self.directory / "snapshot"
        shutil.rmtree(copy, ignore_errors=True)
        self.pause(n)
        if process := self[n].runs() and self[n].process:
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WNOWAIT)
        shutil.copytree(self.disk(n), copy)
        self.resume(n)
        return copy

    def restore(self, n: int, snapshot: pathlib.Path) -> None:
        self.erase(n)
        shutil.copytree(snapshot, self.disk(n), dirs_exist_ok=True)

    def fill(self, n: int) -> None:
        """Another program takes all free space."""
        with contextlib.suppress(OSError), open(self.disk(n) / "filler", "ab", buffering=0) as filler:
            while True:
                filler.write(bytes(1 << 20))

    def free(self, n: int) -> None:
        (self.disk(n) / "filler").unlink()

    def slow_down(self, n: int) -> None:
        self._slow_flag(n).touch()

    def speed_up(self, n: int) -> None:
        self._slow_flag(n).unlink()

    def directory_id(self, n: int) -> str | None:
        file = self[n].data / "meta.properties"
        found = re.search(r"^directory\.id=(\S+)", file.read_text(), re.MULTILINE) if file.exists() else None
        return found[1] if found else None

    def log_end(self, n: int, topic: str, partition: int) -> int:
        """Read from the disk, without asking the broker."""
        end = 0
        for segment in sorted((self[n].data / f"{topic}-{partition}").glob("*.log")):
            content, at = segment.read_bytes(), 0
            while at + BATCH.size <= len(content):
                base, length, last = BATCH.unpack_from(content, at)
                if length <= 0:
                    break
                end, at = base + last + 1, at + 12 + length
        return end

    def keep_disks(self) -> None:
        """The disks end with the namespaces."""
        for n in self.members:
            shutil.copytree(self.disk(n), self.directory / f"disk-{n}", ignore=lambda folder, names: [
                name for name in names if name == "filler" or os.path.getsize(os.path.join(folder, name)) > 1 << 20])

    def _slow_flag(self, n: int) -> pathlib.Path:
        return self.directory / f"slow-{n}"
