"""All test suites: the gate of CI, and the groups. pytest, `make suite` and CI read these lists; CONTRIBUTING.md explains them.

A program in tests/system/recovery needs no line here. tests/ci/check.py fails if another program has none, or a line has no program.
"""
import dataclasses
import fnmatch
import os
import pathlib
import re
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[1]
KAFKA, CLUSTER = "tests/interop/apache-kafka", "tests/interop/cluster"

# With one of these needs a program of another project runs. `foreign` is one that the suite brings along.
FOREIGN = {"foreign", "java", "c-clients", "go", "rust", "console", "store", "minio", "moto", "azurite", "fake-gcs", "kerberos",
           "machines", "platform"}


@dataclasses.dataclass(frozen=True)
class Suite:
    name: str
    seconds: int  # it fails if it takes longer; 0 is no limit
    command: str  # for Bash, in the root of the tree
    needs: str = ""  # arguments of .ci/install, or `foreign`

    @property
    def installs(self) -> list[str]:
        return [need for need in self.needs.split() if need != "foreign"]

    @property
    def is_foreign(self) -> bool:
        return not FOREIGN.isdisjoint(self.needs.split())

    @property
    def program(self) -> str:
        """Empty if it is neither in tests nor in examples."""
        return "".join(re.findall(r"^(?:.*&& |\S+/python )?((?:tests|examples)/\S+)", self.command))

    @property
    def markers(self) -> set[str]:
        """What it needs, and the folders of its program."""
        folders = self.program.removeprefix("tests/").split("/")[:-1]
        return {*self.needs.split(), *folders, *(["foreign"] if self.is_foreign else [])}


def script(path: str, seconds: int, arguments: str = "", needs: str = "") -> Suite:
    """A suite with the name of its program. `path` begins in tests."""
    return Suite(path.split("/")[-1], seconds, f"tests/{path} {arguments}".strip(), needs)


def with_kafka(name: str, seconds: int) -> Suite:
    return script(f"interop/kafka/{name}", seconds, KAFKA, "java")


def listed(name: str, needs: str, seconds: int = 1800) -> Suite:
    """The tests that tests/interop/clients/allow/NAME.txt lists."""
    return Suite(name, seconds, f".ci/checks --all {name}", needs)


def kafka_tests(name: str, seconds: int, arguments: str) -> Suite:
    return Suite(f"kafka-suite-{name}", seconds, f"tests/interop/clients/kafka-suite --logs build/checks/{name} {arguments}", "java")


def franz_go(name: str, seconds: int, arguments: str) -> Suite:
    return Suite(name, seconds, f"tests/interop/clients/franz-go {arguments}", "go")


def store(name: str, need: str) -> Suite:
    return Suite(f"store-{name}", 300, f"tests/interop/stores/object-stores {name}", need)


def fault(name: str, seconds: int, arguments: str) -> Suite:
    return Suite(name, seconds, f"tests/system/fault/run {arguments}".strip(), "java namespaces")


def faults(names: str) -> Iterator[Suite]:
    return (fault(f"fault-{name}", 700, f"--only {name}") for name in names.split())


def recoveries(of_security: bool) -> Iterator[Suite]:
    for file in sorted((ROOT / "tests/system/recovery").iterdir()):
        if file.is_file() and os.access(file, os.X_OK) and file.name.startswith("security-") == of_security:
            needs = "namespaces kerberos" if file.name == "security-kerberos" else "namespaces"
            yield Suite(f"recovery-{file.name}", 400, f"tests/system/recovery/{file.name}", needs)


