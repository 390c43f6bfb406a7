"""OAUTHBEARER with signed tokens."""
import time
from collections.abc import Callable

from brokers import Broker
from cases import Cases, authentication_fails, between, same
from credentials import STRANGER, Credentials

INVALID_TOKEN = '{"status":"invalid_token"}'
cases = Cases()


def with_changed_claims(issuer: Credentials) -> str:
    header, _, signature = issuer.token(sub="ivan").split(".")
    claims = issuer.token(sub="admin").split(".")[1]
    return f"{header}.{claims}.{signature}"


BAD_TOKENS: dict[str, Callable[[Credentials], str]] = {
    "expired": lambda issuer: issuer.token(sub="ivan", iat=int(time.time()) - 900, exp=int(time.time()) - 300),
    "without-expiry": lambda issuer: issuer.token(sub="ivan", exp=None),
    "without-subject": lambda issuer: issuer.token(),
    "for-another-audience": lambda issuer: issuer.token(sub="ivan", aud="another"),
    "of-another-issuer": lambda issuer: issuer.token(sub="ivan", iss="https://another.example"),
    "signed-by-another-key": lambda issuer: issuer.token(key=STRANGER, sub="ivan"),
    "with-changed-claims": with_changed_claims,
    "without-signature": lambda issuer: issuer.token(algorithm="none", sub="ivan").rpartition(".")[0] + ".",
    "that-is-no-jwt": lambda _: "nonsense",
}


@cases.add
def oauth_principal_is_the_subject(broker: Broker) -> None:
    broker.expect_principal(broker.connect().bearer(broker.credentials.token(sub="ivan")), "ivan")


@cases.add
def oauth_session_ends_with_the_token(broker: Broker) -> None:
    start = time.time()
    expiry = int(start) + 600
    session = broker.connect().bearer(broker.credentials.token(sub="ivan", exp=expiry))
    between(session.lifetime_ms, (expiry - time.time() - 1) * 1000, (expiry - int(start)) * 1000, "SessionLifetimeMs")


@cases.for_each("oauth-refuses-token-{}", BAD_TOKENS)
def oauth_refuses(make_token: Callable[[Credentials], str], broker: Broker) -> None:
    session = broker.connect()
    with authentication_fails("the token", INVALID_TOKEN):
        session.bearer(make_token(broker.credentials))
    same(session.token_error, INVALID_TOKEN.encode(), "the reply to the token")
