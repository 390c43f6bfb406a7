"""Object stores of other projects on 127.0.0.1, each with the ways to log in to it. A store takes `port` and the next one."""
import base64
import contextlib
import dataclasses
import hashlib
import hmac
import json
import os
import pathlib
import secrets
import socket
import subprocess
from collections.abc import Iterator, Sequence
from urllib.parse import urlencode

from harness.nodes import ROOT, eventually
from harness.object_store import KEYS, ObjectStore
from object_stores import identities

PROGRAMS = os.pathsep.join([*(str(ROOT / "build" / folder / "bin") for folder in ("stores", "go", "python")), os.environ["PATH"]])
BUCKET = "tributary"


@dataclasses.dataclass
class Login:
    name: str
    kind: str  # s3, azure or gcs
    settings: dict[str, object]  # without tributary.archive.KIND.
    environment: dict[str, str]
    secrets: Sequence[str]  # what no log and no answer of a broker may contain


def is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def curl(*arguments: object) -> bool:
    return subprocess.run(["curl", "-sf", "--noproxy", "*", *map(str, arguments)], capture_output=True, check=False).returncode == 0


@contextlib.contextmanager
def running(directory: pathlib.Path, port: int, command: Sequence[object], **environment: str) -> Iterator[None]:
    with (directory / "store.txt").open("wb") as output:
        process = subprocess.Popen([str(word) for word in command], cwd=directory, stdout=output, stderr=output,
                                   env=os.environ | {"PATH": PROGRAMS} | environment)
    try:
        eventually(f"{command[0]} listens", lambda: process.poll() is not None or is_open(port))
        assert process.poll() is None, (directory / "store.txt").read_text()
        yield
    finally:
        process.kill()
        process.wait()


def s3_login(endpoint: str, keys: dict[str, str]) -> Login:
    """Creates the bucket, too."""
    user = f"{keys['AWS_ACCESS_KEY_ID']}:{keys['AWS_SECRET_ACCESS_KEY']}"
    eventually("the bucket is created", lambda: curl("-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", user, "-H",
                                                     f"x-amz-content-sha256: {hashlib.sha256().hexdigest()}", f"{endpoint}/{BUCKET}"))
    return Login("keys", "s3", {"bucket": BUCKET, "endpoint": endpoint, "path.style": "true"}, keys, [keys["AWS_SECRET_ACCESS_KEY"]])


@contextlib.contextmanager
def ceph(directory: pathlib.Path, port: int) -> Iterator[list[Login]]:
    store = ObjectStore(directory, port)
    try:
        yield [s3_login(store.endpoint, KEYS)]
    finally:
        store.stop()


@contextlib.contextmanager
def minio(directory: pathlib.Path, port: int) -> Iterator[list[Login]]:
    command = ["minio", "server", "--quiet", "--address", f"127.0.0.1:{port}", "--certs-dir", directory / "certs", directory / "data"]
    with running(directory, port, command, MINIO_ROOT_USER=KEYS["AWS_ACCESS_KEY_ID"], MINIO_ROOT_PASSWORD=KEYS["AWS_SECRET_ACCESS_KEY"],
                 MINIO_BROWSER="off", MINIO_UPDATE="off"):
        login = s3_login(f"http://127.0.0.1:{port}", KEYS)
        yield [login, dataclasses.replace(login, name="keys, MD5", settings=login.settings | {"checksum": "md5"})]


@contextlib.contextmanager
def moto(directory: pathlib.Path, port: int) -> Iterator[list[Login]]:
    with running(directory, port, ["moto_server", "-H", "127.0.0.1", "-p", port]):
        yield [s3_login(f"http://127.0.0.1:{port}", KEYS)]


def account_signature(account: str, key: str) -> str:
    """A shared access signature that allows everything."""
    fields = {"sp": "rwdlc", "ss": "b", "srt": "sco", "st": "", "se": "2099-01-01T00:00:00Z", "sip": "", "spr": "https", "sv": "2019-12-12"}
    signature = hmac.digest(base64.b64decode(key), "\n".join([account, *fields.values(), ""]).encode(), "sha256")
    return urlencode({name: value for name, value in fields.items() if value} | {"sig": base64.b64encode(signature).decode()})


