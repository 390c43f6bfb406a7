"""Nodes that each have a network address and a small disk of their own. Only for use inside the namespaces of harness.namespaces."""
import contextlib
import os
import pathlib
import re
import shutil
import struct
import subprocess
from typing import Any

from harness.network import Network, address
from harness.nodes import Cluster, Settings

SPARE = 9  # a machine for clones
DISK_MIB = 192
VARIANTS = ("plain", "no-ids", "two-disks")  # with node.id and one log directory; without node.id; with two log directories
BATCH = struct.Struct(">qi11xi")  # base offset, length of what follows the length, last offset delta


class Machines(Cluster):
    """Methods take and return the numbers of machines. Commands take the ids of nodes, which differ where node.id is not set."""

    def __init__(self, directory: pathlib.Path, roles: dict[int, str], variant: str) -> None:
        super().__init__(directory)
        self.variant = variant
        self.login: Settings = {}  # for librdkafka, as `options` is for the tool
        if variant == "no-ids":
            self.settings["node.id"] = None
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
            node.data, *node.more_data = (disk / "data" for disk in self.disks(n))
            for disk in self.disks(n):
                disk.mkdir()
                subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_MIB}m", "tmpfs", disk], check=True)
        self.list_controllers(*self.controllers)

    def run_daemon(self, n: int, *options: str) -> None:
        """With the node's usual settings, for a task that ends by itself."""
        done = subprocess.run([*self[n].command(self.settings), *options], capture_output=True, text=True)
        assert done.returncode == 0, f"tributaryd {' '.join(options)}: exit code {done.returncode}: {done.stdout}{done.stderr}"

    # ---- identities

    def id_of(self, n: int) -> int:
        found = self._stored("node.id", self.disks(n)) if self.variant == "no-ids" else n
        assert found is not None, f"machine {n} has no id yet"
        return int(found)

    def machine_of(self, node_id: int) -> int:
        """The negated id, if no machine has it any more."""
        if self.variant != "no-ids":
            return node_id
        return next((n for n in self.members if self._stored("node.id", self.disks(n)) == str(node_id)), -node_id)

    def directory_id(self, n: int) -> str | None:
        """Of the directory with the metadata log."""
        return self._stored("directory.id", self.disks(n)[:1])

    def controller(self) -> int:
        return self.machine_of(super().controller())

    def partitions(self, topic: str, via: int | None = None) -> list[dict[str, Any]]:
        return [{"partition": one["partition"], "leader": self.machine_of(one["leader"]),
                 "replicas": [self.machine_of(broker) for broker in one["replicas"]]} for one in super().partitions(topic, via)]

    def lost_brokers(self) -> dict[int, int]:
        """Each registered id that no disk has any more, and the machine that had it."""
        machines = {address(n): n for n in self.members}
        listed = self.json("broker", "list", "--timeout", "5s") if self.variant == "no-ids" else []
        return {one["id"]: machines[one["host"]] for one in listed if self.machine_of(one["id"]) < 0}

    # ---- disks

    def disks(self, n: int) -> list[pathlib.Path]:
        return [self.directory / f"{n}{letter}" for letter in ("ab" if self.variant == "two-disks" else "a")]

    def find(self, n: int, pattern: str) -> list[pathlib.Path]:
        """In all its log directories."""
        return sorted(path for disk in self.disks(n) for path in (disk / "data").glob(pattern))

    def erase(self, n: int, disks: list[pathlib.Path] | None = None) -> None:
        """New disks, by default all: what the broker keeps beside its data directory is gone, too."""
        assert not self[n].runs(), f"node {n} still runs"
        for folder in [folder for disk in disks or self.disks(n) for folder in disk.iterdir()]:
            shutil.rmtree(folder)

    def snapshot(self, n: int) -> pathlib.Path:
        """A copy of the disks at one instant, as a volume manager makes it. It has a folder for each, with the name of the disk."""
        copy = self.directory / "snapshot"
        shutil.rmtree(copy, ignore_errors=True)
        self.pause(n)
        if process := self[n].runs() and self[n].process:
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WNOWAIT)
        for disk in self.disks(n):
            shutil.copytree(disk, copy / disk.name)
        self.resume(n)
        return copy

    def restore(self, n: int, snapshot: pathlib.Path, disks: list[pathlib.Path] | None = None) -> None:
        """By copying files, as from a backup. A node can notice that, unlike the rollback of a volume."""
        self.erase(n, disks)
        for disk, copy in zip(self.disks(n), sorted(snapshot.iterdir()), strict=True):
            if disks is None or disk in disks:
                shutil.copytree(copy, disk, dirs_exist_ok=True)

    def fill(self, n: int, disks: list[pathlib.Path] | None = None) -> None:
        """Another program takes all free space."""
        for disk in disks or self.disks(n):
            with contextlib.suppress(OSError), open(disk / "filler", "ab", buffering=0) as filler:
                while True:
                    filler.write(bytes(1 << 20))

    def free(self, n: int) -> None:
        for disk in self.disks(n):
            (disk / "filler").unlink(missing_ok=True)

    def slow_down(self, n: int) -> None:
        self._slow_flag(n).touch()

    def speed_up(self, n: int) -> None:
        self._slow_flag(n).unlink()

    def log_end(self, n: int, topic: str, partition: int) -> int:
        """Read from the disk, without asking the broker."""
        end = 0
        for segment in self.find(n, f"{topic}-{partition}/*.log"):
            content, at = segment.read_bytes(), 0
            while at + BATCH.size <= len(content):
                base, length, last = BATCH.unpack_from(content, at)
                if length <= 0:
                    break
                end, at = base + last + 1, at + 12 + length
        return end

    def keep_disks(self) -> None:
        """The disks end with the namespaces."""
        for disk in (disk for n in self.members for disk in self.disks(n)):
            shutil.copytree(disk, self.directory / f"disk-{disk.name}", ignore=lambda folder, names: [
                name for name in names if name == "filler" or os.path.getsize(os.path.join(folder, name)) > 1 << 20])

    def _stored(self, name: str, disks: list[pathlib.Path]) -> str | None:
        files = [disk / "data" / "meta.properties" for disk in disks]
        found = re.search(rf"^{re.escape(name)}=(\S+)", "".join(file.read_text() for file in files if file.exists()), re.MULTILINE)
        return found[1] if found else None

    def _slow_flag(self, n: int) -> pathlib.Path:
        return self.directory / f"slow-{n}"
