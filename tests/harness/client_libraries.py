"""The client libraries that several suites use, by pinned version, and commands that run a test's program with them.

A library is installed into the user's cache when it is first needed. Nothing is built in the source tree.
"""
import pathlib
import shutil
import sys
from collections.abc import Sequence

from harness.libraries import CACHE, installed, locked, run
from harness.maven import fetch_jars

PYTHON = ["confluent-kafka==2.16.2", "kafka-python==3.0.13", "aiokafka==0.15.0",
          "cramjam==2.16.0", "lz4==4.4.5", "python-snappy==0.7.3", "zstandard==0.26.0"]
NODE = {"kafkajs": ["kafkajs@2.2.4", "kafkajs-snappy@1.1.0"], "confluent-js": ["@confluentinc/kafka-javascript@1.11.1"]}
GO = ["github.com/IBM/sarama@v1.63.0", "github.com/segmentio/kafka-go@v0.4.51", "github.com/twmb/franz-go/pkg/kadm@v1.20.1",
      "github.com/twmb/franz-go/pkg/kgo@v1.22.6", "github.com/twmb/franz-go/pkg/sasl/scram@v1.22.6"]

Command = list[str | pathlib.Path]


def java(version: str, sources: Sequence[pathlib.Path], work: pathlib.Path) -> Command:
    """Compiles the sources with this version of kafka-clients. The first of them is the main class."""
    jars = fetch_jars(f"tributary-clients/java-{version}", [("org.apache.kafka", "kafka-clients", version)])
    classes = work / f"java-{version}"
    run("javac", "-nowarn", "-d", classes, "-cp", f"{jars}/*", *sources)
    return ["java", "-Xmx512m", "-cp", f"{classes}:{jars}/*", sources[0].stem]


def python(script: pathlib.Path) -> Command:
    folder = installed("clients/python", PYTHON, [sys.executable, "-m", "venv", "."], ["bin/pip", "install", "--quiet", *PYTHON])
    return [folder / "bin/python", "-B", script]


def node(library: str, script: pathlib.Path) -> Command:
    """If npm finds no binary of confluent-js, it compiles one. CKJS_LINKING makes that use the system's OpenSSL, curl and codecs."""
    install = ["env", "CKJS_LINKING=dynamic", "npm", "install", "--prefix", ".", "--no-audit", "--no-fund", *NODE[library]]
    folder = installed(f"clients/{library}", NODE[library], install)
    return ["env", f"NODE_PATH={folder / 'node_modules'}", "node", script]


def go(sources: pathlib.Path, package: str, work: pathlib.Path) -> Command:
    """Builds one package of the folder `sources`, which becomes the root of the module `clients`."""
    module = installed("clients/go", GO, ["go", "mod", "init", "clients"], ["go", "get", *GO])
    copy = shutil.copytree(sources, work / "go", dirs_exist_ok=True)
    for name in ("go.mod", "go.sum"):
        shutil.copy(module / name, copy)
    run("go", "build", "-o", "program", where=copy / package)
    return [copy / package / "program"]


def rust(crate: pathlib.Path) -> Command:
    """Builds a crate whose program is named as its folder. The build stays in the cache, because it compiles librdkafka."""
    copy = CACHE / "tributary-clients" / crate.name
    with locked(copy):
        shutil.copytree(crate, copy, dirs_exist_ok=True)  # Cargo writes its lock file beside the manifest
        run("cargo", "build", "--quiet", "--target-dir", "target", where=copy)
    return [copy / "target/debug" / crate.name]
