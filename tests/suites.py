"""All suites of tests. pytest, `make suite` and CI read this list; CONTRIBUTING.md says how CI chooses from it.

A program in tests/system/recovery needs no line here. tests/ci/check.py fails if another program has none, or a line has no program.
"""
import dataclasses
import fnmatch
import os
import pathlib
import re
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[1]
TURNS = 12
ALWAYS, BY_HAND = "always", "by-hand"
SHARED, KAFKA, CLUSTER = "../shared/checks", "tests/interop/apache-kafka", "tests/interop/cluster"

# Cases of SHARED that daemon_sim covers, each with its scenario or its fault. They have no turn.
SIMULATED_CASES = {
    "all-killed-one-short-log-cuts-the-others",  # lost-records/all-killed-and-one-rolled-back
    "brokers-advertise-the-same-address",  # health/one-address-for-two-brokers
    "copied-disk-takes-the-voters-seat",  # voters/copy-of-a-running-voter
    "deleted-metadata-log-still-votes",  # voters/deleted-segments
    "drain-stops-topic-creation",  # moves/drain-and-new-topics
    "fenced-broker-keeps-its-clients",  # partial-network/cut-from-controller
    "full-disks-no-way-out",  # all-disks-full
    "future-timestamp-stops-retention-silently",  # health/what-takes-space
    "grown-cluster-empty-disk-erases-all",  # lost-records/grown-cluster-gets-eligible-leaders
    "hanging-controller-fences-all-brokers",  # lost-records/successor-of-a-hanging-controller-fences-nobody
    "healthy-before-the-new-disk-votes",  # voters/disks-replaced-as-soon-as-ready
    "move-to-dead-broker-cannot-be-redirected",  # moves/repeated-redirected-and-cancelled
    "new-topic-stops-takeover",  # moves/takeover-after-a-new-topic
    "no-reading-without-controllers",  # no-controller/controllers-of-their-own-are-killed
    "second-move-adds-replicas",  # moves/repeated-redirected-and-cancelled
    "slow-sync-no-election",  # slow-controllers/half-a-second
    "two-lost-controller-disks-not-named",  # lost-majority/two-disks-lost
    "voter-without-controller-role",  # voters/voter-without-the-role
    "wait-for-impossible-move-says-nothing",  # moves/move-that-can-never-end
    "archive-one-segment-per-interval",  # archive-verify/backlog-of-small-segments
    "hourly-no-success-for-earlier-hours",  # archive-hourly/earlier-hours-wait-for-the-backlog
    "hourly-rows-twice-after-restore",  # archive-hourly/restores-in-the-same-cluster
    "replay-of-tiered-topic-hides-gap",  # archive-gaps/replays-and-consumers
    "restore-all-of-unknown-cluster-succeeds",  # archive-restore/nothing-to-restore
    "tiering-brings-deleted-records-back",  # archive-tiering/turned-on
    "tiering-turned-off-without-guard",  # archive-tiering/turned-off
    "deleted-topic-loses-records-behind-open-transaction",  # archive-transactions/deleted-behind-open-one
    "new-records-acknowledged-as-duplicates",  # repeated-batches/same-topic
    "replay-of-everything-stops-at-fast-clock",  # replays/times-in-no-order
    "replica-misses-compacted-marker",  # late-copies/stopped-replica
}

# With one of these needs a program of another project runs, which may fail by itself. `foreign` is one that the suite brings along.
FOREIGN = {"foreign", "java", "console", "store", "minio", "moto", "azurite", "fake-gcs", "kerberos", "machines", "platform"}


@dataclasses.dataclass(frozen=True)
class Suite:
    turn: int | str  # or ALWAYS, or BY_HAND
    name: str
    seconds: int  # the limit of a try; 0 is none
    command: str  # for Bash, in the root of the tree
    needs: str = ""  # arguments of .ci/install, or `foreign`
    paths: str = ""  # a change of a path that begins with one of these chooses the suite, as does a change of its program
    once: bool = False  # although a foreign program runs: the suite searches for lost records, or repeats its tests by itself

    @property
    def installs(self) -> list[str]:
        return [need for need in self.needs.split() if need != "foreign"]

    @property
    def is_foreign(self) -> bool:
        return not FOREIGN.isdisjoint(self.needs.split())

    @property
    def tries(self) -> int:
        return 2 if self.is_foreign and not self.once else 1

    @property
    def program(self) -> str:
        """Empty if it is neither in tests nor in examples."""
        return "".join(re.findall(r"^(?:.*&& |\S+/python )?((?:tests|examples)/\S+)", self.command))

    @property
    def markers(self) -> set[str]:
        """What it needs, and the folders of its program."""
        needs = {"shared" if need.startswith(SHARED) else need for need in self.needs.split()}
        return needs | set(self.program.removeprefix("tests/").split("/")[:-1]) | ({"foreign"} if self.is_foreign else set())

    def is_touched_by(self, path: str) -> bool:
        parts = [self.program.removesuffix("run")] if self.program.endswith("/run") else [f"{self.program}.d/"]
        return path == self.program or path.startswith((*parts, *self.paths.split()))


