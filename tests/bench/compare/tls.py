"""Brokers with a second listener, for clients with TLS."""
import subprocess

from compare.broker import Broker

TLS_PORTS = 10  # above the first broker's port


class TlsBroker(Broker):
    """The certificate has an elliptic curve, so that a thousand clients are soon connected."""

    @property
    def tls_addresses(self) -> list[str]:
        return [f"127.0.0.1:{self.port + TLS_PORTS + index}" for index in range(len(self.ids))]

    @property
    def tls(self) -> dict:
        """The options with which the load generator uses that listener."""
        return {"broker": self.tls_addresses[0], "client_config": self.directory / "client.tls"}

    def write_files(self) -> None:
        key, certificate, both = (self.directory / name for name in ("key", "crt", "pem"))
        subprocess.run(["openssl", "req", "-x509", "-noenc", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-subj", "/CN=bench",
                        "-days", "90", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
                       check=True, capture_output=True)
        both.write_text(key.read_text() + certificate.read_text())
        self.tls["client_config"].write_text(f"security.protocol=SSL\nssl.truststore.location={certificate}\n")
        self.properties |= {"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL",
                            "ssl.keystore.type": "PEM", "ssl.keystore.location": both,
                            "ssl.truststore.type": "PEM", "ssl.truststore.location": certificate,
                            "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256"}  # Kafka would choose AES-256, which is slower
        for index, (broker, address) in enumerate(zip(self.ids, self.tls_addresses, strict=True)):
            port = self.port + 3 * index
            listeners = f"PLAINTEXT://127.0.0.1:{port},TLS://{address}"
            (self.directory / f"bench.properties.{broker}").write_text(
                f"listeners={listeners},CONTROLLER://127.0.0.1:{port + 1}\nadvertised.listeners={listeners}\n")
        super().write_files()
