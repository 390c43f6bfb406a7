"""What takes long to make is made once, and kept below ~/.cache/tributary-deploy. That folder may be deleted at any time between runs."""
import contextlib
import fcntl
import hashlib
import os
import shutil
import subprocess
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"), "tributary-deploy")
VERSIONS_KEPT = 5


@contextlib.contextmanager
def locked(name: str) -> Iterator[None]:
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def digest(sources: Iterable[str | Path]) -> str:
    """Of words, and of the content of files and folders."""
    total = hashlib.sha256()
    for source in sources:
        if isinstance(source, str):
            total.update(source.encode() + b"\0")
        elif source.is_dir():
            total.update(digest(part for entry in sorted(source.iterdir()) for part in (entry.name, entry)).encode())
        else:
            total.update(source.read_bytes())
    return total.hexdigest()[:12]


def cached(kind: str, sources: Iterable[str | Path], make: Callable[[Path], object]) -> Path:
    """The folder that `make` has created from these sources. Of each kind the versions that were used last are kept."""
    folder = CACHE / kind / digest(sources)
    done = folder.with_suffix(".done")
    with locked(kind):
        if not done.exists():
            print(f"making {folder}", flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            folder.parent.mkdir(exist_ok=True)
            make(folder)
        done.touch()
        for old in sorted(folder.parent.glob("*.done"), key=os.path.getmtime)[:-VERSIONS_KEPT]:
            old.unlink()
            shutil.rmtree(old.with_suffix(""))
    return folder


def debian(packages: Iterable[str] = ()) -> Path:
    """The root file system of a minimal Debian 12 with these packages. Do not write to it."""
    include = [f"--include={package}" for package in sorted(set(packages))]
    command = ["nice", "unshare", "--mount", "mmdebstrap", "--quiet", "--variant=minbase", "--dpkgopt=force-unsafe-io", *include]
    return cached("debian" if include else "base", include, lambda folder: subprocess.run([*command, "bookworm", folder], check=True))


def conda_forge(kind: str, packages: list[str]) -> Path:
    """The folder with the programs of these packages."""
    def make(folder: Path) -> None:
        if not shutil.which("micromamba"):
            raise SystemExit(f"install micromamba first: these come from conda-forge: {' '.join(packages)}")
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", folder, "--channel", "conda-forge", *packages], check=True)
    return cached(kind, packages, make) / "bin"


def client_programs() -> Path:
    return conda_forge("helm", ["kubernetes-helm=4.2.0", "docker-compose=5.5.1"])
