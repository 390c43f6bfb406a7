#include "cluster_files.h"

#include <fmt/format.h>

#include "steps.h"
#include "tributary/base/endpoint.h"
#include "yaml_text.h"

namespace tributary::platform {
namespace {

constexpr std::string_view kRegionTemplate =
    R"(# The cluster {cluster}. All its brokers read this file, and the first three are its controllers, too.
# `tributary platform render` wrote it; docs/deploy/platform.md explains it.
region: {region}
cluster.id: {id}
process.roles: broker,controller
controller.listener.names: CONTROLLER
# Marathon and Kubernetes replace these addresses by names of their own.
{controllers}
# Marathon hands out the ports, and gives the HOST that the broker advertises. Elsewhere it advertises the name of its machine.
listeners:
  - {{name: CLIENTS, port: '${{PORT_CLIENTS:-{clients}}}'}}
  - {{name: INTERNAL, port: '${{PORT_INTERNAL:-{internal}}}'}}
  - {{name: CONTROLLER, port: '${{PORT_CONTROLLER:-{controller}}}'}}
inter.broker.listener.name: INTERNAL

# Only the probes need no login. The variables have NAME:PASSWORD for each user, and the file with key and certificate for HTTPS.
admin.listen: 0.0.0.0:${{PORT_ADMIN:-{admin}}}
admin.anonymous.role: none
admin.users.view: ${{ADMIN_VIEWERS:-}}
admin.users.operate: ${{ADMIN_OPERATORS:-}}
admin.ssl.keystore.location: ${{ADMIN_KEYSTORE:-}}

# The replicas of a partition stand in different zones, and consumers read the one in theirs. The machine knows its zone.
rack.discovery: require
replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector

# A write with acks=all needs min.insync.replicas zones.
default.replication.factor: {replicas}
min.insync.replicas: {needed}
auto.create.topics.enable: false
log.dirs: ${{MESOS_SANDBOX:-/var/lib/tributary}}/data/logs
)";

constexpr std::string_view kClosedTemplate =
    R"(# Closes the cluster {cluster}: TLS and SCRAM on all listeners, access rules, and HTTPS on the admin port. Give it as a second
# --config after {cluster}.yaml. `tributary platform render` wrote it; docs/deploy/platform.md explains the variables.
listener.security.protocol.map: CLIENTS:SASL_SSL,INTERNAL:SASL_SSL,CONTROLLER:SASL_SSL
ssl.keystore.location: ${{TLS_KEYSTORE}}
ssl.truststore.location: ${{TLS_TRUSTSTORE}}
admin.ssl.keystore.location: ${{TLS_KEYSTORE}}
admin.users.view: monitor:${{MONITOR_PASSWORD}} ${{ADMIN_VIEWERS:-}}
admin.users.operate: admin:${{ADMIN_PASSWORD}} ${{ADMIN_OPERATORS:-}}

# The brokers log in as `node`, or as `node2` after a change of their password. Operators log in as `admin`.
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:node;User:node2;User:admin
sasl.enabled.mechanisms: SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol: SCRAM-SHA-512
sasl.mechanism.controller.protocol: SCRAM-SHA-512
sasl.scram.initial.users: {node}="${{NODE_PASSWORD}}" admin="${{ADMIN_PASSWORD}}"
listener.name.clients.{login}
listener.name.internal.{login}
listener.name.controller.{login}
)";

constexpr std::string_view kNodeLogin = R"(scram-sha-512.sasl.jaas.config: >-
  org.apache.kafka.common.security.scram.ScramLoginModule required username="{}" password="${{NODE_PASSWORD}}";)";

class FileWriter {
 public:
  FileWriter(std::string path, const Cluster& cluster) : cluster_(cluster), file_{{std::move(path), {}}} {}

  // Leaves out the settings that the description has, with their indented lines.
  void add_defaults(std::string_view text) {
    bool is_replaced = false;
    while (!text.empty()) {
      const std::string_view line = text.substr(0, text.find('\n') + 1);
      if (!line.starts_with(' '))
        is_replaced =
            std::ranges::count(cluster_.settings, line.substr(0, line.find(':')), &Declaration::name) != 0;
      if (!is_replaced) add(line, cluster_.position);
      text.remove_prefix(line.size());
    }
  }

  void add_map(std::string_view head, const std::vector<Declaration>& entries, size_t indent = 2) {
    if (!entries.empty()) add(fmt::format("\n{}\n", head), entries.front().fields.position);
    for (const auto& [name, fields] : entries) add(yaml_entry(name, fields, indent), fields.position);
  }

  void add_list(std::string_view head, const std::vector<YamlNode>& items) {
    if (!items.empty()) add(fmt::format("\n{}\n", head), items.front().position);
    std::set<std::string> lines;
    for (const YamlNode& item : items) {
      const auto [line, fresh] = lines.insert(fmt::format("  - {}\n", yaml_line(item)));
      if (fresh) add(*line, item.position);
    }
  }

  TracedFile take() { return std::move(file_); }

 private:
  void add(std::string_view lines, Position origin) {
    file_.text += lines;
    file_.origins.insert(file_.origins.end(), static_cast<size_t>(std::ranges::count(lines, '\n')), origin);
  }