PLATFORM = "build/python/bin/python tests/system/platform/run"
UPGRADE = "build/python/bin/python tests/system/platform/upgrade"
# A running platform is upgraded from each of them.
PLATFORM_RELEASES = {"0.2.0": "a94143a --stop", "0.2.1": "6b19e5f --stop", "0.3.0": "3cb53922"}
LIBRDKAFKA, MATRIX = "c-clients java", "c-clients go rust java pypi"  # what these suites need
OTHER_RELEASES = "default-values corrected-install interrupted-install link services"  # steps of tests/deploy/kubernetes/run
PROGRAM_TARGETS = "'^(broker|cli|ops|platform)_'"  # these fuzz targets need nearly all libraries

# Every run of CI, in this order.
GATE = [
    Suite("build", 3600, "make build"),
    Suite("lint", 600, ".ci/lint", "lint"),
    Suite("scripts", 300, "tests/ci/check.py && tests/ci/first_start.py"),
    Suite("test", 1800, "TEST_SECONDS=1100 make test"),
    script("system/brokers/smoke", 120),
    Suite("kills", 180, "tests/system/brokers/kill-under-load"),
    script("system/brokers/cli", 180),
    script("system/brokers/http-api", 240, needs="namespaces"),
    Suite("released-versions", 600, "tests/system/released/run check", "namespaces"),
    script("interop/kafka/differential", 600, "--seeds 60", "java"),
    Suite("client-sample", 400, ".ci/checks --groups 'java-4.3.1 confluent-python' matrix", "java pypi"),
    Suite("seeds-release", 600, ".ci/seeds --release"),
]

