#!/usr/bin/env python3
"""CI runs what it claims: the gate and the groups together cover all tests, and .ci/run never passes in silence."""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest

from suites import GATE, GROUPS, LISTS, MANUAL, MINUTES, ROOT, SUITES, Suite
from trial.faults import FAULTS

BY_NAME = {suite.name: suite for suite in SUITES}
# Programs that are no tests, or that a test runs; and where they are used.
USED_BY = {"check_dump": "tests/interop/kafka/compaction", "dump_log.sh": "tests/interop/kafka/kafka-directories",
           "flights": "examples/flights_demo.py", "logs-alike": "tests/interop/kafka/kafka-brokers",
           "rolling-upgrade": "tests/system/brokers/upgrade", "start-too-new": "tests/interop/kafka/mixed.d/join.sh",
           "librdkafka": ".ci/checks", "matrix": ".ci/checks", "kafka-tools": ".ci/checks",
           "one-broker": "Makefile", "three-brokers": "Makefile", "object-store": "Makefile",
           "billing.py": "docs/guides/transactions.md", "run": "docs/guides/share-groups.md"}


def output(*command: object) -> str:
    return subprocess.run([str(word) for word in command], cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


def in_ci(pattern: str) -> set[str]:
    """In the commands of the gate and the groups."""
    return {found for suite in SUITES if suite not in MANUAL for found in re.findall(pattern, suite.command)}


def programs(folder: str) -> set[str]:
    return {file.name for file in (ROOT / folder).iterdir() if file.is_file() and os.access(file, os.X_OK)}


class Lists(unittest.TestCase):
    def test_names_are_unambiguous(self) -> None:
        self.assertEqual(len(BY_NAME), len(SUITES))
        self.assertEqual(LISTS.keys() & {word for suite in SUITES for word in (suite.name, *suite.markers)}, set())

    def test_each_suite_of_ci_has_a_time_limit(self) -> None:
        self.assertEqual([suite.name for suite in SUITES if suite not in MANUAL and not suite.seconds], [])

    def test_groups_take_at_most_half_an_hour(self) -> None:
        self.assertEqual([name for name, minutes in MINUTES.items() if name not in GROUPS or minutes > 30], [])

    def test_each_program_is_there(self) -> None:
        self.assertEqual([suite.name for suite in SUITES if suite.program and not os.access(ROOT / suite.program, os.X_OK)], [])

    def test_pytest_has_all_suites_and_their_markers(self) -> None:
        def collected(*options: str) -> list[str]:
            return re.findall(r"::test\[(.*)\]", output("/usr/bin/python3", "-m", "pytest", "tests", "--collect-only", *options))
        self.assertEqual(collected(), list(BY_NAME))
        self.assertEqual(collected("-m", "java and store and interop"), ["hdfs"])

    def test_suite_that_fails_is_no_pass(self) -> None:
        done = subprocess.run([ROOT / "tests/run", "smoke"], env=os.environ | {"TRIBUTARYD": "/bin/false"}, capture_output=True, text=True)
        self.assertEqual(done.returncode, 1)
        self.assertIn("smoke has ended with 1", done.stdout)

    def test_all_faults_run(self) -> None:
        self.assertEqual(in_ci(r"tests/system/fault/run --only (\S+)"), set(FAULTS))

    def test_all_listed_client_tests_run(self) -> None:
        listed = {f"{file.stem} {name}" for file in (ROOT / "tests/interop/clients/allow").glob("*.txt")
                  for line in file.read_text().splitlines() if (name := line.partition("#")[0].strip())}
        chosen = [output(*shlex.split(command), "--list").splitlines() for command in in_ci(r"\.ci/checks .*")]
        self.assertTrue(all(chosen))
        self.assertEqual({name for part in chosen for name in part}, listed)

    def test_all_programs_run(self) -> None:
        folders = "examples", "tests/system/brokers", *(f"tests/interop{part}" for part in ("", "/kafka", "/clients", "/stores"))
        unused = [name for folder in folders for name in programs(folder) - in_ci(rf"{folder}/([\w.-]+)")]
        self.assertCountEqual(unused, USED_BY)
        for program, user in USED_BY.items():
            self.assertIn(program, (ROOT / user).read_text())

    def test_all_recovery_programs_run(self) -> None:
        self.assertEqual(programs("tests/system/recovery"), in_ci(r"tests/system/recovery/(\S+)"))

    def test_no_recovery_program_is_overlooked_for_its_mode(self) -> None:
        files = (ROOT / "tests/system/recovery").iterdir()
        scripts = {file.name for file in files if file.is_file() and file.read_bytes().startswith(b"#!")}
        self.assertEqual(scripts, programs("tests/system/recovery"))

    def test_all_rooms_run_under_address_sanitizer(self) -> None:
        rooms = [room for command in in_ci(r"\.ci/sanitizers .*") for room in output(*command.split(), "--list").split()]
        self.assertCountEqual(rooms, [folder.name for folder in (ROOT / "tests/unit").iterdir() if folder.is_dir()])

    def test_suites_can_use_the_programs_of_the_package(self) -> None:
        """.ci/qualify sets BIN, so a script that names the default folder of the programs has to honor it."""
        found = output("git", "grep", "-nP", r"(ROOT|HERE|dirname).*build/release/bin(/tributaryd?)?[\"} ]|=\S*/build/release/bin$", "--",
                       "tests", "examples", ":!tests/bench", ":!tests/ci", ":!*.md").splitlines()
        self.assertEqual([line for line in found if not re.search(r'BIN:-|get\("BIN"|env\.BIN', line)], [])


class Repository(unittest.TestCase):
    def setUp(self) -> None:
        """A repository with the scripts of CI, whose machine has everything but a moon."""
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / ".ci", self.folder / ".ci", symlinks=True)
        (self.folder / ".ci/install").write_text('#!/bin/sh\n[ "$1" != moon ]')
        shutil.copytree(ROOT / "tests/system/recovery", self.folder / "tests/system/recovery", symlinks=True)
        for name in "suites.py", "run", "conftest.py", "test_suites.py", "pytest.ini":
            shutil.copy(ROOT / "tests" / name, self.folder / "tests")
        self.run_there("git", "init", "--initial-branch", "main")
        self.commit("src/a", "include/a", "tests/sim/a")

    def run_there(self, *command: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        own = {name: value for name, value in os.environ.items() if not name.startswith(("CI_", "GIT_"))}
        return subprocess.run(command, cwd=self.folder, env=own, check=check, capture_output=True, text=True)

    def commit(self, *paths: str) -> None:
        for path in paths:
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / path).touch()
        self.run_there("git", "add", "--all")
        self.run_there("git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "--no-gpg-sign", "--allow-empty", "-m", "a")


class Plans(Repository):
    def group_after_the_gate(self) -> str:
        planned = self.run_there(".ci/run", "--list").stdout.split()
        return next(name for name, suites in GROUPS.items() if planned == [suite.name for suite in GATE + suites])

    def test_each_commit_gets_the_gate_and_the_next_whole_group(self) -> None:
        chosen = []
        for _ in MINUTES:
            chosen.append(self.group_after_the_gate())
            self.commit()
        self.assertCountEqual(chosen, MINUTES)

    def test_branch_that_changes_threading_gets_the_race_detector(self) -> None:
        self.run_there("git", "switch", "--create", "other")
        self.commit("src/io/net/a")
        for _ in range(2):
            self.assertEqual(self.group_after_the_gate(), "threads")
            self.commit()

    def test_seeds_follow_from_the_sources_whether_committed_or_not(self) -> None:
        def first() -> int:
            return int(self.run_there(".ci/seeds", "--first").stdout)
        before = first()
        self.commit("docs/a")
        self.assertEqual(first(), before)
        (self.folder / "tests/sim/b").touch()
        after = first()
        self.commit()
        self.assertTrue(before != after == first() < 2**53)


class Verdicts(Repository):
    def run_gate(self, command: str, seconds: int = 60, needs: str = "", build: str = "true") -> tuple[int, str]:
        """The exit status and the last line of a gate with the build, this suite, and one that passes."""
        gate = [Suite("build", 60, build), Suite("a", seconds, command, needs), Suite("b", 60, "cat")]
        with (self.folder / "tests/suites.py").open("a") as file:
            print(f"SUITES[:] = GATE[:] = {gate}", file=file)
        done = self.run_there(".ci/run", "gate", check=False)
        return done.returncode, done.stdout.splitlines()[-1]

    def test_pass(self) -> None:
        self.assertEqual(self.run_gate("echo it was not checked: x"), (0, "3 passed, 0 failed"))

    def test_failure_gets_no_second_try_and_does_not_stop_the_others(self) -> None:
        self.assertEqual(self.run_gate("! mkdir tried", needs="java"), (1, "2 passed, 1 failed"))

    def test_missing_prerequisite_fails(self) -> None:
        self.assertEqual(self.run_gate("true", needs="moon"), (1, "2 passed, 1 failed"))

    def test_omitted_check_fails(self) -> None:
        self.assertEqual(self.run_gate("echo not checked: x"), (1, "2 passed, 1 failed"))

    def test_timeout_fails(self) -> None:
        self.assertEqual(self.run_gate("sleep 60", seconds=1), (1, "2 passed, 1 failed"))

    def test_nothing_runs_on_the_programs_of_an_earlier_build(self) -> None:
        self.assertEqual(self.run_gate("true", build="false"), (1, "0 passed, 1 failed"))

    def test_unknown_name_fails(self) -> None:
        self.assertEqual(self.run_there(".ci/run", "smoke", "smokes", check=False).returncode, 2)


class Qualification(Repository):
    def setUp(self) -> None:
        """Each suite appends its name and its programs' folder to build/ran, and fails if build/NAME.fails exists."""
        super().setUp()

        def suite(name: str) -> Suite:
            return Suite(name, 60, f"mkdir -p build/release/bin build/optimized/bin; echo {name} ${{BIN#$PWD/}} >>build/ran; "
                                   f"[ ! -e build/{name}.stops ] || kill $(cat build/pid); [ ! -e build/{name}.fails ]")
        groups = {"optimized": [suite("optimized-package")], "first": [suite("a"), suite("b")], "second": [suite("c")]}
        with (self.folder / "tests/suites.py").open("a") as file:
            print(f"GATE[:] = {[suite('build'), suite('quick')]}\nGROUPS = {groups}\nLISTS = {{'gate': GATE, **GROUPS}}\n"
                  "SUITES[:] = sum(LISTS.values(), [])", file=file)
        (self.folder / ".gitignore").write_text("/build/\n__pycache__/\n")
        (self.folder / "build").mkdir()
        self.commit()
        self.first = self.run_there("git", "rev-parse", "HEAD").stdout[:8]

    def qualify(self, *words: str) -> tuple[int, list[str], str]:
        """The exit status, the suites that ran besides the build, and the output."""
        (self.folder / "build/ran").write_text("")
        done = self.run_there("sh", "-c", 'echo $$ >build/pid; exec .ci/qualify "$@"', "sh", *words, check=False)
        ran = [line.split()[0] for line in (self.folder / "build/ran").read_text().splitlines()]
        return done.returncode, [name for name in ran if name != "build"], done.stdout + done.stderr

    def test_resumes_after_an_interruption_and_a_failure(self) -> None:
        for marker in "a.fails", "c.stops":
            (self.folder / "build" / marker).touch()
        self.assertEqual(self.qualify()[:2], (130, ["optimized-package", "quick", "a", "b", "c"]))
        self.assertIn("quick build/optimized/bin", (self.folder / "build/ran").read_text())
        code, _, table = self.qualify("--table")
        self.assertEqual(code, 1)
        self.assertRegex(table, r"first .*FAILED: a.*\n.*second .*not run")
        for marker in "a.fails", "c.stops":
            (self.folder / "build" / marker).unlink()
        code, ran, table = self.qualify()
        self.assertEqual((code, ran), (0, ["a", "c"]))
        self.assertIn("passed; repeated after a failure: a", table)

    def test_results_of_an_earlier_commit_count_only_on_request(self) -> None:
        self.assertEqual(self.qualify()[0], 0)
        self.commit("docs/a")
        self.assertEqual(self.qualify("--table")[0], 1)
        self.assertEqual(self.qualify("--since", self.first, "second")[:2], (1, ["c"]))
        code, ran, table = self.qualify("--since", self.first)
        self.assertEqual((code, ran), (0, ["quick"]))
        self.assertRegex(table, rf"first +\| {self.first} .*\n.*second +\| (?!{self.first})")
        self.commit("src/b")
        self.assertEqual(self.qualify("--since", self.first)[:2], (0, ["optimized-package", "quick"]))

    def test_changed_tree_is_refused(self) -> None:
        (self.folder / "src/a").write_text("changed")
        self.assertEqual(self.qualify()[:2], (1, []))


class Versions(Repository):
    def version(self, heading: str = "") -> str:
        if heading:
            (self.folder / "CHANGELOG.md").write_text(f"# Changelog\n\n## {heading}\n\n## 1.1.0 (2030-01-01)\n")
            self.commit()
        return self.run_there("cmake/build-version", "1.2.0").stdout.strip()

    def test_only_the_commit_that_dates_the_version_is_a_release(self) -> None:
        (self.folder / "cmake").mkdir()
        shutil.copy(ROOT / "cmake/build-version", self.folder / "cmake")
        self.assertRegex(self.version("1.2.0 (unreleased)"), r"^1\.2\.0\+dev\.[0-9a-f]{8}$")
        self.assertEqual(self.version("1.2.0 (2030-02-01)"), "1.2.0")
        (self.folder / "src/a").write_text("changed")
        self.assertRegex(self.version(), r"^1\.2\.0\+dev\.[0-9a-f]{8}\.modified$")
        self.commit()
        self.assertRegex(self.version(), r"^1\.2\.0\+dev\.[0-9a-f]{8}$")
        self.assertRegex(self.version("1.2.1 (2030-03-01)"), r"^1\.2\.0\+dev")
        shutil.rmtree(self.folder / ".git")
        self.assertEqual(self.version(), "1.2.0+dev")
        (self.folder / "CHANGELOG.md").write_text("## 1.2.0 (2030-02-01)\n")
        self.assertEqual(self.version(), "1.2.0")

    def test_work_after_a_release_begins_a_new_section_of_the_changelog(self) -> None:
        """Otherwise a source archive, which has no history, would report itself as that release."""
        version = re.findall(r"project\(tributary VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]
        heading = re.findall(r"^## (.*)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)[0]
        if output("cmake/build-version", version).strip() != version:
            self.assertRegex(heading, r"\(unreleased\)$", "begin CHANGELOG.md with a section for the next version")


class ClientSuites(unittest.TestCase):
    def check_suite(self, script: str, choice: str = "--all") -> subprocess.CompletedProcess[str]:
        """Runs .ci/checks on a suite that consists of this script, and must pass `SomeTest one`."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "allow").mkdir()
        (folder / "allow/kafka-suite-tools.txt").write_text("SomeTest one")
        (folder / "kafka-suite").write_text(f"#!/bin/sh\n{script}")
        (folder / "kafka-suite").chmod(0o755)
        return subprocess.run([ROOT / ".ci/checks", choice, "--report", "report", "kafka-suite-tools"], cwd=folder,
                              env=os.environ | {"CLIENT_SUITES": str(folder)}, capture_output=True, text=True)

    def test_only_a_pass_of_the_listed_test_counts(self) -> None:
        self.assertEqual(self.check_suite(r"printf 'PASS SomeTest one\nFAIL SomeTest two\n'").returncode, 0)
        for printed in ("", "PASS SomeTest two", "SKIP SomeTest one", "expected PASS SomeTest one", "FAIL SomeTest one (PASS SomeTest one)",
                        r"FAIL SomeTest one a\nPASS SomeTest one b"):
            self.assertEqual(self.check_suite(f"printf '{printed}\\n'").returncode, 1, printed)

    def test_chosen_group_that_is_not_listed_must_pass_too(self) -> None:
        for state, code in ("PASS", 0), ("FAIL", 1), ("SKIP", 1):
            self.assertEqual(self.check_suite(f"echo {state} OtherTest one", "--groups=OtherTest").returncode, code, state)

    def test_empty_choice_fails(self) -> None:
        for choice in "--groups=", "--part=1/2":
            self.assertEqual(self.check_suite("echo PASS SomeTest one", choice).returncode, 1, choice)

    def test_second_attempt_is_named(self) -> None:
        done = self.check_suite("if mkdir tried; then echo FAIL SomeTest one; else echo PASS SomeTest one; fi")
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, "^retried: SomeTest one")

    def test_suite_that_cannot_start_says_why(self) -> None:
        done = self.check_suite("echo javac is missing >&2")
        self.assertEqual(done.returncode, 1)
        self.assertIn("javac is missing", done.stdout)


if __name__ == "__main__":
    unittest.main()
