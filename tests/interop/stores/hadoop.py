"""A real HDFS for checks of what writes into it: name nodes and a data node of Apache Hadoop, on this machine only.

Jars come from Maven Central and stay in the user's cache. Needs java, mvn and curl.
"""
import json
import os
import pathlib
import shutil
import subprocess
import urllib.request
from urllib.error import HTTPError
from urllib.parse import quote, urlencode

from harness.clusters import ROOT, until
from harness.maven import fetch_jars

VERSION = "3.3.6"
PATIENCE = 180
SERVERS = "org.apache.hadoop.hdfs.server"
DEPENDENCIES = [("org.apache.hadoop", "hadoop-client-minicluster", VERSION), ("org.slf4j", "slf4j-log4j12", "1.7.25"),
                ("javax.xml.bind", "jaxb-api", "2.3.1")]
GATEWAY = [("org.apache.hadoop", name, VERSION) for name in ("hadoop-hdfs-httpfs", "hadoop-hdfs-client")]
REALM = "EXAMPLE.COM"
ENVIRONMENT = os.environ | {"HADOOP_USER_NAME": "hdfs"}
LOG = """log4j.rootLogger=INFO, o
log4j.appender.o=org.apache.log4j.ConsoleAppender
log4j.appender.o.layout=org.apache.log4j.PatternLayout
log4j.appender.o.layout.ConversionPattern=%d %p %c %m%n
"""


