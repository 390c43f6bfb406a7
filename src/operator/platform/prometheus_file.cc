#include "prometheus_file.h"

#include <fmt/format.h>

#include "reader.h"
#include "tributary/base/endpoint.h"
#include "yaml_text.h"

namespace tributary::platform {
namespace {

// Each cluster has a login of its own, and so a job.
std::string scrape_job(const Cluster& cluster) {
  std::string job = fmt::format("  - job_name: tributary-{}\n", cluster.title);
  if (cluster.is_closed())
    job += fmt::format("    scheme: https\n    tls_config: {{ca_file: secrets/{}}}\n",
                       cluster.secret(kTruststoreVariable).path);
  job += fmt::format(
      "    basic_auth: {{username: monitor, password_file: secrets/{}}}\n",
      cluster.is_closed() ? cluster.secret(password_variable("monitor")).path : "monitor-password");
  job += "    static_configs:\n      - labels: {job: tributary}\n";
  std::vector<std::string> targets;
  targets.reserve(cluster.hosts.size());
  for (const std::string& host : cluster.hosts) targets.push_back(join_address(host, kAdminPort));
  return job + yaml_entry("targets", list_node(targets), 8);
}

}  // namespace

File prometheus_file(const Description& description) {
  File file{
      "docker/monitoring/prometheus.yaml",
      "# Scrapes all brokers of the platform. `tributary platform render` wrote it. Put rules.yaml beside "
      "it, and a folder `secrets` with\n# the files that it names.\n"
      "global: {scrape_interval: 15s}\nrule_files: [rules.yaml]\nscrape_configs:\n"};
  for (const Cluster& cluster : description.clusters) file.text += scrape_job(cluster);
  return file;
}

}  // namespace tributary::platform
