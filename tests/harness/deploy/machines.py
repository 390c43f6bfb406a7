"""A sandbox with a network of its own, and in it machines that run systemd. Needs root, and changes nothing outside its namespaces.

    root = machines.system(["python3"])       # first whatever needs the outside
    folder = machines.enter_sandbox()         # starts this program again, inside
    one = machines.Machine(1, root).start()
    one.run("systemctl", "status")
"""
import contextlib
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Self, TypeVar

from harness.deploy import cache
from harness.deploy.image import PATH
from harness.waiting import until

BRIDGE = "10.77.0.1"  # the address of the sandbox itself
NUMBERS = range(1, 10)
SYSTEM = ["systemd", "systemd-sysv", "dbus", "iproute2", "procps", "curl", "ca-certificates", "adduser", "mount"]
FOLDER_VARIABLE = "TRIBUTARY_SANDBOX"
T = TypeVar("T")


def run(*command: object, check: bool = True, input: str = "", timeout: float = 600) -> subprocess.CompletedProcess[str]:
    words = [str(word) for word in command]
    done = subprocess.run(words, capture_output=True, text=True, input=input, timeout=timeout)
    if check and done.returncode:
        raise AssertionError(f"exit code {done.returncode} of {shlex.join(words)}\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done


def wait_for(what: str, condition: Callable[[], T | None], seconds: float = 120, pause: float = 0.5) -> T:
    return until(what, condition, seconds, pause)


def system(packages: Iterable[str] = ()) -> Path:
    """The files of a machine with these packages."""
    return cache.debian([*SYSTEM, *packages])


def address(number: int) -> str:
    return f"10.77.0.{10 + number}"


def _hosts() -> str:
    return f"127.0.0.1 localhost\n{BRIDGE} sandbox\n" + "".join(f"{address(number)} machine-{number}\n" for number in NUMBERS)


def _hierarchies() -> list[list[str]]:
    """Mount point, type and options of each cgroup hierarchy."""
    mounts = [line.split()[1:4] for line in Path("/proc/mounts").read_text().splitlines()]
    return [mount for mount in mounts if mount[1] in ("cgroup", "cgroup2") and mount[0].startswith("/sys/fs/cgroup")]


def _own_cgroups() -> list[Path]:
    groups = [line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines()]
    return [Path(point + path) for point, kind, options in _hierarchies() for controllers, path in groups
            if (controllers.split(",")[0] in options.split(",") if controllers else kind == "cgroup2")]


def _make_cgroup(group: Path) -> Path:
    group.mkdir()
    for name in ("cpuset.cpus", "cpuset.mems"):
        if (group / name).exists() and (group.parent / name).exists():
            (group / name).write_text((group.parent / name).read_text())
    return group


def _remove_cgroups(groups: list[Path]) -> None:
    def removed() -> bool:
        for path in [path for group in groups for path, _, _ in os.walk(group, topdown=False)]:
            with contextlib.suppress(OSError):  # its last processes are still ending
                os.rmdir(path)
        return not any(group.exists() for group in groups)
    wait_for("the processes of the machines to end", removed, pause=0.1)


def _run_again_inside() -> int:
    folder = Path(tempfile.mkdtemp(prefix="tributary-sandbox-"))
    folder.chmod(0o755)
    groups = [_make_cgroup(group / folder.name) for group in _own_cgroups()]
    # The shell is process 1: it collects orphans, and its end is the end of all.
    child = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--mount", "--uts", "--ipc", "--pid", "--kill-child",
                              "--mount-proc", "bash", "-c", '"$@"; exit', "sandbox", sys.executable, "-u", *sys.orig_argv[1:]],
                             env=os.environ | {FOLDER_VARIABLE: str(folder)})
    (folder / "pids").write_text(f"{os.getpid()} {child.pid}")
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: child.kill())
    code = child.wait()
    _remove_cgroups(groups)
    shutil.rmtree(folder, ignore_errors=True)
    return code


def sandbox_folder() -> Path:
    return Path(os.environ[FOLDER_VARIABLE])


def enter_sandbox() -> Path:
    """Returns inside, with a folder that is removed at the end. There /etc/hosts and /etc/resolv.conf are the files `hosts` and
    `resolv.conf` of that folder, the name server is BRIDGE, and no route leads out."""
    if FOLDER_VARIABLE not in os.environ:
        if os.geteuid() != 0:
            sys.exit("this test needs root, to make namespaces")
        sys.exit(_run_again_inside())
    folder = sandbox_folder()
    for name, text in (("hosts", _hosts()), ("resolv.conf", f"nameserver {BRIDGE}\n")):
        (folder / name).write_text(text)
        run("mount", "--bind", folder / name, f"/etc/{name}")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("hostname", "sandbox")
    run("ip", "-batch", "-", input=f"link set lo up\nlink add br0 address 02:00:00:77:00:00 type bridge\n"
                                   f"address add {BRIDGE}/24 dev br0\nlink set br0 up\n")
    return folder


