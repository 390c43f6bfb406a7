"""A Salt master in the sandbox, set up as docs/deploy/salt.md says, a package repository, and machines with systemd and a minion."""
import dataclasses
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from harness.deploy import cache, described, machines
from harness.deploy.image import BIN, ROOT, VERSION
from harness.deploy.machines import Machine, run

SALT = "salt==3007.16"
SERVED = Path("/srv/tributary")
FIRST, SECOND, BROKEN = (f"{VERSION}-{revision}" for revision in (1, 2, 0))
COMMON = {"enable_fqdns_grains": False, "enable_gpu_grains": False, "metadata_server_grains": False}
MINION = COMMON | {"master": machines.BRIDGE, "random_reauth_delay": 1}


def _install_salt(folder: Path) -> None:
    run("/usr/bin/python3", "-m", "venv", folder)
    run(folder / "bin/pip", "install", SALT)


def _make_repository(folder: Path) -> None:
    """The package of this build, the same with a higher revision, and one whose broker does not start."""
    folder.mkdir()
    run("ninja", "-C", BIN.parent, "installed")
    package = shutil.move(run("env", "REVISION=1", f"BUILD={BIN.parent}", ROOT / "packaging/deb").stdout.strip(), folder)
    tree = folder / "tree"
    run("dpkg-deb", "--raw-extract", package, tree)
    control = (tree / "DEBIAN/control").read_text()
    for version in (SECOND, BROKEN):
        (tree / "DEBIAN/control").write_text(control.replace(FIRST, version))
        if version == BROKEN:
            shutil.copy("/bin/false", tree / "usr/bin/tributaryd")
        run("dpkg-deb", "-Znone", "--build", tree, folder)
    shutil.rmtree(tree)
    (folder / "Packages").write_text(run("env", "-C", folder, "dpkg-scanpackages", "--multiversion", ".").stdout)


@dataclasses.dataclass
class Supplies:
    salt: Path
    repository: Path
    system: Path


def supplies() -> Supplies:
    """Call it before machines.enter_sandbox()."""
    sources = [BIN / "tributary", BIN / "tributaryd", ROOT / "packaging", ROOT / "docker/tributaryd.service"]
    repository = cache.cached("packages", sources, _make_repository)
    needed = re.findall(r"(?m)^Depends: (.*)", (repository / "Packages").read_text())[0].split(",")
    return Supplies(cache.cached("salt", [SALT], _install_salt), repository,
                    machines.system(["python3", *(one.split()[0] for one in needed)]))


class Bed:
    def __init__(self, given: Supplies) -> None:
        self.supplies, self.folder = given, machines.sandbox_folder()
        self.machines: list[Machine] = []
        self.master: subprocess.Popen[bytes] | None = None
        described.serve_artifacts(self.folder / "artifacts")
        (self.folder / "artifacts/debian").symlink_to(given.repository)
        run("mount", "-t", "tmpfs", "tmpfs", "/srv")
        shutil.copytree(ROOT / "docker/salt/formula", SERVED / "formula")
        self.platform = described.Platform(SERVED, self.folder / "secrets", hosts=[f"machine-{n}" for n in (1, 2, 3)])
        self.platform.description["version"] = FIRST
        self._configure_master()
        self.publish()
        self.add_machines(1, 2, 3)
        self.guide = (f"This is the master, set up as docs/deploy/salt.md says; its minions are machine-1 to machine-3.\n"
                      f"The description is {self.platform.file}, and the secrets are in {self.platform.secrets}.\n"
                      f"The repository has the versions {FIRST}, {SECOND} and {BROKEN}, which is broken.")

    def _configure_master(self) -> None:
        """The master keeps its files in the sandbox's folder, so its programs get wrappers that say so."""
        etc, programs = self.folder / "master/etc", self.folder / "master/bin"
        (etc / "master.d").mkdir(parents=True)
        (etc / "master").write_text(json.dumps(COMMON | {"root_dir": str(etc.parent), "interface": machines.BRIDGE, "auto_accept": True,
                                                         "max_open_files": 4096, "worker_threads": 3, "gather_job_timeout": 60}))
        shutil.copy(ROOT / "docker/salt/master.conf", etc / "master.d/tributary.conf")
        (etc / "master.d/nodegroups.conf").symlink_to(SERVED / "docker/salt/pillar/nodegroups.conf")
        programs.mkdir()
        for name in ("salt", "salt-key", "salt-master", "salt-run"):
            (programs / name).write_text(f'#!/bin/sh\nexec "{self.supplies.salt}/bin/{name}" -c "{etc}" "$@"\n')
            (programs / name).chmod(0o755)
        os.environ["PATH"] = f"{programs}:{os.environ['PATH']}"

    def set_private(self, key: str, text: str, cluster: str = "eu-west") -> Path:
        file = SERVED / f"private/nodegroups/tributary-{cluster}" / key
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def publish(self) -> None:
        """After a cluster was added: the master reads its node groups only when it starts."""
        self.platform.render()
        for cluster in self.platform.description["clusters"]:
            source = self.set_private("tributary/apt_source", "deb [trusted=yes] http://artifacts.example/debian ./\n", cluster)
            (source.parents[1] / "stream").mkdir(exist_ok=True)
            run("ln", "-sf", self.platform.secrets / "stream" / cluster, source.parents[1] / "stream")
        if self.master:
            self.master.terminate()
            self.master.wait()
        with (self.folder / "master.log").open("ab") as log:
            self.master = subprocess.Popen(["salt-master"], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def add_machines(self, *numbers: int) -> None:
        for number in numbers:
            machine = Machine(number, self.supplies.system, {str(self.supplies.salt): self.supplies.salt}).start()
            machine.run("find", "/etc/apt", "-type", "f", "(", "-path", "*/sources.list*", "-o", "-name", "*proxy*", ")", "-delete")
            machine.write("/etc/salt/minion", json.dumps(MINION | {"id": machine.name}))
            machine.run("systemd-run", "--unit=salt-minion", "-pRestart=always", self.supplies.salt / "bin/salt-minion")
            self.machines.append(machine)
        machines.wait_for("all minions to answer",
                          lambda: run("salt", "*", "test.ping", check=False).stdout.count("True") == len(self.machines), 400, 5)

    def show_logs(self) -> None:
        print("---- master", *(self.folder / "master.log").read_text().splitlines()[-10:], sep="\n")
        for machine in self.machines:
            print(f"---- {machine.name}\n{machine.run('journalctl', '-u', 'tributaryd', '-u', 'salt-minion', '-n20', '-ocat').stdout}")
