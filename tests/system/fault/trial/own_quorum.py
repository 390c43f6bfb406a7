"""The brokers as their own controllers."""
import signal
from typing import Any

from harness.network import address

from trial.brokers import IDS, PORT

CONTROLLER_PORT = PORT + 1


class OwnQuorum:
    """Every broker is a voter, so killing a controller kills a broker."""

    ids = list(IDS)
    # The first is kill-all here. The second needs a broker that hears no other broker, but the controller.
    faults_left_out = ("no-controller", "behind")

    def __init__(self) -> None:
        self.cluster: Any = None  # the brokers, once they are known

    def start(self) -> None:
        """The brokers do it."""

    @staticmethod
    def options() -> list[str]:
        return []

    @staticmethod
    def properties(one: int, listener: str) -> dict[str, str]:
        voters = ",".join(f"{other}@{address(other)}:{CONTROLLER_PORT}" for other in IDS)
        return {"process.roles": "broker,controller", "controller.quorum.voters": voters,
                "listeners": f"{listener},CONTROLLER://{address(one)}:{CONTROLLER_PORT}"}

    def kill(self, one: int) -> None:
        self.cluster.signal(one, signal.SIGKILL)

    def resume(self, *ids: int) -> None:
        self.cluster.resume(*ids)