GROUPS = {
    "threads": [Suite("races", 2700, ".ci/races", "llvm")],
    "memory": [Suite("seeds", 2400, ".ci/seeds", "llvm")],
    "static-analysis": [
        Suite("tidy-product", 1500, ".ci/tidy src cmake", "tidy"),
        Suite("tidy-tests", 1800, ".ci/tidy tests", "tidy"),
        Suite("workflow", 60, "build/stores/bin/actionlint .github/workflows/*.yaml", "lint actionlint"),
    ],
    "sanitized-broker": [Suite("sanitizers-broker", 2400, ".ci/sanitizers --part 0", "llvm")],
    "sanitized-libraries": [
        Suite("sanitizers-data", 1200, ".ci/sanitizers --part 1", "llvm"),
        Suite("sanitizers-others", 1800, ".ci/sanitizers --part 2", "llvm"),
    ],
    "fuzzed-libraries": [Suite("fuzz", 2400, f".ci/fuzz --seconds 15 --without {PROGRAM_TARGETS}", "llvm")],
    "fuzzed-programs": [Suite("fuzz-programs", 2400, f".ci/fuzz --seconds 15 --only {PROGRAM_TARGETS}", "llvm")],
    "simulators": [
        Suite("simulate", 500, ".ci/simulate --seconds 300 --seed $(.ci/seeds --first)"),
        Suite("planted", 1200, "tests/sim/planted-switches search build/release/bin"),
    ],
    "injected-bugs": [
        Suite("planted-daemon", 1800, "cmake/build planted_daemon && tests/sim/planted-switches replay-daemon build/release/bin"),
    ],
    "process-faults": [
        Suite("fault-self-test", 200, "tests/system/fault/run --self-test"),
        *faults("kill wipe kill-all pause full-disk rolling controller no-controller"),
    ],
    "network-faults": [
        *faults("one-way behind isolate flapping"),
        fault("fault-secure", 900, "--secure"),
        fault("fault-secure-kafka", 700, "--secure --only no-controller"),
    ],
    "operations": [
        script("system/brokers/grow", 500),
        script("system/brokers/data-directories", 300, needs="namespaces"),
        script("system/brokers/many-topics", 400),
        script("system/brokers/decompression", 600),
        script("system/brokers/dns-seeds", 300, needs="namespaces"),
        script("interop/kafka/broken-disk", 700, needs="java"),
        Suite("year-self-test", 300, "tests/system/year/run --self-test", "java year namespaces"),
        Suite("year-sample", 900, "tests/system/year/run --sample 2", "java year namespaces"),
    ],
    "upgrades": [script("system/brokers/upgrade", 1200, "rolling", "java")],
    **{f"upgrade-{version}": [Suite(f"platform-from-{version}", 2400, f"{UPGRADE} {options}", "platform")]
       for version, options in PLATFORM_RELEASES.items()},
    "first-release": [Suite("upgrade-first", 2000, "tests/system/brokers/upgrade first", "java")],
    "failures": [*recoveries(of_security=False)],
    "secured": [
        *recoveries(of_security=True),
        Suite("access-control", 600, "tests/interop/security/run", "java pypi"),
        script("interop/clients/secure-clients", 900, KAFKA, "c-clients go java pypi"),
    ],
    "cluster-links": [
        script("interop/kafka/links", 700, f"{CLUSTER} {KAFKA}", "java"),
        Suite("links-old", 700, "tests/interop/kafka/links --old tests/interop/old-kafka", "java"),
        script("system/brokers/links-wan", 400, needs="namespaces"),
        script("interop/clients/gathered-clients", 600, needs="c-clients go java pypi"),
        script("interop/kafka/secure-links", 500, KAFKA, "java"),
    ],
    "object-stores": [
        script("interop/stores/archive", 500, needs="store"),
        store("ceph", "store"), store("minio", "minio"), store("moto", "moto"), store("azurite", "azurite"), store("fake-gcs", "fake-gcs"),
        script("interop/stores/avro-java", 300, needs="java"),
        script("interop/avro/avro-oracle", 400, needs="java"),
        script("interop/stores/parquet", 500, needs="foreign"),
        script("interop/stores/column-round-trip", 400, needs="foreign"),
        script("interop/stores/hdfs", 700, needs="java store"),
    ],
    "iceberg": [
        script("interop/stores/tables", 500, needs="minio"),
        script("interop/stores/erasure", 600, needs="minio store"),
        Suite("table-demo", 400, "examples/table-demo", "minio"),
        script("interop/stores/tables-java", 700, needs="java minio"),
        script("interop/stores/tables-clouds", 400, needs="azurite fake-gcs"),
    ],
    "tiered-clients": [
        Suite("tiered", 1800, "CLUSTER=$PWD/tests/interop/tiered-cluster .ci/checks --all --report build/checks-tiered matrix",
              f"{MATRIX} store"),
    ],
    "kafka-data": [
        with_kafka("kafka-directories", 600),
        script("interop/clients/client-compatibility", 300, KAFKA, "java"),
        with_kafka("adoption", 600),
        with_kafka("compare-configs", 300),
    ],
    "kafka-semantics": [
        script("interop/kafka/compaction", 1200, f'--jars "$({KAFKA} jars)" --kafka {KAFKA}', "java"),
        with_kafka("transactions", 700),
        Suite("differential-restarts", 500, "tests/interop/kafka/differential --first 61 --seeds 200 --restart KILL", "java"),
    ],
    "kafka-mixed": [
        with_kafka("mixed", 1200),
        Suite("mixed-ours", 600, f"tests/interop/kafka/mixed {KAFKA} --controllers ours", "java"),
        with_kafka("racks", 500),
        with_kafka("moving-groups", 400),
    ],
    "kafka-mixed-secure": [
        Suite("mixed-secure", 1500, f"tests/interop/kafka/mixed {KAFKA} --secure --seconds 30", "java"),
        Suite("mixed-ours-secure", 700, f"tests/interop/kafka/mixed {KAFKA} --secure --seconds 30 --controllers ours", "java"),
    ],
    "kafka-controllers": [
        with_kafka("kafka-brokers", 700),
        with_kafka("mixed-controllers", 700),
        with_kafka("replace-controllers", 700),
        with_kafka("tiered-under-kafka", 300),
        script("interop/kafka/declared-under-kafka", 300, needs="java"),
    ],
    "queues": [
        script("interop/kafka/share-groups", 900, needs="java"),
        script("interop/kafka/share-differential", 600, needs="java"),
        franz_go("franz-go-shares", 300, "--brokers 3 --run TestShare"),
    ],
    "queue-clients": [kafka_tests("shares", 1200, "--classes ShareConsumerTest"), listed("librdkafka-shares", LIBRDKAFKA, 900)],
    "librdkafka-single": [listed("librdkafka", LIBRDKAFKA), listed("librdkafka-consumer-protocol", LIBRDKAFKA)],
    "librdkafka-cluster": [listed(f"librdkafka-three{variant}", LIBRDKAFKA) for variant in ("", "-noautocreate", "-rules")],
    "clients-single": [listed("matrix", MATRIX), listed("kafka-tools", "java"), franz_go("franz-go", 900, "--scram")],
    "clients-cluster": [listed("matrix-three", MATRIX), listed("kafka-tools-three", "java")],
    "kafka-client-tests": [
        listed("kafka-suite-clients", "java"),
        kafka_tests("transactions", 700, "--classes 'Transactions.*|AdminFenceProducersTest|ProducerIdExpirationTest|"
                    "ProducerIntegrationTest'"),
    ],
    "kafka-tool-tests": [listed("kafka-suite-tools", "java", 2400)],
    "kafka-streams-tests": [kafka_tests("streams", 1800, "--suite streams --classes EosIntegrationTest --timeout 600")],
    "applications": [
        franz_go("franz-go-chaos", 500, "--chaos"),
        script("interop/clients/schema-clients", 400, needs="foreign"),
        Suite("streams-demo", 500, "examples/streams-demo", "java"),
        Suite("streams-classic", 500, "examples/streams-demo --protocol classic", "java"),
        Suite("queue-demo", 300, "examples/queue-demo", "java"),
        Suite("connect", 400, "tests/interop/clients/exactly-once connect", "java"),
        Suite("flink", 500, "tests/interop/clients/exactly-once flink", "java"),
    ],
    "regions": [
        Suite("demo", 500, "examples/regions-demo", "foreign"),
        Suite("secure-demo", 500, "examples/secure-demo", "foreign"),
        Suite("platform", 500, PLATFORM, "platform"),
        Suite("platform-cut", 600, f"{PLATFORM} --seconds 90 --cut 45 --shards 3", "platform namespaces"),
        Suite("platform-drill", 600, f"{PLATFORM} --drill", "platform"),
        Suite("platform-disaster", 600, f"{PLATFORM} --disaster", "platform"),
    ],
    "endurance": [Suite("platform-hour", 4500, f"{PLATFORM} --soak --seconds 3600 --shards 2", "platform")],
    **{f"new-seeds-{part + 1}": [Suite(f"hundred-seeds-{n}", 900, f".ci/seeds --hundred {n}") for n in range(5 * part + 1, 5 * part + 6)]
       for part in range(4)},
    "documentation": [Suite("manual-examples", 1500, "tests/system/docs/run", "minio java pypi namespaces")],
    "observability": [
        Suite("console", 900, "tests/system/console/run", "console"),
        script("interop/clients/alerts", 300),
        script("interop/clients/monitoring", 500, needs="store"),
        Suite("archive-demo", 400, "examples/archive-demo", "store"),
    ],
    "new-debian-12": [Suite("debian-12", 3600, ".ci/first-start 12", "chroot")],
    "new-debian-13": [Suite("debian-13", 3600, ".ci/first-start 13", "chroot")],
    "packaging": [
        Suite("old-cpu", 200, ".ci/old-cpu", "qemu"),
        Suite("package", 300, ".ci/package", "package"),
        Suite("compose", 400, "tests/deploy/image/compose", "machines namespaces"),
        Suite("kafka-images", 400, "tests/deploy/image/kafka-images", "machines namespaces"),
    ],
    "optimized": [
        Suite("optimized-package", 3600,
              "make package && TRIBUTARYD=$PWD/build/optimized/bin/tributaryd tests/system/brokers/kill-under-load"),
    ],
    "hardened": [Suite("release-preset", 4800, "cmake/build --preset release all && ctest --preset release", "llvm")],
    "helm": [
        Suite("charts", 300, "tests/deploy/kubernetes/charts"),
        Suite("kubernetes-main", 1800, f"tests/deploy/kubernetes/run --without {OTHER_RELEASES}", "machines namespaces"),
    ],
    "helm-releases": [
        Suite("kubernetes-others", 1200, f"tests/deploy/kubernetes/run --only {OTHER_RELEASES}", "machines java namespaces"),
    ],
    "dcos": [
        Suite("universe", 300, "tests/deploy/marathon/universe", "java jq"),
        Suite("marathon", 1700, "tests/deploy/marathon/run", "machines java jq namespaces"),
    ],
    "saltstack": [Suite("salt", 1800, "tests/deploy/salt/run", "machines package salt namespaces")],
}

