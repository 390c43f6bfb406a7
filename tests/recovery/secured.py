"""Closes the clusters of nodes.py: SASL_SSL on all listeners, and rules.

    def strangers_are_refused(cluster: Cluster) -> None:
        files = close(cluster, users=["alice"])
        cluster.form()                                  # the tool logs in as `admin`, a super user
        cluster.options = login(cluster, "alice")       # and from here on as alice

Nodes log in as `node`. The users are those of PLAIN, and password(user) is their password.
"""
import pathlib
import ssl
import subprocess
from collections.abc import Sequence

from nodes import Cluster

AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required"


class Certificates:
    """An authority, ca.crt, in a folder."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.ca = folder, folder / "ca.crt"
        folder.mkdir(exist_ok=True)
        if not self.ca.exists():
            self._request("ca", "/CN=Test CA", "-addext", "keyUsage=keyCertSign")

    def make(self, name: str, hosts: str = "IP:127.0.0.1,DNS:localhost", days: int = 90) -> pathlib.Path:
        """Returns NAME.pem, with the key and the certificate of CN=NAME. NAME.key and NAME.crt have one each."""
        self._request(name, f"/CN={name}", "-CA", str(self.ca), "-CAkey", str(self.folder / "ca.key"), "-days", str(days),
                      "-addext", "basicConstraints=CA:FALSE", "-addext", f"subjectAltName={hosts}")
        both = self.folder / f"{name}.pem"
        both.write_text("".join((self.folder / f"{name}.{part}").read_text() for part in ("key", "crt")))
        return both

    def context(self) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=self.ca)

    def _request(self, name: str, subject: str, *more: str) -> None:
        subprocess.run(["openssl", "req", "-x509", "-days", "90", "-noenc", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-subj", subject, "-keyout", self.folder / f"{name}.key", "-out", self.folder / f"{name}.crt", *more],
                       check=True, capture_output=True)


def password(user: str) -> str:
    return f"{user}-s3cr3t"


def plain_users(users: Sequence[str]) -> str:
    entries = " ".join(f'user_{user}="{password(user)}"' for user in ["node", "admin", *users])
    return f'{PLAIN} username="node" password="{password("node")}" {entries};'


def close(cluster: Cluster, users: Sequence[str] = (), rules: bool = True) -> Certificates:
    """To be called before the nodes start."""
    files = Certificates(cluster.directory / "tls")
    cluster.settings |= {
        "listener.security.protocol.map": "CLIENTS:SASL_SSL,CONTROLLER:SASL_SSL",
        "ssl.keystore.location": files.make("node"), "ssl.truststore.location": files.ca,
        "sasl.enabled.mechanisms": "PLAIN", "sasl.mechanism.inter.broker.protocol": "PLAIN", "sasl.mechanism.controller.protocol": "PLAIN",
        "listener.name.clients.plain.sasl.jaas.config": plain_users(users),
        "listener.name.controller.plain.sasl.jaas.config": plain_users([])}
    if rules:
        cluster.settings |= {"authorizer.class.name": AUTHORIZER, "super.users": "User:node;User:admin"}
    cluster.options = login(cluster, "admin")
    return files


def login(cluster: Cluster, user: str, mechanism: str = "PLAIN") -> list[str]:
    """The options of the tool for this user."""
    file = cluster.directory / f"{user}-{mechanism}.properties"
    file.write_text(f"security.protocol=SASL_SSL\nsasl.mechanism={mechanism}\n"
                    f"ssl.truststore.type=PEM\nssl.truststore.location={cluster.directory / 'tls/ca.crt'}\n"
                    f'sasl.jaas.config={PLAIN if mechanism == "PLAIN" else SCRAM} username="{user}" password="{password(user)}";\n')
    return ["--command-config", str(file)]
