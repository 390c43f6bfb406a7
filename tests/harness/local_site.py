"""All clusters of config/platform.yaml on this machine, started with the rendered files and secrets."""
import base64
import dataclasses
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import urllib.request
from collections.abc import Iterable, Iterator
from typing import Any

import yaml

from harness.bucket import NAME, Bucket
from harness.network import HUB, Network, address
from harness.nodes import BIN, PORT, ROOT, Cluster
from harness.processes import Daemon, options_for

CENTRE = "central"
DIES_WITH_US = ["setpriv", "--pdeathsig", "KILL"]


@dataclasses.dataclass
class Broker:
    cluster: str
    number: int  # among all brokers
    zone: str
    host: str
    process: Daemon | None = None
    program: pathlib.Path | None = None  # another daemon than that of this build


@dataclasses.dataclass
class Ports:
    clients: int = 9092
    internal: int = 9192
    controller: int = 9093
    admin: int = 9644
    registry: int = 8081


class Site:
    """Each broker has an address on loopback, or with `separate` a network namespace. With `regions`, only so many of them run. With
    `first_port`, the brokers use five ports from there instead of the usual ones; then scrape() does not work."""

    def __init__(self, directory: pathlib.Path, separate: bool = False, regions: int | None = None, first_port: int | None = None) -> None:
        self.ports = Ports() if first_port is None else Ports(*range(first_port, first_port + 5))
        self.tool = BIN / "tributary"
        self.directory, self.file, self.secrets = directory, directory / "platform.yaml", directory / "secrets"
        self.description = yaml.safe_load((ROOT / "config/platform.yaml").read_text())
        self.regions = [name for name in self.description["clusters"] if name != CENTRE][:regions]
        self.description["clusters"] = {name: self.description["clusters"][name] for name in (*self.regions, CENTRE)}
        self.brokers: list[Broker] = []
        for name, cluster in self.description["clusters"].items():
            for zone in cluster["zones"]:
                number = len(self.brokers) + 1
                self.brokers.append(Broker(name, number, zone, address(number) if separate else f"127.0.34.{number}"))
            cluster["hosts"] = [broker.host for broker in self.brokers_of(name)]
            if first_port is not None:
                cluster["bootstrap"] = self.addresses(name, self.ports.clients)
        self.network = Network([broker.number for broker in self.brokers]) if separate else None
        host = address(HUB) if separate else "127.0.0.1"
        self.bucket = Bucket(Cluster(directory), host=host)
        self.description["archive"]["s3"] |= {"endpoint": f"http://{host}:{PORT + 39}", "credentials": "environment"}

    def __enter__(self) -> "Site":
        self.bucket.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self.kill(self.brokers)
        self.bucket.__exit__()

    def brokers_of(self, cluster: str) -> list[Broker]:
        return [broker for broker in self.brokers if broker.cluster == cluster]

    def addresses(self, cluster: str, port: int) -> list[str]:
        return [f"{broker.host}:{port}" for broker in self.brokers_of(cluster)]

    def add_registries(self) -> None:
        for number, cluster in enumerate(self.description["clusters"].values()):
            cluster["schema_ids"] = number

    def secret(self, cluster: str, name: str) -> pathlib.Path:
        return self.secrets / "stream" / cluster / name

    def attempt(self, verb: str, *words: object) -> subprocess.CompletedProcess[str]:
        """Runs `tributary platform VERB`."""
        return subprocess.run([self.tool, "platform", verb, self.file, "--secrets", self.secrets, *map(str, words)],
                              capture_output=True, text=True)

    def platform(self, verb: str, *words: object) -> str:
        done = self.attempt(verb, *words)
        assert done.returncode == 0, f"tributary platform {verb}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def login(self, cluster: str, user: str = "admin") -> list[str]:
        return ["-X", ",".join(self.addresses(cluster, self.ports.clients)), "--user", user,
                "--password-file", str(self.secret(cluster, f"{user}-password")), "--tls-ca", str(self.secret(cluster, "truststore"))]

    def stand_in_login(self, region: str) -> list[str]:
        """The region's bidder in the centre, with its own password."""
        login = self.login(CENTRE, f"bidder@{region}")
        login[login.index("--password-file") + 1] = str(self.secret(region, "bidder-password"))
        return login

    def console(self, cluster: str) -> str:
        return f"https://{self.addresses(cluster, self.ports.admin)[0]}/"

    def ask(self, cluster: str, *words: str) -> Any:
        done = subprocess.run([self.tool, *self.login(cluster), *words, "--output", "json"], capture_output=True, text=True)
        assert done.returncode == 0, f"{cluster}: tributary {' '.join(words)}: {done.stderr}"
        return json.loads(done.stdout or "null")

    def client(self, cluster: str, user: str) -> dict[str, str]:
        """The settings of librdkafka."""
        return {"bootstrap.servers": ",".join(self.addresses(cluster, self.ports.clients)),
                "security.protocol": "SASL_SSL", "ssl.ca.location": str(self.secret(cluster, "truststore")),
                "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user,
                "sasl.password": self.secret(cluster, f"{user}-password").read_text()}

    def render(self) -> None:
        self.file.write_text(yaml.safe_dump(self.description, sort_keys=False))
        self.platform("secrets")
        self.platform("render", "--dir", self.directory)

    def deploy(self, shards: int | None) -> None:
        self.render()
        for broker in self.brokers:
            self.start(broker, shards)

    def environment(self, broker: Broker) -> dict[str, str]:
        variables = {"ZONE": broker.zone, "ARCHIVE_BUCKET": NAME, "TLS_KEYSTORE": str(self.secret(broker.cluster, "keystore")),
                     "TLS_TRUSTSTORE": str(self.secret(broker.cluster, "truststore"))}
        for file in self.secret(broker.cluster, "").glob("*-password*"):
            user = file.name.replace("bidder-password-of", "bidder").replace("-password", "")  # with stand_in: bidder@REGION
            variables[f"{user}_password".upper().replace("-", "_")] = file.read_text()
        return variables | {"NODE_PASSWORD": variables.get("NODE2_PASSWORD") or variables["NODE_PASSWORD"]}

    def start(self, broker: Broker, shards: int | None) -> None:
        """The brokers share a machine, so each is told its address, its folder and its share of the CPUs."""
        name, host, ports = f"{broker.cluster}-{broker.number}", broker.host, self.ports
        settings = {"listeners": f"CLIENTS://{host}:{ports.clients},INTERNAL://{host}:{ports.internal},"
                                 f"CONTROLLER://{host}:{ports.controller}",
                    "admin.listen": f"{host}:{ports.admin}", "log.dirs": self.directory / "data" / name, "network.threads": shards}
        if ports != Ports():
            settings["controller.quorum.bootstrap.servers"] = ",".join(self.addresses(broker.cluster, ports.controller))
        if "schema_ids" in self.description["clusters"][broker.cluster]:
            settings["schema.registry.listen"] = f"{host}:{ports.registry}"
        files = ["--config", f"config/regions/{broker.cluster}.yaml", "--config", f"config/closed/{broker.cluster}-closed.yaml"]
        wrapper = [*(self.network.command(broker.number) if self.network else []), *DIES_WITH_US]
        broker.process = Daemon([*files, *options_for(settings)], self.directory / f"{name}.log", self.environment(broker), wrapper,
                                broker.program, cwd=self.directory, process_group=0)

    def check_running(self, but: Broker | None = None) -> None:
        for broker in (one for one in self.brokers if one is not but):
            log = self.directory / f"{broker.cluster}-{broker.number}.log"
            assert broker.process and broker.process.poll() is None, f"{log.stem} has ended: {log.read_text().splitlines()[-1:]}"

    @staticmethod
    def kill(brokers: list[Broker]) -> None:
        for process in (broker.process for broker in brokers if broker.process):
            process.kill()
            process.wait()

    def stop(self) -> None:
        """One at a time, as an operator would."""
        for process in (broker.process for broker in self.brokers if broker.process):
            process.stop()

    def destroy(self, cluster: str) -> None:
        """Kills its brokers, and deletes their data."""
        self.kill(self.brokers_of(cluster))
        for broker in self.brokers_of(cluster):
            shutil.rmtree(self.directory / "data" / f"{cluster}-{broker.number}")

    def set_cut(self, region: str, is_cut: bool) -> None:
        """Packets between that region and the centre are lost without an error."""
        assert self.network
        change = self.network.cut if is_cut else self.network.restore
        for one in self.brokers_of(region):
            for other in self.brokers_of(CENTRE):
                change(one.number, other.number)
                change(other.number, one.number)

    def scrape(self) -> Iterator[str]:
        """The metrics of each broker, fetched as the rendered file tells Prometheus to."""
        for job in yaml.safe_load((self.directory / "docker/monitoring/prometheus.yaml").read_text())["scrape_configs"]:
            login = f"{job['basic_auth']['username']}:{(self.directory / job['basic_auth']['password_file']).read_text()}"
            tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.directory / job["tls_config"]["ca_file"]))
            opener = urllib.request.build_opener(tls, urllib.request.ProxyHandler({}))
            opener.addheaders = [("Authorization", "Basic " + base64.b64encode(login.encode()).decode())]
            for target in job["static_configs"][0]["targets"]:
                with opener.open(f"{job['scheme']}://{target}/metrics", timeout=30) as answer:
                    yield answer.read().decode()

    def pids(self, *clusters: str) -> list[int]:
        return [broker.process.pid for broker in self.brokers
                if broker.process and broker.process.returncode is None and broker.cluster in clusters]


def sum_of(pages: Iterable[str], series: str) -> float:
    """`series` is a regular expression for the name and the labels of a metric."""
    return sum(float(value) for page in pages for value in re.findall(rf"^{series} (\S+)", page, re.MULTILINE))


def requests_in(pages: Iterable[str], api: str) -> float:
    return sum_of(pages, f'kafka_network_requestmetrics_requests_total{{.*"{api}".*}}')


def cpu_seconds(pids: list[int]) -> float:
    fields = [pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids]
    return sum(int(one[11]) + int(one[12]) for one in fields) / os.sysconf("SC_CLK_TCK")
