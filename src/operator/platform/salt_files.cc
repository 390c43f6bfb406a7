#include "salt_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "yaml_text.h"

namespace tributary::platform {
namespace {

// The first line keeps Salt from running the file through Jinja.
File pillar_file(std::string_view path, std::string_view purpose, std::string_view text) {
  return {
      fmt::format("docker/salt/pillar/{}", path),
      fmt::format("#!yaml\n# {} `tributary platform render` wrote it; docs/deploy/salt.md explains it.\n{}",
                  purpose, text)};
}

std::string minions_target(const Cluster& cluster) {
  return yaml_string(fmt::format("L@{}", fmt::join(cluster.hosts, ",")));
}

std::string pillar_secrets(const Cluster& cluster) {
  std::string variables, files;
  for (const Secret& secret : cluster.secrets) {
    std::string key = secret.path;
    std::ranges::replace(key, '/', ':');
    (secret.kind == Secret::Kind::kPassword ? variables : files) +=
        fmt::format("    {}: {}\n", yaml_string(secret.variable), yaml_string(key));
  }
  return fmt::format("  secret_variables:\n{}  secret_files:\n{}", variables, files);
}

// Salt's file server has the folder `config` as a root.
File cluster_pillar(const Description& description, const Cluster& cluster) {
  std::string text = fmt::format("tributary:\n  version: {}\n  config:\n", yaml_string(description.version));
  for (const File& file : cluster_files(description, cluster))
    text += fmt::format("    - {}\n", yaml_string("salt://" + file.path.substr(file.path.find('/') + 1)));
  text += "  zones:\n";
  for (size_t i = 0; i < cluster.hosts.size(); ++i)
    text += fmt::format("    {}: {}\n", yaml_string(cluster.hosts[i]),
                        yaml_string(cluster.zones[i % cluster.zones.size()]));
  if (cluster.is_closed()) text += pillar_secrets(cluster);
  return pillar_file(fmt::format("tributary/clusters/{}.sls", cluster.name), "For the machines of a cluster.",
                     text);
}

}  // namespace

std::vector<File> salt_files(const Description& description) {
  std::vector<File> files;
  std::string top = "base:\n  '*_master': [tributary.platform]\n", platform = "tributary:\n  clusters:\n";
  std::string groups = "nodegroups:\n";
  for (const Cluster& cluster : description.clusters) {
    files.push_back(cluster_pillar(description, cluster));
    top += fmt::format("  ? {}\n  : [{}]\n", minions_target(cluster),
                       yaml_string("tributary.clusters." + cluster.name));
    groups += fmt::format("  {}: {}\n", yaml_string("tributary-" + cluster.name), minions_target(cluster));
    platform += fmt::format("    - name: {}\n      hosts:\n", yaml_string(cluster.name));
    for (const std::string& host : cluster.hosts)
      platform += fmt::format("        - {}\n", yaml_string(host));
  }
  files.push_back(pillar_file("top.sls", "Who gets which pillar.", top));
  files.push_back(pillar_file("tributary/platform.sls", "For the orchestration.", platform));
  files.push_back(pillar_file("nodegroups.conf", "For the master: who gets which secrets.", groups));
  return files;
}

}  // namespace tributary::platform
