"""The SASL protocol, PLAIN, SCRAM, and re-authentication."""
import struct
import time

from bodies import SCRAM_ITERATIONS, SCRAM_MECHANISMS, creating
from brokers import Broker, metadata
from cases import Cases, at_least, authentication_fails, raises, same
from harness.secured import password
from harness.waiting import until
from harness.wire import Closed, error_names, errors, frame
from session import Refused, Session, plain_token
from setups import BRIEF_SESSION_MS, FAILED_AUTHENTICATION_DELAY_MS

ADMIN_PASSWORD = password("admin")
ADMIN_TOKEN = plain_token("admin", ADMIN_PASSWORD)
API_VERSIONS_KEY, UNSUPPORTED_VERSION = 18, 35
cases = Cases()


def after_handshake(broker: Broker, mechanism: str) -> Session:
    session = broker.connect()
    session.handshake(mechanism)
    return session


def before_api_versions(broker: Broker) -> Session:
    session = broker.open("LOGIN")
    session.served = broker.admin.served
    return session


def expect_no_topic(broker: Broker, name: str) -> None:
    same(metadata(broker.admin, name)["ErrorCode"], "UNKNOWN_TOPIC_OR_PARTITION", f"the metadata of {name}")


@cases.add
def sasl_handshake_lists_the_mechanisms_of_the_listener(broker: Broker) -> None:
    offered = ["PLAIN", "SCRAM-SHA-256"]
    same(broker.connect("BRIEF").handshake("PLAIN"), offered)
    session = broker.connect("BRIEF")
    with raises(Refused, what="another mechanism") as caught:
        session.handshake("SCRAM-SHA-512")
    same((caught.error.code, caught.error.detail), ("UNSUPPORTED_SASL_MECHANISM", offered))
    session.expect_close()


@cases.add
def sasl_without_api_versions(broker: Broker) -> None:
    before_api_versions(broker).plain("admin", ADMIN_PASSWORD).expect_service()


@cases.add
def sasl_after_api_versions_that_is_too_new(broker: Broker) -> None:
    """Every client that is newer than the broker begins like this."""
    session = before_api_versions(broker)
    session.write(frame(struct.pack(">hhih", API_VERSIONS_KEY, 99, 1, -1) + b"\0\2a\2b\0"))
    same(struct.unpack_from(">ih", session.read_frame())[1], UNSUPPORTED_VERSION, "the error code")
    same(errors(session.ask("ApiVersions", 0)), set())
    session.plain("admin", ADMIN_PASSWORD).expect_service()


@cases.add
def sasl_every_version_of_authenticate(broker: Broker) -> None:
    for version in 0, 1, 2:
        answer = after_handshake(broker, "PLAIN").ask("SaslAuthenticate", version, AuthBytes=ADMIN_TOKEN)
        same((answer["ErrorCode"], answer["AuthBytes"], answer.get("SessionLifetimeMs", 0)), ("NONE", b"", 0), f"version {version}")


@cases.add
def sasl_bare_tokens_after_handshake_0(broker: Broker) -> None:
    broker.set_scram_password("bare", "bare-secret")
    broker.connect().plain("admin", ADMIN_PASSWORD, version=0).expect_service()
    broker.connect().scram("bare", "bare-secret", version=0).expect_service()
    with raises(Closed, what="a wrong password"):
        broker.connect().plain("admin", "wrong", version=0)


@cases.add
def sasl_request_before_the_handshake(broker: Broker) -> None:
    for api, fields in ("Metadata", {"Topics": None}), ("SaslAuthenticate", {"AuthBytes": ADMIN_TOKEN}):
        session = broker.connect()
        with raises(Closed, what=api):
            session.ask(api, **fields)


@cases.add
def sasl_request_in_the_middle_of_the_login(broker: Broker) -> None:
    session = after_handshake(broker, "PLAIN")
    same(error_names(session.ask("CreateTopics", **creating("too-early"))), {"ILLEGAL_SASL_STATE"})
    session.expect_close()
    expect_no_topic(broker, "too-early")


@cases.add
def sasl_request_right_behind_the_login(broker: Broker) -> None:
    """It is served if the authentication succeeds, and never if it fails."""
    def send_both(token: bytes, topic: str) -> Session:
        session = after_handshake(broker, "PLAIN")
        session.write(session.prepare("SaslAuthenticate", AuthBytes=token) + session.prepare("CreateTopics", **creating(topic)))
        return session

    accepted = send_both(ADMIN_TOKEN, "after-success")
    same(errors(accepted.receive()), set(), "SaslAuthenticate")
    same(errors(accepted.receive()), set(), "CreateTopics")
    send_both(plain_token("admin", "wrong"), "after-failure").expect_close()
    expect_no_topic(broker, "after-failure")


@cases.add
def sasl_large_frame_before_the_login(broker: Broker) -> None:
    """sasl.server.max.receive.size is 512 KiB. The broker must not wait for more than the length."""
    session = broker.connect()
    session.write(struct.pack(">i", 600_000))
    session.expect_close()