  const Cluster& cluster_;
  TracedFile file_;
};

TracedFile region_file(const Cluster& cluster) {
  std::string controllers = "controller.quorum.bootstrap.servers:\n";
  for (size_t i = 0; i < 3; ++i)
    controllers += fmt::format("  - {}\n", yaml_string(join_address(cluster.hosts[i], kControllerPort)));
  FileWriter file(fmt::format("config/regions/{}.yaml", cluster.name), cluster);
  file.add_defaults(fmt::format(
      kRegionTemplate, fmt::arg("cluster", cluster.name), fmt::arg("region", yaml_string(cluster.title)),
      fmt::arg("id", yaml_string(cluster.id)), fmt::arg("controllers", controllers),
      fmt::arg("clients", kClientsPort), fmt::arg("internal", kInternalPort),
      fmt::arg("controller", kControllerPort), fmt::arg("admin", kAdminPort),
      fmt::arg("replicas", cluster.replicas), fmt::arg("needed", (cluster.replicas + 1) / 2)));
  if (cluster.schema_ids && !cluster.is_closed())
    file.add_defaults("schema.registry.anonymous.role: operate\n");
  file.add_map("# The archive and the settings of the description.", cluster.settings, 0);
  file.add_map(
      "# The cluster creates what is missing, and never deletes anything because of a file.\ntopics:",
      cluster.topics);
  if (!cluster.is_closed()) file.add_list("quotas:", cluster.quotas);
  file.add_map(
      "# Each link copies from another cluster, and runs in the brokers here. It logs in if the variable "
      "with "
      "its password is set.\nlinks:",
      cluster.links);
  return file.take();
}

YamlNode link_credentials(const Cluster& source, const Cluster& target) {
  return map_node({{"hosts", list_node(source.names)},
                   {"security.protocol", text_node("SASL_SSL")},
                   {"ssl.truststore.location", text_node("${TLS_TRUSTSTORE}")},
                   {"sasl.mechanism", text_node("SCRAM-SHA-512")},
                   {"sasl.username", text_node(link_user(target))},
                   {"sasl.password", text_node(fmt::format("${{{}}}", link_variable(source.name)))}},
                  source.position);
}

std::string registry_users(const Cluster& cluster) {
  std::string users;
  for (const Declaration& user : cluster.users) {
    if (!user.name.starts_with(kLinkUserPrefix))
      users += fmt::format(" {}:${{{}}}", user.name, password_variable(user.name));
  }
  return users.empty() ? "" : fmt::format("schema.registry.users:{}\n", users);
}

TracedFile closed_file(const Description& description, const Cluster& cluster) {
  FileWriter file(fmt::format("config/closed/{}-closed.yaml", cluster.name), cluster);
  file.add_defaults(fmt::format(kClosedTemplate, fmt::arg("cluster", cluster.name),
                                fmt::arg("node", cluster.node_user),
                                fmt::arg("login", fmt::format(kNodeLogin, cluster.node_user))));
  if (cluster.schema_ids) file.add_defaults(registry_users(cluster));
  file.add_map("users:", cluster.users);
  file.add_list("acls:", cluster.acls);
  file.add_list("quotas:", cluster.quotas);
  std::vector<Declaration> credentials;
  credentials.reserve(cluster.links.size());
  for (const Declaration& link : cluster.links)
    credentials.push_back({link.name, link_credentials(*description.find(link.name), cluster)});
  file.add_map("# The logins of the links. Each is sent only to its hosts.\ntributary.credentials:",
               credentials);
  return file.take();
}

}  // namespace

std::vector<TracedFile> traced_cluster_files(const Description& description, const Cluster& cluster) {
  std::vector files = {region_file(cluster)};
  if (cluster.is_closed()) files.push_back(closed_file(description, cluster));
  return files;
}

config::LoadResult load_files(const Cluster& cluster, const std::vector<TracedFile>& files,
                              config::Declarations& declarations) {
  config::Sources sources;
  for (const TracedFile& file : files) sources.yaml_files.push_back(file.path);
  std::set<std::string_view> variables;
  for (const Secret& secret : cluster.secrets) variables.insert(secret.variable);
  const auto read_file = [&](const std::string& path) -> Result<std::string> {
    const auto found = std::ranges::find(files, path, &File::path);
    return found == files.end() ? "placeholder" : found->text;
  };
  const auto environment = [&](const std::string& name) {
    return variables.contains(name) ? std::optional<std::string>("placeholder") : std::nullopt;
  };
  config::Surroundings surroundings{read_file, environment};
  surroundings.advice_on_unset_variable =
      "; list it in secrets.variables, or give it a default: ${NAME:-VALUE}";
  return config::load(sources, surroundings, declarations);
}

Result<link::LinkDefinition> link_in(const config::Values& values, const std::string& name) {
  return link::parse_link(name, values.get_string(fmt::format("{}{}", link::kLinkConfigPrefix, name)));
}

std::vector<File> cluster_files(const Description& description, const Cluster& cluster) {
  const auto files = traced_cluster_files(description, cluster);
  return {files.begin(), files.end()};
}

}  // namespace tributary::platform
