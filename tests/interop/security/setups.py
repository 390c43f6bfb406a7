"""The clusters of the cases. They have only settings that Apache Kafka takes too.

In both, nodes authenticate as `node` on LOGIN and CONTROLLER, and `node` and `admin` are super users. The single node has these listeners:

    PLAINTEXT    PORT     clients are ANONYMOUS
    CONTROLLER   PORT+1   SASL_SSL with PLAIN; PORT+2 is Tributary's admin port
    TLS          PORT+3   SSL from PEM files
    MUTUAL       PORT+4   SSL from a PKCS12 file, with client certificates and a mapping rule
    LOGIN        PORT+5   SASL_SSL with PLAIN, both SCRAMs, and OAUTHBEARER with a JWKS file
    BRIEF        PORT+6   SASL_SSL with PLAIN and SCRAM-SHA-256, and short sessions
"""
import contextlib
import os
import pathlib
from collections.abc import Iterator

from brokers import USERS, Broker, Listener
from credentials import AUDIENCE, ISSUER, STORE_PASSWORD, Credentials
from harness.clusters import Cluster
from harness.nodes import Settings
from harness.secured import SCRAM, node_settings, plain_users, properties

FAILED_AUTHENTICATION_DELAY_MS = 300
BRIEF_SESSION_MS = 4000
OAUTH = "org.apache.kafka.common.security.oauthbearer"


def listener_settings(listeners: dict[str, Listener]) -> Settings:
    urls = {name: f"{name}://{listener.address}" for name, listener in listeners.items()}
    return {"listeners": ",".join(urls.values()),
            "advertised.listeners": ",".join(url for name, url in urls.items() if name != "CONTROLLER"),
            "listener.security.protocol.map": ",".join(f"{name}:{listener.protocol}" for name, listener in listeners.items())}


def common_settings(credentials: Credentials) -> Settings:
    return node_settings(credentials.folder / "broker.pem", ["LOGIN"], USERS) | {
        "inter.broker.listener.name": "LOGIN",
        "listener.name.controller.sasl.enabled.mechanisms": "PLAIN",
        "listener.name.controller.plain.sasl.jaas.config": plain_users(USERS),
        "offsets.topic.num.partitions": 1,
        "transaction.state.log.num.partitions": 1}


def single_node_settings(credentials: Credentials) -> Settings:
    return {
        "listener.name.mutual.ssl.client.auth": "required",
        "listener.name.mutual.ssl.keystore.type": "PKCS12",
        "listener.name.mutual.ssl.keystore.location": credentials.file("broker.p12"),
        "listener.name.mutual.ssl.keystore.password": STORE_PASSWORD,
        "ssl.principal.mapping.rules": "RULE:^CN=([^,]+),OU=people,.*$/$1/L,DEFAULT",
        "connection.failed.authentication.delay.ms": FAILED_AUTHENTICATION_DELAY_MS,
        "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
        "listener.name.login.scram-sha-256.sasl.jaas.config": f"{SCRAM};",
        "listener.name.login.scram-sha-512.sasl.jaas.config": f"{SCRAM};",
        "listener.name.login.oauthbearer.sasl.jaas.config": f"{OAUTH}.OAuthBearerLoginModule required;",
        "listener.name.login.oauthbearer.sasl.server.callback.handler.class": f"{OAUTH}.OAuthBearerValidatorCallbackHandler",
        "sasl.oauthbearer.jwks.endpoint.url": credentials.jwks_url,
        "sasl.oauthbearer.expected.audience": AUDIENCE,
        "sasl.oauthbearer.expected.issuer": ISSUER,
        "listener.name.brief.sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
        "listener.name.brief.connections.max.reauth.ms": BRIEF_SESSION_MS,
        "listener.name.brief.plain.sasl.jaas.config": plain_users(["brief", "other"]),
        "listener.name.brief.scram-sha-256.sasl.jaas.config": f"{SCRAM};"}


@contextlib.contextmanager
def single_node(program: pathlib.Path, folder: pathlib.Path, port: int, credentials: Credentials) -> Iterator[Broker]:
    listeners = {"PLAINTEXT": Listener("PLAINTEXT", port), "CONTROLLER": Listener("SASL_SSL", port + 1),
                 "TLS": Listener("SSL", port + 3), "MUTUAL": Listener("SSL", port + 4),
                 "LOGIN": Listener("SASL_SSL", port + 5), "BRIEF": Listener("SASL_SSL", port + 6)}
    settings = common_settings(credentials) | single_node_settings(credentials) | listener_settings(listeners)
    # Apache Kafka reads a JWKS only if an option of its JVM allows that.
    allow_jwks = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={credentials.jwks_url}"
    os.environ["JDK_JAVA_OPTIONS"] = f"{os.environ.get('JDK_JAVA_OPTIONS', '')} {allow_jwks}"
    with Cluster(program.absolute(), folder / "single", port, properties=properties(settings)) as cluster:
        yield Broker(cluster, listeners, credentials)


@contextlib.contextmanager
def quorum(program: pathlib.Path, folder: pathlib.Path, port: int, credentials: Credentials) -> Iterator[Broker]:
    """Two nodes, both broker and controller. A single Tributary node neither opens its controller listener nor changes its voters."""
    def listeners(node: int) -> dict[str, Listener]:
        first = port + 3 * (node - 1)
        return {"LOGIN": Listener("SASL_SSL", first), "CONTROLLER": Listener("SASL_SSL", first + 1)}

    with Cluster(program.absolute(), folder / "quorum", port, brokers=2, properties=properties(common_settings(credentials)),
                 properties_of=lambda node: properties(listener_settings(listeners(node)))) as cluster:
        yield Broker(cluster, listeners(1), credentials)
