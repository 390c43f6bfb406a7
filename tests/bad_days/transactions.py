"""Transactional producers and a read_committed consumer that work all day."""
import json
import pathlib
import subprocess

from harness.judge import Finding
from machines import Machines
from trial.history import parse
from trial.ledger import NAME, Ledger


class Transactions(Ledger):
    def __init__(self, machines: Machines) -> None:
        super().__init__(events := machines.directory / "ledger.txt")
        self._machines = machines
        settings = machines.login | {"bootstrap.servers": ",".join(machines[n].address for n in machines.brokers)}
        with events.open("ab") as output, events.with_name("transact.txt").open("wb") as errors:
            self._clients = subprocess.Popen([pathlib.Path(__file__).with_name("transact"), json.dumps(settings, default=str)],
                                             stdout=output, stderr=errors)

    def read_again(self, mark: list[int]) -> bool:
        """From the beginning. Returns whether it got past the mark."""
        text = self._machines.tool("consume", NAME, "--read-committed", "-o", ":end", "-f", r"0 read again %p %v\n")
        self.forget("again")
        self.add(map(parse, text.splitlines()))
        return self.is_read_past(mark, "again")

    def judge(self) -> list[Finding]:
        return [Finding(*one) for one in self.findings()[:5]]

    def stop(self) -> None:
        self._clients.kill()
        self._clients.wait()