class Hadoop:
    """Name nodes "a" and "b", of which make_active() chooses one; or with Kerberos "a" alone. They take the ports from `port` on."""

    def __init__(self, directory: pathlib.Path, port: int, kerberos: bool = False) -> None:
        self.directory, self.port, self.kerberos = directory, port, kerberos
        self.names = ["a"] if kerberos else ["a", "b"]
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        jars = fetch_jars(f"hadoop-{VERSION}", DEPENDENCIES)
        self.java = ["java", "-Xmx256m", "-XX:+UseSerialGC", "--add-opens=java.base/java.lang=ALL-UNNAMED",
                     f"-Djava.security.krb5.conf={directory}/krb5.conf", "-cp", f"{directory}/conf:{jars}/*"]
        (directory / "conf").mkdir(parents=True)
        (directory / "conf/log4j.properties").write_text(LOG)
        self.configure("core-site.xml", self.core())
        self.configure("hdfs-site.xml", self.storage())
        if kerberos:
            self.start_kdc()
        self.run(f"{SERVERS}.namenode.NameNode", *self.identity("a"), "-format", "-nonInteractive")
        if not kerberos:
            shutil.copytree(directory / "name-a", directory / "name-b")
        self.launch("data", f"{SERVERS}.datanode.DataNode")
        for name in self.names:
            self.start(name)

    def web(self, name: str) -> str:
        return f"localhost:{self.port + 1 + 2 * self.names.index(name)}"

    def core(self) -> dict[str, str]:
        common = {"fs.defaultFS": f"hdfs://localhost:{self.port}" if self.kerberos else "hdfs://pair",
                  "hadoop.tmp.dir": f"{self.directory}/tmp"}
        if not self.kerberos:
            return common
        return common | {"hadoop.security.authentication": "kerberos", "hadoop.http.authentication.type": "kerberos",
                         "hadoop.proxyuser.hdfs.hosts": "*", "hadoop.proxyuser.hdfs.users": "*",
                         "hadoop.http.authentication.kerberos.principal": f"HTTP/localhost@{REALM}",
                         "hadoop.http.authentication.kerberos.keytab": f"{self.directory}/HTTP.keytab"}

    def storage(self) -> dict[str, str]:
        free = self.port + 4
        common = {"dfs.replication": "1", "dfs.datanode.data.dir": f"{self.directory}/data",
                  "dfs.datanode.address": f"127.0.0.1:{free}", "dfs.datanode.http.address": f"127.0.0.1:{free + 1}",
                  "dfs.datanode.ipc.address": f"127.0.0.1:{free + 2}"}
        suffix = "" if self.kerberos else ".pair."
        for number, name in enumerate(self.names):
            end = suffix and suffix + name
            common |= {f"dfs.namenode.rpc-address{end}": f"localhost:{self.port + 2 * number}",
                       f"dfs.namenode.http-address{end}": self.web(name), f"dfs.namenode.name.dir{end}": f"{self.directory}/name-{name}"}
        if self.kerberos:
            user, web = {"principal": f"hdfs/localhost@{REALM}", "file": f"{self.directory}/hdfs.keytab"}, f"{self.directory}/HTTP.keytab"
            return common | {"dfs.block.access.token.enable": "true", "ignore.secure.ports.for.testing": "true",
                             "dfs.namenode.kerberos.principal": user["principal"], "dfs.datanode.kerberos.principal": user["principal"],
                             "dfs.namenode.keytab.file": user["file"], "dfs.datanode.keytab.file": user["file"],
                             "dfs.web.authentication.kerberos.principal": f"HTTP/localhost@{REALM}",
                             "dfs.web.authentication.kerberos.keytab": web}
        return common | {"dfs.nameservices": "pair", "dfs.ha.namenodes.pair": "a,b", "dfs.ha.fencing.methods": "shell(/bin/true)",
                         "dfs.client.failover.proxy.provider.pair": f"{SERVERS}.namenode.ha.ConfiguredFailoverProxyProvider",
                         "dfs.namenode.shared.edits.dir": f"file://{self.directory}/shared"}

    def configure(self, file: str, settings: dict[str, str]) -> None:
        lines = "".join(f"<property><name>{name}</name><value>{value}</value></property>\n" for name, value in settings.items())
        (self.directory / "conf" / file).write_text(f"<configuration>\n{lines}</configuration>\n")

    def identity(self, name: str) -> list[str]:
        return [] if self.kerberos else [f"-Ddfs.ha.namenode.id={name}"]

    def run(self, program: str, *arguments: str) -> None:
        done = subprocess.run([*self.java, program, *arguments], env=ENVIRONMENT, capture_output=True, text=True, timeout=PATIENCE,
                              check=False)
        if done.returncode != 0:
            raise AssertionError(f"{program} {' '.join(arguments)}: {done.stdout[-2000:]}{done.stderr[-2000:]}")

    def launch(self, name: str, program: str, *arguments: str) -> None:
        with (self.directory / f"{name}.txt").open("ab") as log:
            self.processes[name] = subprocess.Popen([*self.java, program, *arguments], env=ENVIRONMENT, stdout=log, stderr=log)

    def start_kdc(self) -> None:
        self.launch("kdc", str(ROOT / "tests/interop/stores/Kdc.java"), str(self.directory), str(self.port + 7), "hdfs/localhost",
                    "HTTP/localhost", "etl")
        until("the KDC is ready", lambda: "ready" in (self.directory / "kdc.txt").read_text(), PATIENCE)
        settings = self.directory / "krb5.conf"
        names_as_they_are = "[libdefaults]\n dns_canonicalize_hostname = false\n rdns = false"
        settings.write_text(settings.read_text().replace("[libdefaults]", names_as_they_are))

    def start(self, name: str) -> None:
        """A name node; if there are two, as a standby."""
        self.launch(name, f"{SERVERS}.namenode.NameNode", *self.identity(name))
        until(f"name node {name} answers", lambda: self.answers(name), PATIENCE)

    def start_gateway(self) -> str:
        """HttpFS, with Kerberos. Returns its address."""
        address, conf = f"http://localhost:{self.port + 8}", self.directory / "conf"
        self.configure("httpfs-site.xml", {
            "httpfs.http.hostname": "localhost", "httpfs.http.port": str(self.port + 8), "httpfs.authentication.type": "kerberos",
            "httpfs.authentication.kerberos.principal": f"HTTP/localhost@{REALM}",
            "httpfs.authentication.kerberos.keytab": f"{self.directory}/HTTP.keytab", "httpfs.hadoop.authentication.type": "kerberos",
            "httpfs.hadoop.authentication.kerberos.principal": f"hdfs/localhost@{REALM}",
            "httpfs.hadoop.authentication.kerberos.keytab": f"{self.directory}/hdfs.keytab"})
        jars = fetch_jars(f"hadoop-gateway-{VERSION}", GATEWAY)
        folders = [f"-Dhttpfs.{name}.dir={conf}" for name in ("home", "config", "log", "temp")]
        self.launch("gateway", "-cp", f"{conf}:{jars}/*", *folders, "org.apache.hadoop.fs.http.server.HttpFSServerWebServer")
        status = ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", f"{address}/webhdfs/v1/?op=GETFILESTATUS"]
        until("the gateway answers", lambda: subprocess.run(status, capture_output=True, check=False).stdout == b"401", PATIENCE)
        return address

    def answers(self, name: str) -> bool:
        try:
            self.ask("/", "GETFILESTATUS", name=name)
        except HTTPError as error:
            return error.code == 401 or b"StandbyException" in error.read()
        except OSError:
            return False
        return True

    def kill(self, name: str) -> None:
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def make_active(self, name: str) -> None:
        """The other one is a standby, or dead."""
        self.run("org.apache.hadoop.hdfs.tools.DFSHAAdmin", "-transitionToActive", "--forceactive", name)

    def safe_mode(self, verb: str, name: str) -> None:
        address = f"hdfs://localhost:{self.port + 2 * self.names.index(name)}"
        self.run("org.apache.hadoop.hdfs.tools.DFSAdmin", "-fs", address, "-safemode", verb)

    def ask(self, path: str, operation: str, name: str = "a", **parameters: str) -> bytes:
        """By WebHDFS, without Kerberos."""
        query = urlencode({"op": operation, "user.name": "hdfs"} | parameters)
        with urllib.request.urlopen(f"http://{self.web(name)}/webhdfs/v1{quote(path)}?{query}", timeout=30) as answer:
            return bytes(answer.read())

    def sizes(self, folder: str = "", name: str = "a", **parameters: str) -> dict[str, int]:
        """Of all files below a folder, hidden ones too, by their paths."""
        found: dict[str, int] = {}
        for entry in json.loads(self.ask(folder or "/", "LISTSTATUS", name, **parameters))["FileStatuses"]["FileStatus"]:
            path = f"{folder}/{entry['pathSuffix']}"
            found |= self.sizes(path, name, **parameters) if entry["type"] == "DIRECTORY" else {path: entry["length"]}
        return found

    def files(self, name: str = "a", **parameters: str) -> dict[str, bytes]:
        return {path: self.ask(path, "OPEN", name, **parameters) for path in self.sizes(name=name, **parameters)}

    def stop(self) -> None:
        for name in list(self.processes):
            self.kill(name)
