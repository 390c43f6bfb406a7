"""MinIO on this machine, and query engines that read Iceberg tables from it through a broker's catalog.

A program calls use_readers() first. Packages: .ci/install minio
"""
import contextlib
import importlib
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from harness import ROOT
from harness.libraries import installed
from harness.object_store import KEYS
from harness.processes import Process
from harness.waiting import until

BUCKET, USER, PASSWORD = "lake", KEYS["AWS_ACCESS_KEY_ID"], KEYS["AWS_SECRET_ACCESS_KEY"]
EXTENSIONS = ("httpfs", "avro", "iceberg")
# An extension fits only its own version of DuckDB.
PIP = ["pyiceberg[pyarrow,adlfs]==0.12.0", "pytz==2025.2", "duckdb==2.0.0", *(f"duckdb-extension-{name}==2.0.0" for name in EXTENSIONS)]


def use_readers() -> None:
    """Starts this program again with a Python that has PyIceberg and DuckDB, unless it is that one."""
    folder = installed("iceberg-readers", PIP, [sys.executable, "-m", "venv", "."], ["bin/pip", "install", "--quiet", *PIP])
    if pathlib.Path(sys.prefix) != folder:
        os.execv(folder / "bin/python", [str(folder / "bin/python"), *sys.argv])


def has_bucket(address: str, bucket: str) -> bool:
    """Creates it if it is missing."""
    command = ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3",
               "--user", f"{USER}:{PASSWORD}", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", f"http://{address}/{bucket}"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout in ("200", "409")


@contextlib.contextmanager
def minio(folder: pathlib.Path, address: str, bucket: str = BUCKET) -> Iterator[Process]:
    def answers() -> bool:
        if store.poll() is not None:
            raise store.failure("MinIO has ended")
        return has_bucket(address, bucket)

    folder.mkdir(parents=True, exist_ok=True)
    command: list[Any] = [ROOT / "build/stores/bin/minio", "server", "--quiet", "--address", address, "--certs-dir", folder / "certs",
                          folder / "objects"]
    settings = {"MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": PASSWORD, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}
    with Process(command, folder / "minio.log", settings) as store:
        until("the object store answers", answers)
        yield store


def broker_settings(store: str) -> dict[str, str]:
    os.environ.update(KEYS, no_proxy="*", AWS_EC2_METADATA_DISABLED="true")
    return {"tributary.archive.s3.bucket": BUCKET, "tributary.archive.s3.endpoint": f"http://{store}",
            "tributary.archive.s3.path.style": "true", "rack.discovery": "never"}


def attach_duckdb(admin_port: str, store: str, token: str | None = None, authority: pathlib.Path | None = None) -> Any:
    """A connection in which the tables are lake.topics.NAME. With an `authority`, the admin port has TLS."""
    connection = importlib.import_module("duckdb").connect(config={"autoinstall_known_extensions": False})
    for name in EXTENSIONS:
        connection.load_extension(str(next(pathlib.Path(sys.prefix).rglob(f"{name}.duckdb_extension"))))
    if authority:
        connection.execute("SET ca_cert_file = ?", [str(authority)])
    url = f"{'https' if authority else 'http'}://{admin_port}/iceberg"
    login = f"TOKEN '{token}'" if token else "AUTHORIZATION_TYPE 'none'"
    connection.execute(f"""SET TimeZone = 'UTC';
        CREATE SECRET (TYPE s3, KEY_ID '{USER}', SECRET '{PASSWORD}', ENDPOINT '{store}', URL_STYLE 'path', USE_SSL false);
        ATTACH '' AS lake (TYPE iceberg, ENDPOINT '{url}', ACCESS_DELEGATION_MODE 'none', {login})""")
    return connection


def s3_properties(store: str) -> dict[str, str]:
    """For PyIceberg and for Iceberg's Java library."""
    return {"s3.endpoint": f"http://{store}", "s3.access-key-id": USER, "s3.secret-access-key": PASSWORD, "s3.region": "us-east-1",
            "client.region": "us-east-1", "s3.path-style-access": "true"}


def open_pyiceberg(admin_port: str, store: str | dict[str, str], token: str) -> Any:
    """`store` is the address of MinIO, or the properties of another store."""
    properties = {"type": "rest", "uri": f"http://{admin_port}/iceberg", "token": token}
    properties |= s3_properties(store) if isinstance(store, str) else store
    return importlib.import_module("pyiceberg.catalog").load_catalog("lake", **properties)
