#!/usr/bin/env python3
"""CI runs what it claims: its turns together cover all tests, and .ci/run never passes in silence."""
import functools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests/fault"))
from harness.faults import FAULTS  # noqa: E402

TURNS = int(re.findall(r"^TURNS=(\d+)", (ROOT / ".ci/plan").read_text(), re.MULTILINE)[0])
# Programs in tests/interop that are no tests, or that a test runs; and where they are used.
USED_BY = {"check_dump": "tests/interop/compaction", "dump_log.sh": "tests/interop/kafka-directories",
           "flights": "tests/interop/flights_demo.py", "leaders_after_end": "tests/interop/own-controllers",
           "logs-alike": "tests/interop/kafka-brokers",
           "rolling-upgrade": "tests/interop/upgrade", "three-brokers": "Makefile", "tiered-cluster": "Makefile"}


def output(*command: object) -> str:
    return subprocess.run([str(word) for word in command], cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


@functools.cache
def plan(turn: int | str) -> list[str]:
    return output(".ci/run", "--turn", turn, "--list").splitlines()


def in_all_turns(pattern: str) -> set[str]:
    """From a commit count that is no multiple of anything, as CI meets them."""
    return {found for turn in range(1001, 1001 + TURNS) for line in plan(turn) for found in re.findall(pattern, line)}


def programs(folder: str) -> set[str]:
    return {file.name for file in (ROOT / folder).iterdir() if file.is_file() and os.access(file, os.X_OK)}


class Turns(unittest.TestCase):
    def test_each_stage_has_a_turn_and_a_name_of_its_own(self) -> None:
        self.assertEqual(in_all_turns(".+"), set(plan("all")))
        names = [line.split()[1] for line in plan("all")]
        self.assertCountEqual(names, set(names))

    def test_all_faults_run(self) -> None:
        self.assertEqual(in_all_turns(r"tests/fault/run --only (\S+)"), set(FAULTS))

    def test_all_listed_client_tests_run(self) -> None:
        listed = {f"{file.stem} {name}" for file in (ROOT / "tests/interop/allow").glob("*.txt")
                  for line in file.read_text().splitlines() if (name := line.partition("#")[0].strip())}
        chosen = [output(*command.split(), "--list").splitlines() for command in in_all_turns(r"\.ci/checks .*")]
        self.assertTrue(all(chosen))
        self.assertEqual({name for part in chosen for name in part}, listed)

    def test_all_interop_programs_run(self) -> None:
        self.assertEqual(programs("tests/interop") - in_all_turns(r"tests/interop/([\w.-]+)"), set(USED_BY))
        for program, user in USED_BY.items():
            self.assertIn(program, (ROOT / user).read_text())

    def test_all_recovery_programs_and_cases_run_or_are_named(self) -> None:
        named = in_all_turns(r"^\S+ (\S+) .*not checked: ")
        self.assertEqual(programs("tests/recovery") - named, in_all_turns(r"tests/recovery/(\S+)"))
        cases = {file.stem for folder in ("cluster", "archive", "records") for file in ROOT.parent.glob(f"shared/checks/cases/{folder}/*")}
        self.assertEqual(cases - named, in_all_turns(r"--cases \S+ (\S+)"))

    def test_no_recovery_program_is_overlooked_for_its_mode(self) -> None:
        scripts = {file.name for file in (ROOT / "tests/recovery").iterdir() if file.is_file() and file.read_bytes().startswith(b"#!")}
        self.assertEqual(scripts, programs("tests/recovery"))

    def test_all_rooms_run_under_address_sanitizer(self) -> None:
        rooms = [room for command in in_all_turns(r"\.ci/sanitizers .*") for room in output(*command.split(), "--list").split()]
        self.assertCountEqual(rooms, [folder.name for folder in (ROOT / "tests/unit").iterdir() if folder.is_dir()])

    def test_unit_tests_and_thread_sanitizer_run_always_and_once(self) -> None:
        for turn in range(TURNS):
            tries = {words[1]: words[3] for words in map(str.split, plan(turn)) if words[0] == "always"}
            self.assertEqual((tries["test"], tries["races"]), ("1", "1"))


class Verdicts(unittest.TestCase):
    def run_plan(self, *stages: str, seconds: int = 600, named: tuple[str, ...] = ()) -> tuple[int, str]:
        """The exit code and the last line, without its time."""
        with tempfile.TemporaryDirectory() as folder:
            stub = pathlib.Path(folder, "plan")
            stub.write_text("#!/bin/sh\ncat <<'END'\n" + "".join(f"{stage}\n" for stage in stages) + "END\n")
            stub.chmod(0o755)
            done = subprocess.run([ROOT / ".ci/run", *named], capture_output=True, text=True,
                                  env=os.environ | {"CI_PLAN": str(stub), "CI_LOGS": folder, "CI_SECONDS": str(seconds)})
        return done.returncode, re.sub(r" \(\d+ min\)", "", (done.stdout or done.stderr).splitlines()[-1])

    def test_pass(self) -> None:
        self.assertEqual(self.run_plan("always a 60 1 - cat", "0 b 60 2 - true"), (0, "all 2 stages passed"))

    def test_failure_does_not_stop_the_others(self) -> None:
        self.assertEqual(self.run_plan("always a 60 1 - false", "0 b 60 1 - true", "0 c 60 2 - false"), (1, "failed: a c"))

    def test_second_try_is_named_and_only_where_allowed(self) -> None:
        flaky = "[ -e $CI_LOGS/tried ] || ! touch $CI_LOGS/tried"
        self.assertEqual(self.run_plan(f"0 a 60 2 - {flaky}"), (0, "1 stages passed; a: passed only at the second try"))
        self.assertEqual(self.run_plan(f"0 a 60 1 - {flaky}"), (1, "failed: a"))

    def test_skipped_stage_is_named(self) -> None:
        self.assertEqual(self.run_plan("0 a 60 1 - true", "0 b 60 1 a-moon true"), (0, "1 stages passed; b: skipped, needs a-moon"))

    def test_remarks_of_a_stage_are_named(self) -> None:
        self.assertEqual(self.run_plan("0 a 60 1 - echo not checked: x; echo retried: y"),
                         (0, "1 stages passed; a: not checked: x; a: retried: y"))

    def test_stage_that_hangs_fails(self) -> None:
        self.assertEqual(self.run_plan("0 a 1 1 - sleep 60"), (1, "failed: a"))

    def test_end_of_the_time_fails_all_but_the_turn(self) -> None:
        late = "no verdict, the run is out of time"
        self.assertEqual(self.run_plan("0 a 99 2 - sleep 60", "always b 9 1 - true", "0 c 9 1 - true", seconds=2),
                         (1, f"failed: b; a: {late}; c: {late}"))

    def test_failure_stays_if_the_second_try_has_no_time(self) -> None:
        self.assertEqual(self.run_plan("0 a 99 2 - mkdir $CI_LOGS/tried && exit 1; sleep 60", seconds=5), (1, "failed: a"))

    def test_nothing_to_run_fails(self) -> None:
        self.assertEqual(self.run_plan(), (1, "failed: no stage has run"))
        self.assertEqual(self.run_plan("0 a 60 1 - true", named=("b",))[0], 2)

    def test_suites_that_are_missing_fail(self) -> None:
        done = subprocess.run([ROOT / ".ci/checks", "--all"], env=os.environ | {"CHECKS": "/nonexistent"}, capture_output=True)
        self.assertEqual(done.returncode, 1)

    def test_verdict_counts_behind_output_without_a_line_end(self) -> None:
        for printed, code in ("No moves.PASS SomeTest one", 0), ("No moves.FAIL SomeTest one (PASS SomeTest one )", 1):
            with tempfile.TemporaryDirectory() as folder:
                (pathlib.Path(folder) / "kafka-suite").mkdir()
                for name, text in {"kafka-suite/run": f"#!/bin/sh\necho '{printed}'", "java": "", "mvn": "",
                                   "kafka-suite-tools.txt": "SomeTest one"}.items():
                    pathlib.Path(folder, name).write_text(text)
                    pathlib.Path(folder, name).chmod(0o755)
                stubs = {"CHECKS": folder, "ALLOW": folder, "PATH": f"{os.environ['PATH']}:{folder}"}
                done = subprocess.run([ROOT / ".ci/checks", "--all", "--report", f"{folder}/report", "kafka-suite-tools"],
                                      env=os.environ | stubs, capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
