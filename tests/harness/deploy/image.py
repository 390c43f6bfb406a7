"""Images built by buildah from real Dockerfiles, in Docker's format, which Mesos can pull. Needs root, and no registry: a fresh Debian
stands in for the base image. Build before machines.enter_sandbox(), which has no way to Debian's packages.

    python3 -m harness.deploy.image      builds docker/Dockerfile from the tracked files, compiling everything, and runs its programs
"""
import dataclasses
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from harness import BIN, ROOT
from harness.deploy import cache

VERSION = re.findall(r"project\(tributary VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]
DOCKERFILE = ROOT / "docker/Dockerfile"
BASE = re.findall(r"^FROM (\S+)", DOCKERFILE.read_text(), re.MULTILINE)[0]
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
STORE = cache.CACHE / "buildah"
BUILDAH = ["buildah", "--root", str(STORE / "store"), "--runroot", str(STORE / "run"), "--storage-driver", "overlay"]


@dataclasses.dataclass(frozen=True)
class Image:
    name: str
    archive: Path  # as `docker save` writes it
    root: Path  # its files; do not write to them
    config: dict[str, Any]  # Entrypoint, Cmd, Env, User and so on
    media_type: str  # of its manifest

    def save(self, archive: Path, names: list[str]) -> None:
        """Writes the image under these names. An import completes a short name as a pull would; `ctr images tag` does not."""
        with tarfile.open(self.archive) as source, tarfile.open(archive, "w") as copy:
            for member in source:
                content = source.extractfile(member) if member.isfile() else None
                if content and member.name == "manifest.json":
                    text = json.dumps([one | {"RepoTags": names} for one in json.load(content)]).encode()
                    member.size, content = len(text), io.BytesIO(text)
                copy.addfile(member, content)


def _buildah(*arguments: object) -> str:
    command = ["nice", "unshare", "--mount", *BUILDAH, *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, env=os.environ | {"BUILDAH_FORMAT": "docker"})
    if done.returncode:
        raise RuntimeError(f"buildah {arguments[0]} failed:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout.strip()


def _provide_base() -> None:
    if f"localhost/{BASE}" not in _buildah("images", "--format", "{{.Name}}:{{.Tag}}").split():
        container = _buildah("from", "scratch")
        _buildah("add", container, cache.debian(), "/")
        _buildah("config", "--env", f"PATH={PATH}", container)
        _buildah("commit", "--rm", container, BASE)


def _export(name: str, folder: Path) -> None:
    folder.mkdir()
    _buildah("push", name, f"docker-archive:{folder / 'image.tar'}:{name}")
    (folder / "image.json").write_text(_buildah("inspect", "--type", "image", name))
    container = _buildah("from", "--pull-never", name)
    copy = 'files=$("$@") && cp -a "$files" "$0"'
    subprocess.run(["unshare", "--mount", "sh", "-c", copy, folder / "root", *BUILDAH, "mount", container], check=True)
    _buildah("rm", container)


def build(name: str, dockerfile: Path, context: Mapping[str, Path], arguments: Mapping[str, str] | None = None) -> Image:
    """`name` is like localhost/x:1. `context` has the file or folder for each path of the build's context."""
    options = [f"--build-arg={key}={value}" for key, value in (arguments or {}).items()]

    def make(folder: Path) -> None:
        with cache.locked("buildah"), tempfile.TemporaryDirectory() as files:
            for path, source in context.items():
                Path(files, path).parent.mkdir(parents=True, exist_ok=True)
                (shutil.copytree if source.is_dir() else shutil.copy2)(source, Path(files, path))
            _provide_base()
            _buildah("bud", "--isolation", "chroot", "--pull-never", "--layers", *options, "-f", dockerfile, "-t", name, files)
            _export(name, folder)

    sources = [name, dockerfile, *options, *(part for entry in sorted(context.items()) for part in entry)]
    folder = cache.cached("image-" + re.split("[/:]", name)[-2], sources, make)
    facts = json.loads((folder / "image.json").read_text())
    return Image(name, folder / "image.tar", folder / "root", facts["Docker"]["config"], json.loads(facts["Manifest"])["mediaType"])


def tributary() -> Image:
    """docker/Dockerfile with the programs in BIN."""
    copied = " ".join(re.findall(r"^COPY (?!--from|\. )(.+) \S+$", DOCKERFILE.read_text(), re.MULTILINE)).split()
    context = {path: ROOT / path for path in (".dockerignore", *copied)}
    context |= {f"build/release/bin/{program}": BIN / program for program in ("tributary", "tributaryd")}
    context |= {f"build/release/lib/tributary/{library.name}": library for library in BIN.parent.glob("lib/tributary/*")}
    return build(f"localhost/tributary:{VERSION}", DOCKERFILE, context, {"PROGRAMS": "build/release/bin"})


def main() -> None:
    tracked = subprocess.check_output(["git", "-C", ROOT, "ls-files"], text=True).splitlines()
    image = build(f"localhost/tributary:{VERSION}", DOCKERFILE, {path: ROOT / path for path in tracked if (ROOT / path).is_file()})
    for program in ("tributary", "tributaryd"):
        subprocess.run(["chroot", f"--userspec={image.config['User']}", image.root, f"/usr/local/bin/{program}", "--version"], check=True)
    print(f"{image.name}: {image.archive.stat().st_size / 1e6:.0f} MB, {image.media_type}, in {image.archive}")


if __name__ == "__main__":
    main()
