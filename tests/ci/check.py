#!/usr/bin/env python3
"""CI runs what it claims: its turns together cover all tests, and .ci/run never passes in silence."""
import functools
import os
import pathlib
import random
import re
import runpy
import shutil
import subprocess
import tempfile
import unittest

from suites import BY_HAND, ROOT, SIMULATED_CASES, SUITES, TURNS
from trial.faults import FAULTS

PLAN = runpy.run_path(str(ROOT / ".ci/plan"))
HOUR = 3600
BY_NAME = {suite.name: suite for suite in SUITES}
# Programs that are no tests, or that a test runs; and where they are used.
USED_BY = {"check_dump": "tests/interop/kafka/compaction", "dump_log.sh": "tests/interop/kafka/kafka-directories",
           "flights": "examples/flights_demo.py", "logs-alike": "tests/interop/kafka/kafka-brokers",
           "rolling-upgrade": "tests/system/brokers/upgrade", "start-too-new": "tests/interop/kafka/joining",
           "three-brokers": "Makefile", "tiered-cluster": "tests/suites.py"}


def output(*command: object) -> str:
    return subprocess.run([str(word) for word in command], cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


@functools.cache
def plan(turn: int | str) -> list[str]:
    return output(".ci/run", "--turn", turn, "--list").splitlines()


def names(stages: list[str], when: str = ".+") -> list[str]:
    return [words[1] for words in map(str.split, stages) if re.fullmatch(when, words[0])]


def in_all_turns(pattern: str) -> set[str]:
    """In the commands of the suites. It begins with a round that is no multiple of anything, as CI meets them."""
    suites = {BY_NAME[name] for turn in range(1001, 1001 + TURNS) for name in names(plan(turn)) if name in BY_NAME}
    return {found for suite in suites for found in re.findall(pattern, suite.command)}


def programs(folder: str) -> set[str]:
    return {file.name for file in (ROOT / folder).iterdir() if file.is_file() and os.access(file, os.X_OK)}


class Turns(unittest.TestCase):
    def test_each_stage_has_a_turn_and_a_name_of_its_own(self) -> None:
        self.assertLessEqual(TURNS, 12)
        stages = {line for turn in range(1001, 1001 + TURNS) for line in plan(turn)}
        self.assertEqual(stages, {line for line in plan("all") if not line.startswith(BY_HAND)})
        self.assertCountEqual(names(plan("all")), set(names(plan("all"))))

    def test_each_program_is_there(self) -> None:
        self.assertEqual([suite.name for suite in SUITES if suite.program and not os.access(ROOT / suite.program, os.X_OK)], [])

    def test_each_path_that_chooses_a_suite_is_there(self) -> None:
        paths = {path for suite in SUITES for path in suite.paths.split()}
        self.assertEqual({path for path in paths if not any(ROOT.glob(f"{path}*"))}, set())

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
        self.assertEqual(in_all_turns(r"tests/system/fault/run --only (\S+)"), set(FAULTS))

    def test_all_listed_client_tests_run(self) -> None:
        listed = {f"{file.stem} {name}" for file in (ROOT / "tests/interop/clients/allow").glob("*.txt")
                  for line in file.read_text().splitlines() if (name := line.partition("#")[0].strip())}
        chosen = [output(*command.split(), "--list").splitlines() for command in in_all_turns(r"\.ci/checks .*")]
        self.assertTrue(all(chosen))
        self.assertEqual({name for part in chosen for name in part}, listed)

    def test_all_programs_run(self) -> None:
        folders = "examples", "tests/system/brokers", *(f"tests/interop{part}" for part in ("", "/kafka", "/clients", "/stores"))
        unused = [name for folder in folders for name in programs(folder) - in_all_turns(rf"{folder}/([\w.-]+)")]
        self.assertCountEqual(unused, USED_BY)
        for program, user in USED_BY.items():
            self.assertIn(program, (ROOT / user).read_text())

    def test_all_recovery_programs_run(self) -> None:
        self.assertEqual(programs("tests/system/recovery"), in_all_turns(r"tests/system/recovery/(\S+)"))

    def test_all_cases_run_or_are_simulated(self) -> None:
        cases = {file.stem for folder in ("cluster", "archive", "records") for file in ROOT.parent.glob(f"shared/checks/cases/{folder}/*")}
        self.assertEqual(cases - SIMULATED_CASES, in_all_turns(r"--cases \S+ (\S+)"))

    def test_no_recovery_program_is_overlooked_for_its_mode(self) -> None:
        files = (ROOT / "tests/system/recovery").iterdir()
        scripts = {file.name for file in files if file.is_file() and file.read_bytes().startswith(b"#!")}
        self.assertEqual(scripts, programs("tests/system/recovery"))

    def test_all_rooms_run_under_address_sanitizer(self) -> None:
        rooms = [room for command in in_all_turns(r"\.ci/sanitizers .*") for room in output(*command.split(), "--list").split()]
        self.assertCountEqual(rooms, [folder.name for folder in (ROOT / "tests/unit").iterdir() if folder.is_dir()])

    def test_what_matters_runs_always(self) -> None:
        for turn in range(TURNS):
            self.assertLessEqual({"test", "seeds", "races", "differential", "released", "lint"}, set(names(plan(turn), "always")))

    def test_second_try_only_with_a_foreign_program(self) -> None:
        twice = {words[1] for words in map(str.split, plan("all")) if words[3] != "1"}
        self.assertEqual([name for name in twice if not BY_NAME[name].is_foreign], [])
        self.assertEqual(twice & {"test", "seeds", "races", "released", "http-api", "recovery-health", "fault-kill"}, set())
        self.assertIn("mixed", twice)

    def test_no_turn_is_missed_however_many_commits_come(self) -> None:
        chance, times, rounds = random.Random(1), [0], [1]
        for _ in range(200):
            begin = times[-1] + chance.randrange(HOUR, 30 * HOUR)
            times += sorted(begin + chance.randrange(3 * HOUR) for _ in range(chance.randrange(1, 100)))
            rounds.append(PLAN["round_of"](times))
        self.assertEqual(set(rounds), set(range(1, rounds[-1] + 1)))
        self.assertGreater(rounds[-1], 150)

    def test_each_suite_comes_early_in_its_turn(self) -> None:
        for turn in range(TURNS):
            laps = [PLAN["turn_of"](turn + lap * TURNS) for lap in range(80, 83)]
            self.assertEqual({suite for lap in laps for suite in lap[:len(lap) // 2 + 1]}, set(laps[0]))


class Changes(unittest.TestCase):
    def setUp(self) -> None:
        """A repository with the scripts of CI, and commits at the hours 0, 10, 11 and 12."""
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / ".ci", self.folder / ".ci", symlinks=True)
        (self.folder / "tests/system/recovery").mkdir(parents=True)
        shutil.copy(ROOT / "tests/suites.py", self.folder / "tests")
        self.run_there("git", "init", "--initial-branch", "main")
        self.commit(0, "src/stores/s3/a", "include/a", "tests/sim/a")
        for hour, path in (10, "docker/salt/a"), (11, "packaging/a"), (12, "docs/a"):
            self.commit(hour, path)

    def run_there(self, *command: str, **environment: str) -> str:
        own = {name: value for name, value in os.environ.items() if not name.startswith(("CI_", "GIT_"))}
        return subprocess.run(command, cwd=self.folder, env=own | environment, check=True, stdout=subprocess.PIPE, text=True).stdout

    def commit(self, hour: int, *paths: str) -> None:
        for path in paths:
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / path).write_text(str(hour))
        self.run_there("git", "add", "--all")
        self.run_there("git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "--no-gpg-sign", "-m", "a",
                       GIT_COMMITTER_DATE=f"{1_700_000_000 + hour * HOUR} +0000")

    def chosen(self) -> list[str]:
        return names(self.run_there(".ci/plan", "now").splitlines(), "changed")

    def test_on_main_the_change_is_the_last_three_hours(self) -> None:
        self.assertEqual(self.chosen(), ["package", "salt"])

    def test_on_a_branch_the_change_is_what_main_lacks(self) -> None:
        self.run_there("git", "switch", "--quiet", "--create", "other")
        self.commit(13, "docker/monitoring/a")
        self.assertEqual(self.chosen(), ["alerts", "monitoring"])

    def test_chosen_suites_come_before_the_turn_and_once(self) -> None:
        paths = "src/operator/console/a.tsx", "tests/interop/kafka/mixed.d/a.sh"
        stages = output(".ci/plan", BY_NAME["console"].turn, *paths).splitlines()
        self.assertLessEqual({"console", "cli", "mixed"}, set(names(stages, "changed")))
        self.assertEqual(names(stages), names(stages, "always") + names(stages, "changed") + names(stages, r"\d+"))
        self.assertCountEqual(names(stages), set(names(stages)))

    def test_seeds_follow_from_the_sources_whether_committed_or_not(self) -> None:
        def first() -> int:
            return int(self.run_there(".ci/seeds", "--first"))
        before = first()
        self.commit(13, "docs/a")
        self.assertEqual(first(), before)
        (self.folder / "tests/sim/b").touch()
        after = first()
        self.commit(14)
        self.assertTrue(before != after == first() < 2**53)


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
        self.assertEqual(self.run_plan("0 a 60 1 - echo not checked: x; echo retried: y; echo was not checked: z"),
                         (0, "1 stages passed; a: not checked: x; a: retried: y"))

    def test_stage_that_hangs_fails(self) -> None:
        self.assertEqual(self.run_plan("0 a 1 1 - sleep 60"), (1, "failed: a"))

    def test_end_of_the_time_fails_all_but_the_turn(self) -> None:
        late = "no verdict, the run is out of time"
        self.assertEqual(self.run_plan("0 a 99 2 - sleep 60", "always b 9 1 - true", "0 c 9 1 - true", seconds=2),
                         (1, f"failed: b; {late}: a c"))

    def test_change_leaves_time_for_the_turn(self) -> None:
        self.assertEqual(self.run_plan("changed a 99 1 - sleep 6", "changed b 99 1 - sleep 60", "0 c 9 1 - true", seconds=10),
                         (0, "2 stages passed; no verdict, the run is out of time: b"))

    def test_failure_stays_if_the_second_try_has_no_time(self) -> None:
        self.assertEqual(self.run_plan("0 a 99 2 - mkdir $CI_LOGS/tried && exit 1; sleep 60", seconds=5), (1, "failed: a"))

    def test_nothing_to_run_fails(self) -> None:
        self.assertEqual(self.run_plan(), (1, "failed: no stage has run"))
        self.assertEqual(self.run_plan("0 a 60 1 - true", named=("b",))[0], 2)

    def test_suites_that_are_missing_fail(self) -> None:
        done = subprocess.run([ROOT / ".ci/checks", "--all"], env=os.environ | {"CHECKS": "/nonexistent"}, capture_output=True)
        self.assertEqual(done.returncode, 1)

    def check_suite(self, script: str) -> int:
        """The exit code of .ci/checks for a suite that runs this script, and must pass `SomeTest one`."""
        with tempfile.TemporaryDirectory() as folder:
            (pathlib.Path(folder) / "kafka-suite").mkdir()
            for name, text in {"kafka-suite/run": f"#!/bin/sh\n{script}", "java": "", "mvn": "",
                               "kafka-suite-tools.txt": "SomeTest one"}.items():
                pathlib.Path(folder, name).write_text(text)
                pathlib.Path(folder, name).chmod(0o755)
            stubs = {"CHECKS": folder, "ALLOW": folder, "PATH": f"{os.environ['PATH']}:{folder}"}
            return subprocess.run([ROOT / ".ci/checks", "--all", "--report", f"{folder}/report", "kafka-suite-tools"],
                                  env=os.environ | stubs, capture_output=True).returncode

    def test_verdict_counts_only_at_the_start_of_a_line(self) -> None:
        for printed, code in (("PASS SomeTest one", 0), (r"\033[0mPASS SomeTest one", 0), ("expected PASS SomeTest one", 1),
                              (r"FAIL SomeTest one\nit did not PASS SomeTest one", 1), ("FAIL SomeTest one (PASS SomeTest one )", 1)):
            self.assertEqual(self.check_suite(f"printf '{printed}\\n'"), code, printed)

    def test_verdicts_come_from_the_suites_file_if_it_has_one(self) -> None:
        for printed, written, code in ("No moves.PASS", "PASS", 0), ("PASS", "FAIL", 1):
            script = f"echo {printed} SomeTest one; mkdir -p suite; echo {written} SomeTest one >suite/results.txt"
            self.assertEqual(self.check_suite(script), code, script)


if __name__ == "__main__":
    unittest.main()
