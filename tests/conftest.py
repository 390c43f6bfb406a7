import os
import signal

import pytest
from suites import SUITES


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--arguments", default="", help="more arguments for the program of each suite, which then has no time limit")


def pytest_configure(config: pytest.Config) -> None:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    # A suite ends before the optimizing compiler of the JVM pays off. Benchmarks are no suites, and keep the flags of Apache Kafka.
    os.environ.setdefault("KAFKA_JVM", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1")
    for marker in sorted({marker for suite in SUITES for marker in suite.markers}):
        config.addinivalue_line("markers", f"{marker}: a suite needs this, or its program is below this folder")
