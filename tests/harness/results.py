"""Results of programs that run many tests: one line `PASS|FAIL|SKIP NAME (REASON)` for each test, and then a summary."""
import dataclasses
from collections.abc import Iterable
from typing import Literal

State = Literal["PASS", "FAIL", "SKIP"]


@dataclasses.dataclass(frozen=True)
class Result:
    state: State
    name: str
    reason: str = ""

    def __str__(self) -> str:
        reason = " ".join(self.reason.split())[:400]
        return f"{self.state} {self.name}" + (f" ({reason})" if reason else "")


def report(results: Iterable[Result]) -> int:
    """Prints each result as it arrives, and returns the exit status. A run in which no test passed is a failure."""
    counts = {"PASS": 0, "FAIL": 0, "SKIP": 0}
    for result in results:
        counts[result.state] += 1
        print(result, flush=True)
    if not any(counts.values()):
        print("no test matches")
    print(f"{counts['PASS']} passed, {counts['FAIL']} failed, {counts['SKIP']} skipped")
    return 1 if counts["FAIL"] or not counts["PASS"] else 0
