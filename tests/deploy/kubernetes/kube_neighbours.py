"""What runs beside the brokers in Kubernetes: Prometheus, and the services of the chart docker/helm/tributary-service."""
import base64
import json
from typing import Any

from harness.deploy import workloads
from harness.deploy.machines import run, wait_for
from kube_cluster import Kubernetes, get, is_ready
from kube_release import CHARTS, PATIENCE


class Deployment:
    """A workloads.Service."""

    def __init__(self, cluster: Kubernetes, service: str, bootstrap: str, secret: str) -> None:
        self._cluster, self._name = cluster, service
        self._values = {"service": service, "bootstrapServers": bootstrap, "login": {"user": "admin", "secret": secret},
                        "env": workloads.TEST_ENVIRONMENT}

    def _pods(self) -> list[dict[str, Any]]:
        return get("pods", f"--selector=app.kubernetes.io/instance={self._name}")

    def scale(self, instances: int) -> None:
        run("helm", "upgrade", "--install", self._name, CHARTS / "tributary-service", "--wait", "--values=-",
            input=json.dumps(self._values | {"replicas": instances}))
        wait_for(f"{instances} pods of {self._name}", lambda: list(map(is_ready, self._pods())) == [True] * instances, PATIENCE, 1)

    def kill_one(self) -> None:
        self._cluster.kill(self._pods()[0])

    def addresses(self) -> list[str]:
        return [f"{pod['status']['podIP']}:8080" for pod in self._pods() if is_ready(pod)]


def _scrape_job(cluster: Kubernetes, objects: dict[str, Any]) -> dict[str, Any]:
    """Translates the ServiceMonitor, as the Prometheus operator would."""
    def secret(place: dict[str, str]) -> str:
        found = objects["Secret"] if objects["Secret"]["metadata"]["name"] == place["name"] else get("secret", place["name"])
        return base64.b64decode(found["data"][place["key"]]).decode()
    monitor = objects["ServiceMonitor"]["spec"]
    [endpoint] = monitor["endpoints"]
    (cluster.folder / "scraped.crt").write_text(secret(endpoint["tlsConfig"]["ca"]["secret"]))
    labels = ",".join(f"{key}={value}" for key, value in monitor["selector"]["matchLabels"].items())
    return {"job_name": "tributary", "scheme": endpoint["scheme"], "scrape_interval": endpoint["interval"],
            "tls_config": {"ca_file": "scraped.crt", "server_name": endpoint["tlsConfig"]["serverName"]},
            "basic_auth": {field: secret(place) for field, place in endpoint["basicAuth"].items()},
            "kubernetes_sd_configs": [{"role": "endpoints", "kubeconfig_file": cluster.variables["KUBECONFIG"],
                                       "selectors": [{"role": "endpoints", "label": labels}]}],
            "relabel_configs": [{"action": "keep", "source_labels": ["__meta_kubernetes_endpoint_port_name"], "regex": endpoint["port"]},
                                *({"source_labels": one["sourceLabels"], "separator": one["separator"], "target_label": one["targetLabel"]}
                                  for one in endpoint["relabelings"])]}


class Prometheus:
    """`objects` has the chart's objects for monitoring, by kind."""

    def __init__(self, cluster: Kubernetes, objects: dict[str, Any]) -> None:
        (cluster.folder / "rules.yml").write_text(json.dumps(objects["PrometheusRule"]["spec"]))
        (cluster.folder / "prometheus.yml").write_text(json.dumps(
            {"global": {"evaluation_interval": "2s"}, "rule_files": ["rules.yml"], "scrape_configs": [_scrape_job(cluster, objects)]}))
        self._process = cluster.spawn("prometheus --web.listen-address 127.0.0.1:9090")

    def close(self) -> None:
        self._process.kill()
        self._process.wait()

    def _ask(self, path: str, *options: str) -> dict[str, Any]:
        assert self._process.poll() is None, "Prometheus has ended"
        answer = run("curl", "--fail", "--noproxy", "*", *options, f"http://127.0.0.1:9090/api/v1/{path}", check=False).stdout
        return json.loads(answer)["data"] if answer else {}

    def instances(self, query: str) -> set[str]:
        return {one["metric"].get("instance", "") for one in self._ask("query", "--data-urlencode", f"query={query}").get("result", [])}

    def rules(self) -> list[dict[str, Any]]:
        return [rule for group in self._ask("rules")["groups"] for rule in group["rules"]]