def rooms(*names: str) -> str:
    return "".join(f" src/{name}/ include/tributary/{name.split('/')[-1]}/" for name in names)


CODE = "src/ include/ tests/harness/"
ARCHIVE, LINKS = rooms("core/archive") + " src/broker/archive/", rooms("core/link") + " src/broker/links/"
SECURITY = rooms("security", "io/sasl", "io/transport") + " src/broker/security/"
STORES = ("src/stores/archive_store src/stores/bucket src/stores/hourly_store include/tributary/stores/ tests/interop/stores/object_stores/"
          + rooms("io/http", "stores/cloud"))
DEPLOYMENT = rooms("operator/platform") + " config/ docker/Dockerfile tests/harness/deploy/"
KUBERNETES = DEPLOYMENT + " docker/helm/ docker/services/ tests/deploy/kubernetes/kube_"
OTHER_RELEASES = "'default-values corrected-install interrupted-install link services'"  # steps of tests/deploy/kubernetes/run


def script(turn: int | str, path: str, seconds: int, arguments: str = "", needs: str = "", paths: str = "", once: bool = False) -> Suite:
    """A suite with the name of its program. `path` begins in tests."""
    return Suite(turn, path.split("/")[-1], seconds, f"tests/{path} {arguments}".strip(), needs, paths, once)


def with_kafka(turn: int, name: str, seconds: int) -> Suite:
    return script(turn, f"interop/kafka/{name}", seconds, KAFKA, "java")


def clients(turn: int, name: str, part: str = "0/1") -> Suite:
    return Suite(turn, f"{name}-{part[0]}", 1300, f".ci/checks --seconds 1200 --part {part} {name}", f"{SHARED} java",
                 f"tests/interop/clients/allow/{name}.txt", once=True)


def store(turn: int, name: str, need: str, room: str) -> Suite:
    return Suite(turn, f"store-{name}", 300, f"tests/interop/stores/object-stores {name}", need, STORES + rooms(f"stores/{room}"))


def fault(turn: int | str, name: str, seconds: int, arguments: str) -> Suite:
    return Suite(turn, name, seconds, f"tests/system/fault/run {arguments}".strip(), "java namespaces", once=True)


def faults(turn: int, names: str) -> Iterator[Suite]:
    return (fault(turn, f"fault-{name}", 700, f"--only {name}") for name in names.split())


def recoveries() -> Iterator[Suite]:
    programs = sorted(file.name for file in (ROOT / "tests/system/recovery").iterdir() if file.is_file() and os.access(file, os.X_OK))
    for number, name in enumerate(programs):
        needs = "namespaces kerberos" if name == "security-kerberos" else "namespaces"
        paths = {"archive": ARCHIVE, "security": SECURITY, "platform": rooms("operator/platform"), "own": CODE}.get(name.split("-")[0], "")
        yield Suite(number % TURNS, f"recovery-{name}", 400, f"tests/system/recovery/{name}", needs, paths)


def cases(subject: str) -> Iterator[Suite]:
    folder = f"{SHARED}/cases/{subject}"
    names = sorted(file.stem for file in (ROOT / folder).glob("*"))
    if not names:
        yield Suite(0, f"{subject}-cases", 10, "false", folder)  # so that CI names them as skipped
    for number, name in enumerate(names):
        yield Suite(BY_HAND if name in SIMULATED_CASES else number % TURNS, f"case-{name}", 200,
                    f"{SHARED}/cases/run --cases {folder} {name}", f"{folder} namespaces")


