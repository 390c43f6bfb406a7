"""TLS, client certificates, and the principals that follow from them."""
import contextlib
import select
import socket
import ssl
import warnings

from bodies import BROKER_CONFIGS, altering
from brokers import Broker
from cases import Cases, raises, same
from harness.waiting import PATIENCE, until
from harness.wire import Closed, errors
from session import Session

VERSIONS = {"TLSv1.2": ssl.TLSVersion.TLSv1_2, "TLSv1.3": ssl.TLSVersion.TLSv1_3}
START_OF_CLIENT_HELLO = b"\x16\x03\x01\x02\x00\x01"
KEYSTORE = "listener.name.tls.ssl.keystore.location"
cases = Cases()


def mutual(broker: Broker, certificate: str | None, version: ssl.TLSVersion | None = None) -> Session:
    return broker.connect("MUTUAL", broker.credentials.context(certificate, version))


def certificate_of(broker: Broker, listener: str) -> bytes:
    return broker.connect(listener, broker.credentials.context("carol")).socket.getpeercert(binary_form=True)


@cases.add
def tls_versions_12_and_13(broker: Broker) -> None:
    for name, version in VERSIONS.items():
        same(broker.connect("TLS", broker.credentials.context(version=version)).socket.version(), name)
        same(mutual(broker, "carol", version).socket.version(), name)


@cases.add
def tls_version_11_is_refused(broker: Broker) -> None:
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        old = broker.credentials.context(version=ssl.TLSVersion.TLSv1_1)
    old.set_ciphers("ALL:@SECLEVEL=0")
    with raises(Closed, what="TLS 1.1") as caught:
        broker.connect("TLS", old)
    assert "ALERT" in str(caught.error), f"no TLS alert tells the client why: {caught.error}"


@cases.add
def tls_each_listener_advertises_itself(broker: Broker) -> None:
    for listener in "PLAINTEXT", "TLS", "MUTUAL":
        session = mutual(broker, "carol") if listener == "MUTUAL" else broker.connect(listener)
        for api, fields in ("Metadata", {"Topics": []}), ("DescribeCluster", {}):
            ports = [node["Port"] for node in session.ask(api, **fields)["Brokers"]]
            same(ports, [broker.listeners[listener].port], f"{api} on {listener}")


@cases.add
def tls_plaintext_on_the_tls_port(broker: Broker) -> None:
    session = Session(broker.listeners["TLS"].address)
    session.send("ApiVersions", 0)
    session.expect_close()


@cases.add
def tls_on_the_plaintext_port(broker: Broker) -> None:
    with raises(Closed, what="the TLS handshake"):
        broker.connect("PLAINTEXT", broker.credentials.context())


@cases.add
def tls_unfinished_handshakes_delay_nobody(broker: Broker) -> None:
    """Another client is served while the broker still waits for all of them."""
    with contextlib.ExitStack() as stack:
        stalled = select.poll()
        for _ in range(100):
            one = stack.enter_context(socket.create_connection(("127.0.0.1", broker.listeners["TLS"].port), PATIENCE))
            one.sendall(START_OF_CLIENT_HELLO)
            stalled.register(one, select.POLLIN)
        broker.connect("TLS")
        same(len(stalled.poll(0)), 0, "handshakes that were ended before the other client was served")


@cases.add
def tls_many_requests_in_one_record(broker: Broker) -> None:
    """Requests that wait decrypted in the TLS library do not make the socket readable."""
    session = broker.connect("TLS")
    requests = [session.prepare("Metadata", Topics=[]) for _ in range(300)]
    session.write(b"".join(requests))
    for _ in requests:
        session.receive()


@cases.for_each("mtls-refuses-{}-certificate",
                {"no": None} | {name: name for name in ("expired", "not-yet-valid", "foreign", "self-signed")})
def mtls_refuses(certificate: str | None, broker: Broker) -> None:
    for name, version in VERSIONS.items():
        with raises(Closed, what=f"the client over {name}"):
            mutual(broker, certificate, version)


@cases.add
def mtls_principal_by_a_mapping_rule(broker: Broker) -> None:
    broker.expect_principal(mutual(broker, "carol"), "carol")


@cases.add
def mtls_principal_is_the_subject_by_default(broker: Broker) -> None:
    broker.expect_principal(mutual(broker, "service"), "CN=billing,OU=services,O=Example")


@cases.add
def tls_and_plaintext_clients_are_anonymous(broker: Broker) -> None:
    """The listener TLS does not ask for the client's certificate."""
    broker.expect_principal(broker.connect("PLAINTEXT"), "ANONYMOUS")
    broker.expect_principal(broker.connect("TLS", broker.credentials.context("carol")), "ANONYMOUS")


@cases.add
def tls_missing_keystore_is_refused_at_run_time(broker: Broker) -> None:
    before = certificate_of(broker, "TLS")
    answer = broker.admin.ask("IncrementalAlterConfigs", **altering(BROKER_CONFIGS, "1", KEYSTORE, broker.credentials.file("missing")))
    same(errors(answer), {"Responses=INVALID_REQUEST"})
    assert certificate_of(broker, "TLS") == before, "the certificate has changed"


@cases.add
def tls_certificate_is_replaced_at_run_time(broker: Broker) -> None:
    older_session = broker.connect("TLS")
    broker.do("IncrementalAlterConfigs", **altering(BROKER_CONFIGS, "1", KEYSTORE, broker.credentials.file("renewed.pem")))
    until("new connections get the new certificate", lambda: certificate_of(broker, "TLS") == broker.credentials.der("renewed"))
    assert certificate_of(broker, "MUTUAL") == broker.credentials.der("broker"), "another listener has changed its certificate"
    older_session.expect_service()
