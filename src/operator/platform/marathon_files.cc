#include "marathon_files.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/crypto/hash.h"

namespace tributary::platform {
namespace {

using AppJson = nlohmann::ordered_json;

constexpr std::string_view kMesosSandbox = "/mnt/mesos/sandbox";
constexpr int64_t kFoundingTasks = 3;
// A broker that hangs does not wait for this; see main/safe_stop.h.
constexpr int kSafeStopHours = 24;
constexpr int kHandoverSeconds = 330;

// Gives the fields their order, too.
constexpr std::string_view kAppSkeleton = R"({
  "id": "", "instances": 0, "cpus": 0, "mem": 0, "user": "nobody", "args": [], "fetch": [],
  "container": {
    "type": "MESOS", "docker": {},
    "volumes": [{"containerPath": "data", "mode": "RW", "persistent": {"type": "mount"}}]
  },
  "networks": [{"mode": "host"}], "requirePorts": true, "portDefinitions": [],
  "constraints": [["@hostname", "UNIQUE"]],
  "healthChecks": [{
    "protocol": "MESOS_HTTP", "path": "/healthz", "portIndex": 3, "delaySeconds": 2,
    "gracePeriodSeconds": 60, "intervalSeconds": 5, "timeoutSeconds": 3, "maxConsecutiveFailures": 6
  }],
  "readinessChecks": [{
    "name": "serving", "protocol": "HTTP", "path": "/readyz", "portName": "admin",
    "intervalSeconds": 5, "timeoutSeconds": 3, "httpStatusCodesForReady": [200]
  }],
  "taskKillGracePeriodSeconds": 0,
  "upgradeStrategy": {"minimumHealthCapacity": 1, "maximumOverCapacity": 0},
  "unreachableStrategy": "disabled", "backoffSeconds": 1, "backoffFactor": 1.5, "maxLaunchDelaySeconds": 30
})";

// What is short stands on one line.
std::string app_text(const AppJson& json, size_t indent = 0) {
  constexpr size_t kWidth = 110;
  if (!json.is_structured()) return json_text(json);
  std::vector<std::string> parts;
  parts.reserve(json.size());
  for (const auto& item : json.items()) {
    const std::string key = json.is_object() ? json_text(AppJson(item.key())) + ": " : "";
    parts.push_back(key + app_text(item.value(), indent + 2));
  }
  const std::string_view brackets = json.is_object() ? "{}" : "[]";
  std::string line = fmt::format("{}{}{}", brackets[0], fmt::join(parts, ", "), brackets[1]);
  if (indent + line.size() <= kWidth) return line;
  const std::string margin(indent, ' '), separator = ",\n  " + margin;
  return fmt::format("{0}\n  {1}{2}\n{1}{3}", brackets[0], margin, fmt::join(parts, separator), brackets[1]);
}

void add_app_option(AppJson& app, std::string_view option, const std::string& value) {
  app["args"].push_back(option);
  app["args"].push_back(value);
}

// Marathon restarts nothing for new content behind the same address.
void add_app_file(AppJson& app, const std::string& artifacts, const File& file) {
  const std::string name = file_name(file.path), hash = crypto::sha256_hex(file.text).substr(0, 12);
  app["fetch"].push_back({{"uri", fmt::format("{}/{}?v={}", artifacts, file.path, hash)},
                          {"destPath", name},
                          {"extract", false}});
  add_app_option(app, "--config", fmt::format("{}/{}", kMesosSandbox, name));
}

// The ports of an app with volumes can never change, so two are reserved for later.
void add_app_ports(AppJson& app, const std::string& vip) {
  constexpr std::pair<const char*, int> kPorts[] = {
      {"clients", kClientsPort}, {"internal", kInternalPort}, {"controller", kControllerPort},
      {"admin", kAdminPort},     {"tls", kTlsPort},           {"outside", kOutsidePort}};
  for (const auto& [name, port] : kPorts)
    app["portDefinitions"].push_back({{"port", port}, {"name", name}, {"protocol", "tcp"}});
  app["portDefinitions"][0]["labels"]["VIP_0"] = fmt::format("/{}:{}", vip, kClientsPort);
}

