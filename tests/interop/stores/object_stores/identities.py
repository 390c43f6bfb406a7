"""Stands in for the services of Azure and Google that hand out tokens. It gives one only to a request that is as they document it."""
import base64
import contextlib
import json
import pathlib
import subprocess
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

FEDERATED_TOKEN = "token-of-the-service-account"
GOOGLE_TOKEN = "ya29.token-of-google"
SERVICE_ACCOUNT = "archive@project.example"
AZURE_RESOURCE = "https://storage.azure.com/"


def encoded(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


def azure_token() -> str:
    """Azurite checks the claims of a token, but not its signature."""
    now = int(time.time())
    claims = {"aud": AZURE_RESOURCE, "iss": "https://sts.windows.net/tenant/", "iat": now - 60, "nbf": now - 60, "exp": now + 3600}
    return ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "typ": "JWT"}, claims, "signature"))


def is_claim_of(private_key: pathlib.Path, assertion: str, audience: str) -> bool:
    """RS256 has no random part, so the same key gives the same signature."""
    text, _, signature = assertion.rpartition(".")
    expected = subprocess.run(["openssl", "dgst", "-sha256", "-sign", private_key], input=text.encode(), capture_output=True, check=True)
    header, claims = (json.loads(base64.urlsafe_b64decode(part + "==")) for part in text.split("."))
    return (signature == encoded(expected.stdout) and header["alg"] == "RS256" and claims["iss"] == SERVICE_ACCOUNT
            and claims["aud"] == audience and "devstorage" in claims["scope"] and claims["iat"] <= time.time() < claims["exp"])


@contextlib.contextmanager
def serving(port: int, private_key: pathlib.Path | None = None) -> Iterator[str]:
    """Yields the address. `private_key` is that of Google's service account."""
    address = f"http://127.0.0.1:{port}"

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            if url.path == "/metadata/identity/oauth2/token":
                query = dict(parse_qsl(url.query))
                self.answer(self.headers["Metadata"] == "true" and query == {"api-version": "2018-02-01", "resource": AZURE_RESOURCE},
                            azure_token(), "3599")
            else:
                self.answer(url.path == "/computeMetadata/v1/instance/service-accounts/default/token"
                            and self.headers["Metadata-Flavor"] == "Google", GOOGLE_TOKEN, 3599)

        def do_POST(self) -> None:
            form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            if private_key and self.path == "/token":
                self.answer(form["grant_type"] == "urn:ietf:params:oauth:grant-type:jwt-bearer"
                            and is_claim_of(private_key, form["assertion"], address + self.path), GOOGLE_TOKEN, 3599)
            else:
                expected = {"grant_type": "client_credentials", "client_id": "client", "scope": AZURE_RESOURCE + ".default",
                            "client_assertion": FEDERATED_TOKEN,
                            "client_assertion_type": "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}
                self.answer(self.path == "/tenant/oauth2/v2.0/token" and form == expected, azure_token(), 3599)

        def answer(self, is_right: bool, token: str, lifetime: int | str) -> None:
            self.send_response(200 if is_right else 400)
            self.end_headers()
            self.wfile.write(json.dumps({"access_token": token, "expires_in": lifetime} if is_right else {"error": "invalid"}).encode())

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield address
        finally:
            server.shutdown()
