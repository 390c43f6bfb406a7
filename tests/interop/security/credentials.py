"""The certificates and JSON web tokens of a run. openssl creates all keys and signatures."""
import base64
import json
import pathlib
import ssl
import subprocess
import time
from typing import Any

ISSUER = "https://issuer.example"  # brokers only compare it
AUDIENCE = "kafka"
SIGNER, STRANGER = "signer", "stranger"  # keys for tokens; the JWKS has only the first
STORE_PASSWORD = "store-s3cr3t"
FOR_CA = "basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign,cRLSign"
FOR_CLIENT = "extendedKeyUsage=clientAuth"
FOR_BROKER = "extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=IP:127.0.0.1,DNS:localhost"
CAROL = "/O=Example/OU=people/CN=Carol"
# Only `openssl ca` can sign for any period of time, and it needs this.
CA_CONFIG = """
[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
serial = serial
rand_serial = yes
default_md = sha256
unique_subject = no
policy = any
[any]
"""


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def token_part(fields: dict[str, Any]) -> str:
    return base64url(json.dumps({name: value for name, value in fields.items() if value is not None}).encode())


class Credentials:
    """Each certificate has the files NAME.key, NAME.crt, and NAME.pem with both."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        folder.mkdir()
        (folder / "index").touch()
        (folder / "ca.conf").write_text(CA_CONFIG)
        self._certify("ca", "/CN=Test CA", None, FOR_CA)
        self._certify("other-ca", "/CN=Another CA", None, FOR_CA)
        self._certify("broker", "/CN=broker", "ca", FOR_BROKER, rsa=True)
        self._certify("renewed", "/CN=broker", "ca", FOR_BROKER, rsa=True)
        self._certify("carol", CAROL, "ca")
        self._certify("service", "/O=Example/OU=services/CN=billing", "ca", rsa=True)
        self._certify("expired", CAROL, "ca", days=(-20, -10))
        self._certify("not-yet-valid", CAROL, "ca", days=(10, 20))
        self._certify("foreign", CAROL, "other-ca")
        self._certify("self-signed", CAROL, None)
        self._openssl("pkcs12", "-export", "-in", "broker.pem", "-name", "broker", "-passout", f"pass:{STORE_PASSWORD}",
                      "-out", "broker.p12")
        self._create_key(SIGNER, rsa=True)
        self._create_key(STRANGER, rsa=True)
        self.jwks_url = self._publish(SIGNER).as_uri()

    def file(self, name: str) -> str:
        return str(self.folder / name)

    def der(self, name: str) -> bytes:
        return ssl.PEM_cert_to_DER_cert((self.folder / f"{name}.crt").read_text())

    def context(self, certificate: str | None = None, version: ssl.TLSVersion | None = None) -> ssl.SSLContext:
        """For a client."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.file("ca.crt"))
        if certificate:
            context.load_cert_chain(self.file(f"{certificate}.pem"))
        if version:
            context.minimum_version = version
            context.maximum_version = version
        return context

    def token(self, key: str = SIGNER, algorithm: str = "RS256", **claims: object) -> str:
        """It is valid for ten minutes, and its header always names SIGNER. A claim that is None is left out."""
        now = int(time.time())
        header = token_part({"alg": algorithm, "typ": "JWT", "kid": SIGNER})
        payload = token_part({"iss": ISSUER, "aud": AUDIENCE, "iat": now, "exp": now + 600} | claims)
        signature = self._openssl("dgst", "-sha256", "-sign", f"{key}.key", data=f"{header}.{payload}".encode())
        return f"{header}.{payload}.{base64url(signature)}"

    def _openssl(self, *arguments: str, data: bytes = b"") -> bytes:
        done = subprocess.run(["openssl", *arguments], cwd=self.folder, input=data, capture_output=True)
        assert done.returncode == 0, done.stderr.decode()
        return done.stdout

    def _create_key(self, name: str, rsa: bool) -> None:
        algorithm, option = ("RSA", "rsa_keygen_bits:2048") if rsa else ("EC", "ec_paramgen_curve:P-256")
        self._openssl("genpkey", "-algorithm", algorithm, "-pkeyopt", option, "-out", f"{name}.key")

    def _certify(self, name: str, subject: str, issuer: str | None, extensions: str = FOR_CLIENT, days: tuple[int, int] = (-1, 60),
                 rsa: bool = False) -> None:
        """`days` is the period of validity, counted from now."""
        self._create_key(name, rsa)
        self._openssl("req", "-new", "-utf8", "-key", f"{name}.key", "-subj", subject, "-out", "request")
        (self.folder / "extensions").write_text(extensions + "\n")
        start, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + day * 86400)) for day in days)
        signer = ["-cert", f"{issuer}.crt", "-keyfile", f"{issuer}.key"] if issuer else ["-selfsign", "-keyfile", f"{name}.key"]
        self._openssl("ca", "-batch", "-notext", "-preserveDN", "-config", "ca.conf", *signer, "-extfile", "extensions",
                      "-startdate", start, "-enddate", end, "-in", "request", "-out", f"{name}.crt")
        (self.folder / f"{name}.pem").write_text("".join((self.folder / f"{name}.{part}").read_text() for part in ("key", "crt")))

    def _publish(self, name: str) -> pathlib.Path:
        modulus = self._openssl("rsa", "-in", f"{name}.key", "-noout", "-modulus").decode().strip().removeprefix("Modulus=")
        key = {"kid": name, "use": "sig", "kty": "RSA", "alg": "RS256", "n": base64url(bytes.fromhex(modulus)), "e": "AQAB"}
        jwks = self.folder / "jwks.json"
        jwks.write_text(json.dumps({"keys": [key]}))
        return jwks