// The agents of DC/OS do not offer the registry's usual port, so only the virtual address has it.
void add_registry_port(AppJson& app, const Cluster& cluster, const std::string& vip) {
  constexpr int kHostPort = 9081;
  const auto listen = std::ranges::find(cluster.settings, "schema.registry.listen", &Declaration::name);
  if (listen == cluster.settings.end() || listen->fields.text.find("PORT_SCHEMAS") == std::string::npos)
    return;
  app["portDefinitions"].push_back({{"port", kHostPort}, {"name", "schemas"}, {"protocol", "tcp"}});
  app["portDefinitions"].back()["labels"]["VIP_1"] = fmt::format("/{}:{}", vip, kSchemasPort);
}

void close_app(AppJson& app, const std::vector<Secret>& secrets) {
  app["healthChecks"][0]["protocol"] = "MESOS_HTTPS";
  app["readinessChecks"][0]["protocol"] = "HTTPS";
  for (const Secret& secret : secrets) {
    const std::string name = file_name(secret.path);
    app["secrets"][name]["source"] = secret.path;
    if (secret.kind == Secret::Kind::kPassword) {
      app["env"][secret.variable]["secret"] = name;
    } else {
      app["env"][secret.variable] = fmt::format("{}/secrets/{}", kMesosSandbox, name);
      app["container"]["volumes"].push_back({{"containerPath", "secrets/" + name}, {"secret", name}});
    }
  }
}

AppJson founding_app(const Description& description, const Cluster& cluster, const std::string& group) {
  auto app = read_json<AppJson>(kAppSkeleton);
  app["id"] = group + "/broker";
  app["instances"] = kFoundingTasks;
  app["cpus"] = cluster.size.cpus;
  app["mem"] = cluster.size.memory_mib;
  app["container"]["docker"]["image"] = description.image + ":" + description.version;
  app["container"]["volumes"][0]["persistent"]["size"] = cluster.size.disk_mib;
  for (const File& file : cluster_files(description, cluster)) add_app_file(app, description.artifacts, file);
  add_app_option(
      app, "--set",
      fmt::format("controller.quorum.bootstrap.servers=_controller._broker-{}-{}._tcp.marathon.mesos",
                  cluster.name, description.name));
  add_app_option(app, "--set", "readiness.catch.up.timeout.ms=365d");
  add_app_option(app, "--set", fmt::format("safe.shutdown.timeout.ms={}h", kSafeStopHours));
  app["taskKillGracePeriodSeconds"] = 3600 * kSafeStopHours + kHandoverSeconds;
  const std::string vip = description.name + "-" + cluster.name;
  add_app_ports(app, vip);
  add_registry_port(app, cluster, vip);
  if (!cluster.region.empty())
    app["constraints"].push_back(AppJson::array({"@region", "IS", cluster.region}));
  app["constraints"].push_back(AppJson::array({"@zone", "GROUP_BY", std::to_string(cluster.zones.size())}));
  if (cluster.is_closed()) close_app(app, cluster.secrets);
  return app;
}

// A cluster forms only while DNS lists exactly its controllers, so further brokers are an app of their own.
AppJson further_app(AppJson app, const Cluster& cluster, const std::string& group) {
  const AppJson founders = app["id"];
  app["id"] = group + "/more-brokers";
  app["instances"] = cluster.size.brokers - kFoundingTasks;
  app["dependencies"].push_back(founders);
  return app;
}

}  // namespace

std::vector<File> marathon_files(const Description& description) {
  std::vector<File> files;
  for (const Cluster& cluster : description.clusters) {
    const std::string id = fmt::format("/{}/{}", description.name, cluster.name);
    const AppJson app = founding_app(description, cluster, id);
    AppJson group = {{"id", id}, {"apps", AppJson::array({app})}};
    if (cluster.size.brokers > kFoundingTasks) group["apps"].push_back(further_app(app, cluster, id));
    files.push_back({fmt::format("docker/marathon/{}.json", cluster.name), app_text(app) + "\n"});
    files.push_back({fmt::format("docker/marathon/groups/{}.json", cluster.name), app_text(group) + "\n"});
  }
  return files;
}

}  // namespace tributary::platform