SUITES = [
    # Every run of CI, in this order. The linter is last, because clang-tidy makes do with the time that is left.
    Suite(ALWAYS, "test", 1200, "TEST_SECONDS=700 make test"),
    script(ALWAYS, "system/brokers/smoke", 120),
    Suite(ALWAYS, "released", 300, f"{SHARED}/released/run check", f"{SHARED}/released"),
    script(ALWAYS, "interop/kafka/differential", 400, "--seeds 60", f"{SHARED}/differential java"),
    Suite(ALWAYS, "seeds", 2400, "SEEDS_SECONDS=800 .ci/seeds"),
    Suite(ALWAYS, "races", 2100, ".ci/races"),
    Suite(ALWAYS, "lint", 700, "TIDY_SECONDS=300 .ci/lint"),

    # Searches for faults
    Suite(10, "sanitizers-broker", 1800, ".ci/sanitizers --part 0"),
    Suite(2, "sanitizers-data", 1200, ".ci/sanitizers --part 1"),
    Suite(6, "sanitizers-others", 1200, ".ci/sanitizers --part 2"),
    Suite(6, "simulate", 500, ".ci/simulate --seconds 300 --seed $(.ci/seeds --first)"),
    Suite(7, "fuzz", 1800, ".ci/fuzz --seconds 15", paths="tests/fuzz/"),
    Suite(3, "fault-self-test", 200, "tests/system/fault/run --self-test"),
    *faults(3, "kill wipe kill-all pause one-way behind"),
    *faults(4, "isolate flapping full-disk rolling controller no-controller"),
    fault(2, "fault-secure", 900, "--secure"),
    fault(2, "fault-secure-kafka", 700, "--secure --only no-controller"),
    Suite(11, "year-self-test", 300, "tests/system/year/run --self-test", "java year namespaces"),
    Suite(11, "year-sample", 900, "tests/system/year/run --sample 2", "java year namespaces"),

    # Real brokers
    script(0, "system/brokers/cli", 120, paths=CODE),
    script(1, "system/brokers/http-api", 180, needs="namespaces", paths=f"{CODE} docs/openapi.yaml tests/system/brokers/http_api/"),
    Suite(2, "kills", 180, "tests/system/brokers/kill-under-load", paths=CODE),
    Suite(4, "cases", 180, f"{SHARED}/cases/run", f"{SHARED}/cases", CODE),
    script(0, "system/brokers/grow", 500),
    script(6, "system/brokers/data-directories", 300, needs="namespaces"),
    script(6, "system/brokers/many-topics", 400),
    script(6, "system/brokers/dns-seeds", 300, needs="namespaces"),
    script(4, "interop/kafka/broken-disk", 700, needs="java"),
    script(2, "system/brokers/upgrade", 1500, needs="java", once=True),
    *recoveries(), *cases("cluster"), *cases("archive"), *cases("records"),

    # Links
    script(5, "interop/kafka/links", 700, f"{CLUSTER} {KAFKA}", "java", LINKS),
    Suite(5, "links-old", 700, "tests/interop/kafka/links --old tests/interop/old-kafka", "java"),
    script(5, "system/brokers/links-wan", 400, needs="namespaces"),
    script(5, "interop/clients/gathered-clients", 600, needs=f"{SHARED}/clients java"),
    script(1, "interop/kafka/secure-links", 500, KAFKA, "java"),

    # The archive and object stores
    script(8, "interop/stores/archive", 500, needs="store", paths=ARCHIVE),
    script(8, "interop/clients/alerts", 300,
           paths="docker/monitoring/ tests/sim/daemon/faults/ tests/sim/daemon/scenarios/alerts src/broker/metrics.cc"),
    script(8, "interop/clients/monitoring", 500, needs="store", paths="docker/monitoring/"),
    store(9, "ceph", "store", "s3"),
    store(9, "minio", "minio", "s3"),
    store(9, "moto", "moto", "s3"),
    store(9, "azurite", "azurite", "azure"),
    store(9, "fake-gcs", "fake-gcs", "gcs"),
    script(9, "interop/stores/avro-java", 300, needs="java", paths=rooms("core/formats")),
    script(9, "interop/avro/avro-oracle", 400, needs="java", paths="src/core/schema/avro/ tests/interop/avro/"),
    script(9, "interop/stores/parquet", 500, needs="foreign", paths=rooms("core/formats")),
    script(9, "interop/stores/hdfs", 700, needs="java store", paths=rooms("stores/hdfs") + " tests/interop/stores/hadoop.py"),

    # Apache Kafka
    with_kafka(5, "kafka-directories", 600),
    script(5, "interop/clients/client-compatibility", 300, KAFKA, "java"),
    with_kafka(5, "adoption", 600),
    with_kafka(5, "compare-configs", 300),
    with_kafka(5, "joining", 700),
    script(5, "interop/kafka/compaction", 600, f'--jars "$({KAFKA} jars)" --kafka {KAFKA}', "java"),
    with_kafka(0, "mixed", 1200),
    with_kafka(0, "transactions", 700),
    Suite(8, "mixed-ours", 600, f"tests/interop/kafka/mixed {KAFKA} --controllers ours", "java"),
    Suite(10, "mixed-secure", 1500, f"tests/interop/kafka/mixed {KAFKA} --secure --seconds 30", "java"),
    Suite(1, "mixed-ours-secure", 700, f"tests/interop/kafka/mixed {KAFKA} --secure --seconds 30 --controllers ours", "java"),
    with_kafka(8, "kafka-brokers", 700),
    with_kafka(8, "mixed-controllers", 700),
    with_kafka(8, "replace-controllers", 700),
    with_kafka(8, "tiered-under-kafka", 300),
    with_kafka(4, "racks", 500),
    with_kafka(7, "moving-groups", 400),
    script(4, "interop/kafka/share-groups", 900, needs="java"),
    script(4, "interop/kafka/share-differential", 600, needs=f"{SHARED}/differential java"),
    script(7, "interop/kafka/declared-under-kafka", 300, needs="java"),
    Suite(4, "differential-restarts", 500, "tests/interop/kafka/differential --first 61 --seeds 200 --restart KILL",
          f"{SHARED}/differential java"),

    # Clients, and the tests of their projects
    clients(1, "librdkafka", "0/2"),
    clients(10, "librdkafka", "1/2"),
    clients(7, "librdkafka-three", "0/2"),
    clients(11, "librdkafka-three", "1/2"),
    clients(1, "librdkafka-three-noautocreate"),
    clients(3, "librdkafka-three-rules"),
    clients(4, "matrix", "0/2"),
    clients(0, "matrix", "1/2"),
    clients(11, "matrix-three", "0/2"),
    clients(3, "matrix-three", "1/2"),
    clients(4, "kafka-tools"),
    clients(11, "kafka-tools-three"),
    clients(9, "kafka-suite-clients"),
    clients(9, "kafka-suite-tools"),
    Suite(6, "kafka-suite-transactions", 700, f"{SHARED}/kafka-suite/run --cluster {CLUSTER} --report build/checks/transactions "
          "--classes 'Transactions.*|AdminFenceProducersTest|ProducerIdExpirationTest|ProducerIntegrationTest'", f"{SHARED} java"),
    Suite(5, "kafka-suite-shares", 1200, f"{SHARED}/kafka-suite/run --cluster {CLUSTER} --report build/checks/shares "
          "--classes ShareConsumerTest --skip tests/interop/clients/share-tests-left-out.txt", f"{SHARED} java"),
    Suite(2, "librdkafka-shares", 900, f"env -u CI {SHARED}/librdkafka/run --cluster {CLUSTER} --wave share --jobs 7", f"{SHARED} java"),
    Suite(2, "franz-go-shares", 300, f"{SHARED}/clients/franz-go/run --cluster {CLUSTER} --brokers 3 --run TestShare",
          f"{SHARED}/clients foreign"),
    Suite(6, "franz-go-chaos", 500, f"{SHARED}/clients/franz-go/run --cluster {CLUSTER} --chaos", f"{SHARED}/clients foreign"),
    # The first download of the jars prints more than their folder, which the check cannot read.
    Suite(3, "security", 600, f"{SHARED}/cluster/apache-kafka jars && {SHARED}/security/run --cluster {CLUSTER}",
          f"{SHARED}/security java", SECURITY, once=True),
    script(1, "interop/clients/secure-clients", 900, KAFKA, "java"),
    script(7, "interop/clients/schema-clients", 400, needs="foreign", paths=rooms("core/schema")),
    Suite(7, "streams-classic", 500, "examples/streams-demo --protocol classic", "java"),
    Suite(7, "connect", 400, "tests/interop/clients/exactly-once connect", "java"),
    Suite(7, "flink", 500, "tests/interop/clients/exactly-once flink", "java"),

    # The demos and the console
    Suite(5, "demo", 500, "examples/regions-demo", "foreign", "config/demo/ examples/flights"),
    Suite(5, "secure-demo", 500, "examples/secure-demo", "foreign", "config/demo/ examples/flights"),
    Suite(7, "streams-demo", 500, "examples/streams-demo", "java"),
    Suite(7, "queue-demo", 300, "examples/queue-demo", "java"),
    Suite(8, "archive-demo", 400, "examples/archive-demo", "store"),
    Suite(10, "platform", 500, "build/python/bin/python tests/system/platform/run", "platform", DEPLOYMENT),
    Suite(10, "platform-cut", 600, "build/python/bin/python tests/system/platform/run --seconds 90 --cut 45 --shards 3",
          "platform namespaces"),
    Suite(10, "platform-disaster", 500,
          "build/python/bin/python tests/system/platform/run --disaster --regions 2 --rate 400 --seconds 20",
          "platform", "src/operator/ops/archive/recover src/operator/ops/archive/set_aside"),
    Suite(2, "console", 900, "tests/system/console/run", "console", rooms("operator/web", "io/admin") + " src/operator/console/"),

    # Other systems
    Suite(3, "debian-13", 1800, ".ci/debian-13", "chroot namespaces", "cmake/ CMakeLists.txt .ci/install .ci/debian-13 Makefile"),
    Suite(7, "old-cpu", 200, ".ci/old-cpu", "qemu", "cmake/ .ci/old-cpu"),

    # Deployments
    Suite(BY_HAND, "optimized", 0, "make optimized && TRIBUTARYD=$PWD/build/optimized/tributaryd tests/system/brokers/kill-under-load"),
    Suite(0, "package", 300, ".ci/package", paths="packaging/ docker/tributaryd.service .ci/package"),
    Suite(1, "charts", 300, "tests/deploy/kubernetes/charts", paths=KUBERNETES + " docker/compose.yaml"),
    Suite(2, "universe", 300, "tests/deploy/marathon/universe", "java jq", DEPLOYMENT + " docker/universe/ docker/marathon/", once=True),
    Suite(4, "compose", 400, "tests/deploy/image/compose", "machines namespaces", DEPLOYMENT + " docker/compose.yaml"),
    Suite(6, "kubernetes-main", 1500, f"tests/deploy/kubernetes/run --without {OTHER_RELEASES}", "machines namespaces", KUBERNETES),
    Suite(1, "kubernetes-others", 1200, f"tests/deploy/kubernetes/run --only {OTHER_RELEASES}", "machines java namespaces", KUBERNETES),
    Suite(9, "marathon", 1200, "tests/deploy/marathon/run", "machines java jq namespaces",
          DEPLOYMENT + " docker/marathon/ docker/universe/"),
    Suite(11, "salt", 1200, "cmake --build build/release --target installed && tests/deploy/salt/run",
          "machines package salt namespaces", DEPLOYMENT + " docker/salt/ packaging/"),

    # The whole of what CI runs in parts, and what is too long for it
    fault(BY_HAND, "fault", 0, ""),
    Suite(BY_HAND, "year", 0, "tests/system/year/run", "java year namespaces"),
    Suite(BY_HAND, "kubernetes", 0, "tests/deploy/kubernetes/run", "machines java namespaces"),
    Suite(BY_HAND, "checks", 0, ".ci/checks --all", f"{SHARED} java", once=True),
    Suite(BY_HAND, "tiered", 0, "CLUSTER=$PWD/tests/interop/tiered-cluster .ci/checks --all --report build/checks-tiered matrix",
          f"{SHARED} java store", once=True),
    Suite(BY_HAND, "planted", 0, "tests/sim/planted-switches search build/release/bin"),
    Suite(BY_HAND, "planted-daemon", 0,
          "cmake --build build/release --target planted_daemon && tests/sim/planted-switches search-daemon build/release/bin"),
    Suite(BY_HAND, "coverage", 0, "tests/sim/daemon/coverage"),
    Suite(BY_HAND, "asan", 0, "make asan"),
    Suite(BY_HAND, "tsan", 0, "make tsan"),

    # Parts of `make check`
    Suite(BY_HAND, "structure", 60, "tests/structure/check.py && tests/structure/links.py"),
    Suite(BY_HAND, "seeds-release", 600, ".ci/seeds --release"),
]


def named(word: str) -> list[Suite]:
    """Those whose names match this pattern; if there are none, those with this marker that CI runs."""
    return ([suite for suite in SUITES if fnmatch.fnmatchcase(suite.name, word)]
            or [suite for suite in SUITES if word in suite.markers and suite.turn != BY_HAND])
