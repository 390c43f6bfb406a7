"""Each suite of suites.py is a test of pytest. It passes if its program ends with 0."""
import os
import subprocess

import pytest
from suites import ROOT, SUITES, Suite

MARKED = [pytest.param(suite, id=suite.name, marks=[getattr(pytest.mark, marker) for marker in suite.markers]) for suite in SUITES]


@pytest.mark.parametrize("suite", MARKED)
def test(suite: Suite, pytestconfig: pytest.Config) -> None:
    for need in suite.installs:
        if subprocess.call(["timeout", "--foreground", "900", ".ci/install", need], cwd=ROOT):
            pytest.fail(f"{suite.name} has not run: it needs {need}", pytrace=False)
    arguments = pytestconfig.getoption("arguments")
    seconds = 0 if arguments else suite.seconds * int(os.environ.get("TIME_FACTOR", "1"))
    # `timeout` passes a signal on to all processes of the suite.
    process = subprocess.Popen(["timeout", "-k", "15", str(seconds), "bash", "-c", f"{suite.command} {arguments}"], cwd=ROOT,
                               stdin=subprocess.DEVNULL)
    try:
        code = process.wait()
    finally:
        process.terminate()
        process.wait()
    if code:
        pytest.fail(f"{suite.name} has ended with {code}" + (f": its limit is {seconds} s" if code == 124 else ""), pytrace=False)
