"""A real object store for checks of the archive: Ceph's gateway with the S3 API, on this machine only, with everything in memory.

Packages of Debian 12: .ci/install store
"""
import hashlib
import os
import pathlib
import re
import subprocess
import uuid
from urllib.parse import quote

from harness.waiting import until

KEYS = {"AWS_ACCESS_KEY_ID": "tributary", "AWS_SECRET_ACCESS_KEY": "tributary-secret"}
ALL = ["--cap", "mon", "allow *", "--cap", "osd", "allow *"]


class ObjectStore:
    """The gateway listens on `port`; the monitor behind it on the next. With TLS its certificate is in `certificate`."""

    def __init__(self, directory: pathlib.Path, port: int, tls: bool = False) -> None:
        self.directory, self.endpoint = directory, f"http{'s' if tls else ''}://127.0.0.1:{port}"
        self.certificate = directory / "certificate.pem" if tls else None
        self.settings = directory / "ceph.conf"
        cluster = str(uuid.uuid4())
        for part in ("run", "mon", "osd", "rgw"):
            (directory / part).mkdir(parents=True)
        if self.certificate:
            command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj",
                       "/CN=store", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", directory / "key.pem", "-out", self.certificate]
            subprocess.run([str(word) for word in command], check=True, capture_output=True)
        self.settings.write_text(self.configuration(cluster, port))
        self.make_keys()
        monitors = directory / "monitors"
        self.run("monmaptool", "--create", "--fsid", cluster, "--addv", "a", f"[v2:127.0.0.1:{port + 1}]", monitors)
        self.run("ceph-mon", "--mkfs", "-i", "a", "--monmap", monitors, "--keyring", directory / "keyring")
        self.run("ceph-mon", "-i", "a")
        disk = str(uuid.uuid4())
        self.run("ceph", "osd", "new", disk)
        self.run("ceph-osd", "-i", "0", "--mkfs", "--osd-uuid", disk)
        self.run("ceph-osd", "-i", "0")
        self.resume()
        self.run("radosgw-admin", "user", "create", "--uid=tributary", "--display-name=tributary",
                 f"--access-key={KEYS['AWS_ACCESS_KEY_ID']}", f"--secret-key={KEYS['AWS_SECRET_ACCESS_KEY']}")

    def configuration(self, cluster: str, port: int) -> str:
        tls = f"ssl_endpoint=127.0.0.1:{port} ssl_certificate={self.certificate} ssl_private_key={self.directory}/key.pem"
        return f"""[global]
fsid = {cluster}
mon host = [v2:127.0.0.1:{port + 1}]
public addr = 127.0.0.1
cluster addr = 127.0.0.1
keyring = {self.directory}/keyring
run dir = {self.directory}/run
admin socket = {self.directory}/run/$name.asok
pid file = {self.directory}/run/$name.pid
log file = {self.directory}/run/$name.log
mon data = {self.directory}/mon
osd data = {self.directory}/osd
rgw data = {self.directory}/rgw
osd objectstore = memstore
memstore device bytes = 4294967296
osd pool default size = 1
osd pool default min size = 1
osd pool default pg num = 1
osd pool default pg autoscale mode = off
osd crush chooseleaf type = 0
mon allow pool size one = true
mon max pg per osd = 1000
[client.rgw]
rgw frontends = beast {tls if self.certificate else f"endpoint=127.0.0.1:{port}"}
"""

    def make_keys(self) -> None:
        keyring = self.directory / "keyring"
        subprocess.run(["ceph-authtool", "-C", keyring, "--gen-key", "-n", "mon.", "--cap", "mon", "allow *"], check=True,
                       capture_output=True)
        for name in ("client.admin", "client.rgw", "osd.0"):
            subprocess.run(["ceph-authtool", keyring, "--gen-key", "-n", name, *ALL], check=True, capture_output=True)

    def run(self, program: str, *arguments: object) -> None:
        done = subprocess.run([program, "-c", self.settings, *map(str, arguments)], capture_output=True, text=True, timeout=60, check=False)
        if done.returncode != 0:
            raise AssertionError(f"{program} {' '.join(map(str, arguments))}: {done.stdout}{done.stderr}")

    def answers(self) -> bool:
        return subprocess.run(["curl", "-sk", "-o", "/dev/null", self.endpoint], check=False).returncode == 0

    def resume(self) -> None:
        """After interrupt(), with all objects that it had."""
        self.run("radosgw", "-n", "client.rgw")
        until("the object store answers", self.answers)

    def yield_cpu(self) -> None:
        """Other processes need not wait for the store's, as if it ran on other machines."""
        for file in (self.directory / "run").glob("*.pid"):
            subprocess.run(["chrt", "--idle", "--all-tasks", "--pid", "0", file.read_text().strip()], check=True)

    def interrupt(self) -> None:
        self.kill("client.rgw")

    def ask(self, method: str, path: str) -> bytes:
        command = ["curl", "-sfSk", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", ":".join(KEYS.values()),
                   "-H", f"x-amz-content-sha256: {hashlib.sha256().hexdigest()}", f"{self.endpoint}/{path}"]
        return subprocess.run(command, check=True, capture_output=True, timeout=60).stdout

    def create_bucket(self, name: str) -> None:
        self.ask("PUT", name)

    def list(self, bucket: str, prefix: str) -> list[str]:
        keys: list[str] = []
        while True:
            after = f"&start-after={quote(keys[-1], safe='')}" if keys else ""
            answer = self.ask("GET", f"{bucket}?list-type=2&prefix={quote(prefix, safe='')}{after}").decode()
            keys += re.findall("<Key>(.*?)</Key>", answer)
            if "<IsTruncated>true" not in answer:
                return keys

    def properties(self, bucket: str) -> str:
        """Of a broker that has its archive here."""
        authority = f"tributary.archive.s3.ca.file={self.certificate}\n" if self.certificate else ""
        return (f"tributary.archive.s3.bucket={bucket}\ntributary.archive.s3.endpoint={self.endpoint}\n{authority}"
                "tributary.archive.s3.path.style=true\ntributary.archive.interval.ms=1000\n")

    def kill(self, name: str) -> None:
        file = self.directory / "run" / f"{name}.pid"
        if file.exists():
            os.kill(int(file.read_text()), 9)
            file.unlink()

    def stop(self) -> None:
        for name in ("client.rgw", "osd.0", "mon.a"):
            self.kill(name)