# How long each group took to pass on two cores, with only the gate's results in the compiler cache. At most 30. Only these groups take
# turns after the gate, because with any other the length of a run would be unknown.
MINUTES = {
    "regions": 9, "documentation": 5, "threads": 22, "packaging": 5, "upgrades": 9, "first-release": 22,
    "upgrade-0.3.0": 6, "upgrade-0.2.1": 4,
    # In these, the time to compile is half of its CPU time.
    "memory": 30, "static-analysis": 23, "sanitized-broker": 26, "sanitized-libraries": 17,
    # The fuzz targets were built together, and that time is shared out by the size of the sources.
    "fuzzed-libraries": 21, "fuzzed-programs": 27,
    # These shared the cores with other groups, and had most of their downloads and client builds in the cache.
    "process-faults": 19, "network-faults": 12, "operations": 20, "secured": 15, "cluster-links": 12, "queues": 4, "queue-clients": 15,
    "librdkafka-single": 8, "librdkafka-cluster": 16, "clients-single": 11, "clients-cluster": 12, "applications": 16,
    "failures": 20, "object-stores": 27, "kafka-data": 11, "kafka-client-tests": 14, "kafka-tool-tests": 29, "kafka-streams-tests": 11,
    "kafka-semantics": 16, "kafka-mixed": 23, "kafka-mixed-secure": 24, "kafka-controllers": 9, "tiered-clients": 11, "observability": 13,
    "helm": 24, "helm-releases": 14, "dcos": 20, "saltstack": 19, "simulators": 7, "injected-bugs": 10,
    "iceberg": 7,
}

# Longer forms of suites that the groups run in parts, and tools for developers.
MANUAL = [
    fault("fault", 0, ""),
    Suite("year", 0, "tests/system/year/run", "java year namespaces"),
    Suite("kubernetes", 0, "tests/deploy/kubernetes/run", "machines java namespaces"),
    Suite("checks", 0, ".ci/checks --all", MATRIX),
    Suite("planted-replication", 0, "cmake/build planted_replication && tests/sim/planted-switches search build/release/bin replication"),
    Suite("asan", 0, "make asan"),
    Suite("tsan", 0, "make tsan"),
    Suite("coverage", 0, "tests/sim/daemon/coverage", "llvm"),
    Suite("structure", 60, "tests/structure/check.py && tests/structure/links.py"),
]

LISTS = {"gate": GATE, **GROUPS, "manual": MANUAL}
SUITES = [suite for suites in LISTS.values() for suite in suites]


def named(word: str) -> list[Suite]:
    """The gate or group of this name; or the suites whose names match this pattern; or those with this marker that CI runs."""
    return (LISTS.get(word) or [suite for suite in SUITES if fnmatch.fnmatchcase(suite.name, word)]
            or [suite for suite in SUITES if word in suite.markers and suite not in MANUAL])
