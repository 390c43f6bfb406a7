"""A run with SASL_SSL everywhere. Nodes and clients find their settings through the environment."""
import os
import pathlib
import subprocess

from harness import secured
from harness.network import Network, address
from harness.nodes import BIN
from harness.waiting import Failure, until

from trial import ledger
from trial.brokers import IDS, Brokers
from trial.load import TOPIC

USER, GROUP = "load", "fault"
RULES = [("all", "topic", TOPIC), ("read", "group", GROUP), ("alter", "cluster", "")]  # the load also elects leaders


class Security:
    """To be made before any node starts."""

    def __init__(self, folder: pathlib.Path, network: Network) -> None:
        self.folder = folder
        nodes = folder / "node.properties"
        nodes.write_text(secured.properties(secured.suite_settings(folder, ["PLAINTEXT"], map(address, network.nodes))))
        os.environ["BASE_PROPERTIES"] = str(nodes)

    def admit_load(self, cluster: Brokers) -> None:
        def tool(*words: str) -> None:
            command = [BIN / "tributary", "-X", cluster.bootstrap, "--command-config", secured.client_file(self.folder, "admin"), *words]
            done = subprocess.run(command, capture_output=True, text=True)
            if done.returncode:
                raise Failure(f"tributary {' '.join(words)}: {done.stdout}{done.stderr}")
        secured.admit(tool, self.folder, USER, RULES + ledger.RULES)
        os.environ["COMMAND_CONFIG"] = str(secured.client_file(self.folder, USER, "SCRAM-SHA-512"))

    @staticmethod
    def expect_renewals(cluster: Brokers) -> None:
        """Nodes log in by PLAIN, the load by SCRAM."""
        def renewed(mechanism: str) -> bool:
            return any(secured.renewals(cluster.metrics(one), mechanism) for one in IDS)
        until("nodes and clients renew their sessions", lambda: renewed("PLAIN") and renewed("SCRAM"), 60)