@cases.add
def sasl_where_no_login_is_due(broker: Broker) -> None:
    for session in broker.connect("PLAINTEXT"), broker.login("admin"):
        same(errors(session.ask("SaslHandshake", 1, Mechanism="PLAIN")), {"top=ILLEGAL_SASL_STATE"})
        same(errors(session.ask("SaslAuthenticate", AuthBytes=plain_token("a", "b"))), {"top=ILLEGAL_SASL_STATE"})
        session.expect_service()


@cases.add
def plain_wrong_password_and_unknown_user_look_alike(broker: Broker) -> None:
    for user, secret in ("admin", "wrong"), ("admin", ADMIN_PASSWORD[:-1]), ("admin", ADMIN_PASSWORD + "x"), ("unknown", "wrong"):
        session = broker.connect()
        start = time.monotonic()
        with authentication_fails(f"{user} with {secret}", "Authentication failed: Invalid username or password"):
            session.plain(user, secret)
        delay_ms = (time.monotonic() - start) * 1000
        at_least(delay_ms, FAILED_AUTHENTICATION_DELAY_MS - 20, "milliseconds until the refusal")
        session.expect_close()


@cases.add
def plain_malformed(broker: Broker) -> None:
    for token in b"", b"admin", b"\0admin\0", b"\0\0x", ADMIN_TOKEN + b"\0":
        session = after_handshake(broker, "PLAIN")
        with authentication_fails(repr(token)):
            session.exchange(token)


@cases.add
def plain_acts_only_as_itself(broker: Broker) -> None:
    user = broker.new_user()
    broker.connect().plain(user, password(user), acting_as=user)
    with authentication_fails("another authorization id"):
        broker.connect().plain(user, password(user), acting_as="admin")


@cases.add
def plain_users_belong_to_a_listener(broker: Broker) -> None:
    broker.login("brief", "BRIEF")
    with authentication_fails("the user of another listener"):
        broker.login("brief", "LOGIN")


@cases.add
def scram_wrong_password_and_unknown_user_look_alike(broker: Broker) -> None:
    broker.set_scram_password("erin", "erin-secret")
    attempts = ("erin", "wrong", 256), ("unknown", "wrong", 256), ("erin", "erin-secret", 512), ("admin", ADMIN_PASSWORD, 256)
    for user, secret, bits in attempts:
        message = f"Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-{bits}"
        with authentication_fails(f"{user} with SCRAM-SHA-{bits}", message):
            broker.connect().scram(user, secret, bits)


@cases.add
def scram_malformed(broker: Broker) -> None:
    broker.set_scram_password("frank", "frank-secret")
    for first in b"", b"n,,n=frank", b"p=tls-unique,,n=frank,r=abc":
        session = after_handshake(broker, "SCRAM-SHA-256")
        with authentication_fails(repr(first)):
            session.exchange(first)
    for proof in b"", b",p=", b",p=AAAA":
        session = after_handshake(broker, "SCRAM-SHA-256")
        nonce = session.exchange(b"n,,n=frank,r=abc").split(b",")[0]
        with raises(Refused, Closed, what=f"the proof {proof!r}"):
            session.exchange(b"c=biws," + nonce + proof)


@cases.add
def scram_user_is_changed_and_deleted(broker: Broker) -> None:
    broker.set_scram_password("grace", "first")
    broker.set_scram_password("grace", "second")
    assert not broker.accepts_scram("grace", "first"), "the old password still works"
    described = broker.do("DescribeUserScramCredentials", Users=[{"Name": "grace"}])["Results"][0]
    same(described["CredentialInfos"], [{"Mechanism": SCRAM_MECHANISMS[256], "Iterations": SCRAM_ITERATIONS}])
    broker.do("AlterUserScramCredentials", Deletions=[{"Name": "grace", "Mechanism": SCRAM_MECHANISMS[256]}])
    until("the deleted user is refused", lambda: not broker.accepts_scram("grace", "second"))


@cases.add
def sasl_principal_is_the_user(broker: Broker) -> None:
    user, session = broker.new_login()
    broker.expect_principal(session, user)
    broker.set_scram_password("heidi", "heidi-secret", 512)
    broker.expect_principal(broker.connect().scram("heidi", "heidi-secret", 512), "heidi")


@cases.add
def reauth_renews_the_session_and_silence_ends_it(broker: Broker) -> None:
    """An idle connection may re-authenticate after the end of its session, but send nothing else."""
    renewing = broker.login("brief", "BRIEF")
    expiring = broker.login("brief", "BRIEF")
    same(expiring.lifetime_ms, BRIEF_SESSION_MS, "SessionLifetimeMs")
    time.sleep(BRIEF_SESSION_MS / 1000 + 0.3)
    with raises(Closed, what="a request after the end of the session"):
        expiring.expect_service()
    renewing.plain("brief", password("brief")).expect_service()


@cases.add
def reauth_keeps_the_principal(broker: Broker) -> None:
    session = broker.login("brief", "BRIEF")
    with authentication_fails("another user"):
        session.plain("other", password("other"))
    session.expect_close()


@cases.add
def reauth_keeps_the_mechanism(broker: Broker) -> None:
    broker.set_scram_password("brief", "brief-secret")
    session = broker.login("brief", "BRIEF")
    with raises(Refused, Closed, what="another mechanism"):
        session.scram("brief", "brief-secret")
