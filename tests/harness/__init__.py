"""Starts the real processes of all tests, benchmarks and demos.

    processes     the daemon as a child process
    nodes         clusters with default settings, whose nodes a scenario starts, kills and wipes
    verbs         clusters that outlive the program that starts them: tests/interop/cluster; `clusters` drives them
    members       what those verbs are made of: files, signals and the command line
    kafka         Apache Kafka, by the same verbs
    namespaces    a network, mounts and processes of its own for a program; `network` joins and cuts its nodes
    deploy        machines with systemd, and container images
    waiting       waits for a condition
    wire          single Kafka requests in any version, encoded by the schemas in Apache Kafka's jar
    results       the result lines and the exit status of a program that runs many tests

The other modules are object stores, clients and settings that several folders use.

A folder that uses this package has a link to it, so its programs run from anywhere and with any Python.
Environment: BIN, the folder of the programs (build/release/bin of this tree); TRIBUTARYD, another daemon than the one there.
"""
import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
BIN = pathlib.Path(os.environ.get("BIN", ROOT / "build/release/bin")).absolute()
