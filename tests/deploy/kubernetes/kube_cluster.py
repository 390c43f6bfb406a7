"""A real Kubernetes in the sandbox of machines.py: the control plane beside the bridge, and four nodes in three zones.

Its DNS keeps answers for 30 seconds, as that of kubeadm does. The sandbox reaches pods, Services and their names.
"""
import concurrent.futures
import json
import os
import secrets
import subprocess
from pathlib import Path
from typing import Any

from harness.deploy import cache, image, machines
from harness.deploy.machines import BRIDGE, Machine, run, wait_for

# Later kubelets refuse cgroup v1.
PACKAGES = ["kubernetes-server=1.34.3", "kubernetes-node=1.34.3", "kubernetes-client=1.34.3", "etcd=3.4.16", "coredns=1.8.4",
            "prometheus=2.34.0"]
ZONES = {1: "zone-1", 2: "zone-2", 3: "zone-3", 4: "zone-1"}
VOLUMES_A_NODE = 16
SERVICES, PODS = "10.79.0.0/24", "10.78.0.0/16"
PAUSE = "localhost/pause:1"
# A kubelet would set these for the whole computer. It gets plain files in their place.
KERNEL = {"vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
          "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000}
CONTAINERD = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE}"
restrict_oom_score_adj = true
cni.bin_dir = "/usr/lib/cni"
"""
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
    "cgroupDriver": "cgroupfs", "failSwapOn": False, "oomScoreAdj": 0, "maxOpenFiles": 20000, "syncFrequency": "10s",
    "clusterDNS": [BRIDGE], "clusterDomain": "cluster.local", "resolvConf": "", "imageGCHighThresholdPercent": 100,
    "evictionHard": {"memory.available": "100Mi"}}


def kubectl(*words: object, **how: Any) -> str:
    return run("kubectl", *words, **how).stdout


def get(*words: object) -> Any:
    """One object, or a list of them; None if the one does not exist."""
    found = json.loads(kubectl("get", *words, "--output=json", check=False) or "null")
    return found and found.get("items", found)


def apply(*objects: dict[str, Any]) -> None:
    kubectl("apply", "--server-side", "--filename=-", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def is_ready(thing: dict[str, Any] | None) -> bool:
    """Of a pod or node."""
    return bool(thing) and "deletionTimestamp" not in thing["metadata"] and any(
        (one["type"], one["status"]) == ("Ready", "True") for one in thing["status"].get("conditions", []))


def _pause_image() -> image.Image:
    source = "#include <unistd.h>\nint main() { for (;;) pause(); }"

    def make(folder: Path) -> None:
        folder.mkdir()
        run("gcc", "-static", "-xc", "-", "-o", folder / "pause", input=source)
        (folder / "Dockerfile").write_text('FROM scratch\nCOPY pause /\nENTRYPOINT ["/pause"]\n')
    folder = cache.cached("pause", [source], make)
    return image.build(PAUSE, folder / "Dockerfile", {"pause": folder / "pause"})


def _route(network: str, number: int) -> list[str]:
    return ["ip", "route", "add", network, "via", machines.address(number)]


class Kubernetes:
    """Make it outside the sandbox, and start it inside."""

    def __init__(self) -> None:
        self._programs, self._clients = cache.conda_forge("kubernetes", PACKAGES), cache.client_programs()
        self._root = machines.system(["containerd", "runc", "containernetworking-plugins", "iptables", "conntrack"])
        self._pause = _pause_image()
        self.nodes: dict[str, Machine] = {}

    def start(self) -> None:
        self.folder = machines.sandbox_folder() / "kubernetes"
        self.folder.mkdir(mode=0o700)
        self.variables = {"KUBECONFIG": str(self.folder / "config"), "KUBECACHEDIR": str(self.folder / "cache"),
                          "PATH": f"{image.BIN}:{self._clients}:{self._programs}:{os.environ['PATH']}"}
        os.environ.update(self.variables)
        self._write_credentials()
        self._start_control_plane()
        self.nodes = {node.name: node for node in map(self._start_node, ZONES)}
        run(*_route(SERVICES, 4))
        self.load(self._pause)
        apply({"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner",
               "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
               "volumeBindingMode": "WaitForFirstConsumer", "allowVolumeExpansion": True},
              *(self._volume(node, number) for node in self.nodes.values() for number in range(VOLUMES_A_NODE)))
        wait_for("the nodes", lambda: sum(is_ready(node) and not node["spec"].get("taints") for node in get("nodes")) == len(ZONES))
        wait_for("the default account", lambda: get("serviceaccount", "default"))
        kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")

    def load(self, built: image.Image) -> None:
        """Gives the nodes the image localhost/X, also as X and as registry.example/X, which the shipped files name."""
        short = built.name.removeprefix("localhost/")
        archive = self.folder / "image.tar"
        built.save(archive, [built.name, short, f"registry.example/{short}"])

        def give(node: Machine) -> None:
            with archive.open() as content:
                subprocess.run([*node.enter(), "ctr", "--namespace=k8s.io", "images", "import", "-"], stdin=content,
                               stdout=subprocess.DEVNULL, check=True)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(give, self.nodes.values()))

    def kill(self, pod: dict[str, Any]) -> None:
        """SIGKILL for its container. Returns when another one has started."""
        [old] = pod["status"]["containerStatuses"]
        container = old["containerID"].removeprefix("containerd://")
        self.nodes[pod["spec"]["nodeName"]].run("ctr", "--namespace=k8s.io", "tasks", "kill", "--signal=KILL", container)
        wait_for("the container to restart",
                 lambda: get("pod", pod["metadata"]["name"])["status"]["containerStatuses"][0]["restartCount"] > old["restartCount"])

    def spawn(self, command: str) -> subprocess.Popen[bytes]:
        """Runs it in the folder, where its log is, too."""
        with (self.folder / f"{command.split()[0]}.log").open("w") as log:
            return subprocess.Popen(command.split(), cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _write_credentials(self) -> None:
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
            "-keyout", self.folder / "key.pem", "-out", self.folder / "cert.pem", "-addext", f"subjectAltName=IP:{BRIDGE},IP:10.79.0.1")
        token = secrets.token_hex(16)
        (self.folder / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
        (self.folder / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": "test", "user": {"token": token}}],
            "clusters": [{"name": "test", "cluster": {"server": f"https://{BRIDGE}:6443", "certificate-authority": "cert.pem"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))

    def _start_control_plane(self) -> None:
        self.spawn("etcd --data-dir /run/etcd")
        self.spawn(f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address {BRIDGE} --tls-cert-file cert.pem
            --tls-private-key-file key.pem --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer test
            --service-account-key-file cert.pem --service-account-signing-key-file key.pem --service-cluster-ip-range {SERVICES}
            --kubelet-preferred-address-types InternalIP --feature-gates PodTopologyLabelsAdmission=true""")
        wait_for("the API server", lambda: kubectl("get", "--raw=/readyz", check=False) == "ok")
        client = "--kubeconfig config --secure-port 0 --leader-elect=false"
        self.spawn(f"kube-controller-manager {client} --root-ca-file cert.pem --flex-volume-plugin-dir flex --kube-api-qps 100")
        self.spawn(f"kube-scheduler {client}")
        (self.folder / "Corefile").write_text(
            f". {{\n bind {BRIDGE}\n kubernetes cluster.local {{\n  kubeconfig config test\n  ttl 30\n }}\n cache 30\n}}\n")
        self.spawn("coredns")

    def _start_node(self, number: int) -> Machine:
        disk = machines.sandbox_folder() / f"disk-{number}"
        binds = {f"/var/lib/{name}": disk / name for name in ("containerd", "kubelet", "volumes")}
        for folder in binds.values():
            folder.mkdir(parents=True)
        network = {"type": "ptp", "ipam": {"type": "host-local", "subnet": f"10.78.{number}.0/24", "routes": [{"dst": "10.76.0.0/14"}]}}
        files = {f"/proc/sys/{name}": str(value) for name, value in KERNEL.items()} | {
            "/etc/containerd/config.toml": CONTAINERD, "/etc/kubelet.json": json.dumps(KUBELET),
            "/etc/cni/net.d/pods.conflist": json.dumps({"cniVersion": "0.4.0", "name": "pods", "plugins": [network]})}
        for path, text in files.items():
            binds[path] = disk / Path(path).name
            binds[path].write_text(text)
        node = Machine(number, self._root, binds | {"/opt/kubernetes": self._programs.parent, "/etc/kubernetes": self.folder}).start()
        node.run("sysctl", "net.ipv4.ip_forward=1", "net.ipv4.conf.all.send_redirects=0", "net.ipv4.conf.eth0.send_redirects=0")
        node.run("ip", "route", "add", SERVICES, "dev", "eth0")
        for other in ZONES.keys() - {number}:
            node.run(*_route(f"10.78.{other}.0/24", other))
        run(*_route(f"10.78.{number}.0/24", number))
        for program, options in {
                "kubelet": f"--config /etc/kubelet.json --node-ip {node.address} --node-labels topology.kubernetes.io/zone={ZONES[number]}",
                "kube-proxy": f"""--cluster-cidr {PODS} --oom-score-adj 0 --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0
                                  --conntrack-tcp-timeout-close-wait 0"""}.items():
            node.run("systemd-run", f"--unit={program}", f"/opt/kubernetes/bin/{program}", "--kubeconfig=/etc/kubernetes/config",
                     *options.split())
        return node

    @staticmethod
    def _volume(node: Machine, number: int) -> dict[str, Any]:
        path = f"/var/lib/volumes/{number}"
        node.path(f"{path}/lost+found").mkdir(mode=0o700, parents=True)
        place = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}]}
        return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"{node.name}-{number}"},
                "spec": {"capacity": {"storage": "1Ti"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "local",
                         "local": {"path": path}, "nodeAffinity": {"required": {"nodeSelectorTerms": [place]}}}}
