"""Debian's Prometheus, unpacked into the user's cache and not installed."""
import os
import pathlib
import subprocess

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / "tributary/prometheus"


def prometheus() -> pathlib.Path:
    """The folder with prometheus and promtool."""
    if not (CACHE / "usr/bin/prometheus").exists():
        CACHE.mkdir(parents=True, exist_ok=True)
        subprocess.run(["apt-get", "-qq", "download", "prometheus"], cwd=CACHE, check=True)
        subprocess.run(["dpkg", "-x", next(CACHE.glob("prometheus_*.deb")), CACHE], check=True)
    return CACHE / "usr/bin"