@contextlib.contextmanager
def azurite(directory: pathlib.Path, port: int, *options: str) -> Iterator[list[Login]]:
    account, key = "backups", base64.b64encode(secrets.token_bytes(64)).decode()
    endpoint, signature = f"https://127.0.0.1:{port}/{account}", account_signature(account, key)
    certificate, private_key = directory / "certificate.pem", directory / "key.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=store", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-keyout", private_key, "-out", certificate], check=True, capture_output=True)
    command = ["azurite-blob", "--blobHost", "127.0.0.1", "--blobPort", port, "--inMemoryPersistence", "--disableTelemetry", "--silent",
               "--oauth", "basic", "--cert", certificate, "--key", private_key, *options]
    (directory / "signature").write_text(f"?{signature}\r\n", encoding="utf-16")
    (directory / "federated").write_text(identities.FEDERATED_TOKEN)
    with running(directory, port, command, AZURITE_ACCOUNTS=f"{account}:{key}"), identities.serving(port + 1) as service:
        assert curl("--cacert", certificate, "-X", "PUT", f"{endpoint}/{BUCKET}?restype=container&{signature}"), "no container"
        common: dict[str, object] = {"container": BUCKET, "ca.file": certificate}
        identity = common | {"endpoint": endpoint, "credentials": "identity"}
        hidden = [key, signature.rpartition("=")[2], identities.FEDERATED_TOKEN]
        yield [Login("connection string", "azure", common,
                     {"AZURE_STORAGE_CONNECTION_STRING": f"AccountName={account};AccountKey={key};BlobEndpoint={endpoint};"}, hidden),
               Login("signature", "azure", common | {"endpoint": endpoint, "credentials.file": directory / "signature"}, {}, hidden),
               Login("managed identity", "azure", identity, {"AZURE_POD_IDENTITY_AUTHORITY_HOST": service}, hidden),
               Login("workload identity", "azure", identity,
                     {"AZURE_AUTHORITY_HOST": service, "AZURE_TENANT_ID": "tenant", "AZURE_CLIENT_ID": "client",
                      "AZURE_FEDERATED_TOKEN_FILE": str(directory / "federated")}, hidden)]


@contextlib.contextmanager
def fake_gcs(directory: pathlib.Path, port: int) -> Iterator[list[Login]]:
    """This store checks no tokens, and it takes no uploads by the XML API, which HMAC keys need."""
    endpoint, private_key, file = f"http://127.0.0.1:{port}", directory / "key.pem", directory / "account.json"
    subprocess.run(["openssl", "genpkey", "-algorithm", "RSA", "-out", private_key], check=True, capture_output=True)
    command = ["fake-gcs-server", "-scheme", "http", "-host", "127.0.0.1", "-port", port, "-backend", "memory", "-log-level", "error"]
    with running(directory, port, command), identities.serving(port + 1, private_key) as service:
        assert curl("--json", json.dumps({"name": BUCKET}), f"{endpoint}/storage/v1/b"), "no bucket"
        file.write_text(json.dumps({"type": "service_account", "client_email": identities.SERVICE_ACCOUNT,
                                    "private_key": private_key.read_text(), "token_uri": f"{service}/token"}))
        common: dict[str, object] = {"bucket": BUCKET, "endpoint": endpoint}
        hidden = [private_key.read_text().splitlines()[5], identities.GOOGLE_TOKEN]
        yield [Login("service account", "gcs", common, {"GOOGLE_APPLICATION_CREDENTIALS": str(file)}, hidden),
               Login("metadata server", "gcs", common | {"credentials": "identity"},
                     {"GCE_METADATA_HOST": service.removeprefix("http://")}, hidden)]


STORES = {"ceph": ceph, "minio": minio, "moto": moto, "azurite": azurite, "fake-gcs": fake_gcs}