def stay(variables: Mapping[str, object] | None = None) -> None:
    """Keeps the sandbox up for a person, whose shell gets these variables."""
    folder = sandbox_folder()
    outer, unshare = (folder / "pids").read_text().split()
    settings = shlex.join(f"{name}={value}" for name, value in {FOLDER_VARIABLE: folder, **(variables or {})}.items())
    _write_program(folder / "shell", f"nsenter -t {unshare} -n -m -u -i --pid=/proc/{unshare}/ns/pid_for_children "
                                     f'env -C "$PWD" {settings}')
    print(f"The test bed is up. Enter it with `{folder}/shell [COMMAND]`, and from there a machine with `{folder}/machine-N/shell`.\n"
          f"Ctrl-C or `kill {outer}` removes it.", flush=True)
    while True:
        signal.pause()


def _write_program(path: Path, prefix: str) -> None:
    path.write_text(f'#!/bin/bash\nexec {prefix} "${{@:-bash}}"\n')
    path.chmod(0o755)


def network(number: int) -> list[str]:
    """Makes the network of machine-NUMBER, if it is new. Returns the words that run a command in it."""
    name = f"machine-{number}"
    if not Path("/run/netns", name).exists():
        run("ip", "netns", "add", name)
        run("ip", "link", "add", name, "up", "master", "br0", "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "-n", name, "-batch", "-", input=f"link set lo up\naddress add {address(number)}/24 dev eth0\nlink set eth0 up\n")
    return ["nsenter", f"--net=/run/netns/{name}"]


def plug(number: int, connected: bool) -> None:
    """Pulls the cable of a machine, or puts it back."""
    run("ip", "link", "set", f"machine-{number}", *(["master", "br0"] if connected else ["nomaster"]))


class Machine:
    """`binds` has the file or folder of the sandbox for each path of the machine. Its disk outlives kill()."""

    def __init__(self, number: int, root: Path, binds: Mapping[str, Path] | None = None) -> None:
        self.number, self.name, self.address = number, f"machine-{number}", address(number)
        self.folder = sandbox_folder() / self.name
        self.pid = 0  # of its systemd
        self._root, self._binds = root, binds or {}
        self._groups = [group / sandbox_folder().name / self.name for group in _own_cgroups()]
        for part in ("changes/etc", "overlay", "files"):
            (self.folder / part).mkdir(parents=True)
        for name, text in (("hostname", self.name + "\n"), ("hosts", Path("/etc/hosts").read_text()), ("resolv.conf", "")):
            (self.folder / "changes/etc" / name).write_text(text)

    def start(self) -> Self:
        for group in self._groups:
            _make_cgroup(group)
        join = "".join(f"echo $$ > {shlex.quote(str(group))}/cgroup.procs; " for group in self._groups) + 'exec "$@"'
        boot: list[str | Path] = ["bash", Path(__file__).with_name("boot-machine.sh"), self._root, self.folder]
        binds = [word for bind in self._binds.items() for word in bind]
        log = self.folder / "boot.log"
        with log.open("w") as output:
            self._process = subprocess.Popen(["sh", "-ec", join, "sh", *network(self.number), "unshare", "-mpuiC", "--kill-child", *boot,
                                              *binds], stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)

        def has_systemd() -> bool:
            assert self._process.poll() is None, f"{self.name} did not boot: {log.read_text()}"
            self.pid = int(run("pgrep", "-P", self._process.pid, "-x", "systemd", check=False).stdout or 0)
            return self.path("/run/systemd/private").exists()
        wait_for(f"systemd on {self.name}", has_systemd, pause=0.1)
        self.run("systemctl", "start", "multi-user.target")
        _write_program(self.folder / "shell", shlex.join(self.enter()))
        return self

    def kill(self) -> None:
        """All its processes end at once. start() boots it again."""
        os.kill(self.pid, signal.SIGKILL)
        self._process.wait()
        _remove_cgroups(self._groups)

    def enter(self) -> list[str]:
        """The words that run a command on it."""
        return ["nsenter", "-t", str(self.pid), "-a", "-r", "-w", "env", "-i", f"PATH={PATH}", "LANG=C.UTF-8"]

    def run(self, *command: object, check: bool = True, input: str = "", timeout: float = 600) -> subprocess.CompletedProcess[str]:
        return run(*self.enter(), *command, check=check, input=input, timeout=timeout)

    def path(self, path: str) -> Path:
        """For reading a file of it. A link to an absolute path leads out of the machine."""
        return Path("/proc", str(self.pid), "root", path.lstrip("/"))

    def write(self, path: str, text: str) -> None:
        self.run("sh", "-c", 'mkdir -p "${0%/*}/" && cat > "$0"', path, input=text)
