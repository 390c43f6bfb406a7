#include "kafka_variables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "bitnami_security.h"
#include "tributary/base/properties.h"
#include "tributary/base/text.h"
#include "tributary/config/providers.h"

namespace tributary::config {
namespace {

constexpr std::string_view kKafkaPrefix = "KAFKA_", kBitnamiPrefix = "KAFKA_CFG_";
constexpr std::string_view kSecretsFolder = "/etc/kafka/secrets/";

struct Variable {
  std::string name, setting, value;
};

// `_` stands for a dot, `__` for an underscore, and `___` for a dash.
std::string setting_named_by(std::string_view variable) {
  if (variable == "CLUSTER_ID" || variable == "KAFKA_KRAFT_CLUSTER_ID") return "cluster.id";
  variable.remove_prefix((variable.starts_with(kBitnamiPrefix) ? kBitnamiPrefix : kKafkaPrefix).size());
  std::string name = to_lower(variable);
  std::ranges::replace(name, '_', '.');
  re2::RE2::GlobalReplace(&name, R"(\.\.\.)", "-");
  re2::RE2::GlobalReplace(&name, R"(\.\.)", "_");
  re2::RE2::Replace(&name, R"(^listener\.name\.sasl\.(ssl|plaintext)\.)", R"(listener.name.sasl_\1.)");
  return name;
}

// KAFKA_CFG_ comes last, so it wins.
std::vector<Variable> kafka_variables(const Surroundings& surroundings) {
  std::vector<Variable> variables;
  for (const std::string& name : surroundings.variable_names()) {
    if (name.starts_with(kKafkaPrefix) || name == "CLUSTER_ID")
      variables.push_back({name, setting_named_by(name), surroundings.environment(name).value_or("")});
  }
  std::ranges::sort(variables, {}, [](const Variable& one) {
    return std::pair(one.name.starts_with(kBitnamiPrefix), one.name);
  });
  return variables;
}

// Confluent's and Apache's variables for TLS name files of one folder. Returns false for any other variable.
bool resolve_secret(Variable& variable, const Surroundings& surroundings, Collector& collector) {
  static const re2::RE2 kSecret(
      R"(((?:listener\.name\.[^.]+\.)?ssl\.(?:key|keystore|truststore))\.(filename|credentials))");
  std::string store, kind;
  if (!re2::RE2::FullMatch(variable.setting, kSecret, &store, &kind)) return false;
  const std::string path = std::string(kSecretsFolder) + variable.value;
  variable.setting = store + (kind == "filename" ? ".location" : ".password");
  variable.value = path;
  if (kind == "filename") return true;
  const auto password = read_text(path, surroundings);
  if (!password) collector.error(variable.name, password.error().message);
  variable.value = trim(password.value_or(""), "\r\n");
  return true;
}

// Returns false if the variable is no setting, and has been dealt with.
bool is_for_a_setting(const Variable& variable, std::vector<std::string>& meaningless, Collector& collector) {
  static const re2::RE2 kOfJava(
      "KAFKA_(HEAP_OPTS|JMX_.*|JVM_.*|GC_LOG_OPTS|LOG4J_.*|TOOLS_LOG4J_.*|VERSION|HOME|ENABLE_KRAFT|INITIAL_"
      "CONTROLLERS)");
  static const re2::RE2 kOfKubernetes(R"(KAFKA_(.*_)?(SERVICE_(HOST|PORT.*)|PORT_\d+_.*))");
  if (variable.name == "KAFKA_OPTS" || is_for_bitnami_security(variable.name))
    return false;  // other code reads these
  if (re2::RE2::FullMatch(variable.name, kOfKubernetes) || variable.value.starts_with("tcp://")) return false;
  if (re2::RE2::FullMatch(variable.name, kOfJava)) return meaningless.push_back(variable.name), false;
  if (!variable.name.ends_with("_COMMAND")) return true;
  collector.error(variable.name, "commands in variables are not run; set the value itself");
  return false;
}

// Kafka's own default, /tmp/kafka-logs, counts only if it has data.
std::string default_log_dir(bool is_bitnami, const Surroundings& surroundings) {
  if (is_bitnami) return "/bitnami/kafka/data";
  for (const std::string folder : {"/tmp/kafka-logs", "/tmp/kraft-combined-logs"})
    if (surroundings.read_file(folder + "/meta.properties")) return folder;
  return "/var/lib/kafka/data";
}

void add_image_defaults(bool is_bitnami, const Surroundings& surroundings, Collector& collector) {
  const Values& values = collector.values();
  if (!values.is_set("listeners") && values.is_set("advertised.listeners")) {
    std::string listeners = values.get_string("advertised.listeners");
    re2::RE2::GlobalReplace(&listeners, R"(://[^,]*(:\d+))", R"(://\1)");
    load_property("listeners", listeners, values.origin("advertised.listeners").where, collector);
  }
  if (!values.is_set("log.dirs") && !values.is_set("log.dir"))
    load_property("log.dirs", default_log_dir(is_bitnami, surroundings), "the default of KAFKA_LOG_DIRS",
                  collector);
  if (is_bitnami) add_bitnami_security(surroundings, collector);
}

}  // namespace

bool variables_describe_a_node(const Surroundings& surroundings) {
  constexpr std::string_view kOfNodes[] = {"process.roles", "node.id", "broker.id", "listeners",
                                           "advertised.listeners"};
  return std::ranges::any_of(kafka_variables(surroundings), [&](const Variable& one) {
    return !one.value.empty() && std::ranges::count(kOfNodes, one.setting) > 0;
  });
}

std::vector<std::string> mounted_properties(const Surroundings& surroundings) {
  for (const char* path :
       {"/mnt/shared/config/server.properties", "/bitnami/kafka/config/server.properties"}) {
    // A file that is there but cannot be read must fail the start.
    if (const auto text = surroundings.read_file(path); text || text.error().code != Errc::kNotFound)
      return {path};
  }
  return {};
}

void load_kafka_variables(const Surroundings& surroundings, Collector& collector) {
  std::vector<std::string> meaningless, names;
  std::vector<Property> properties;
  bool is_bitnami = false;
  for (Variable& variable : kafka_variables(surroundings)) {
    is_bitnami |= variable.name.starts_with(kBitnamiPrefix);
    if (!resolve_secret(variable, surroundings, collector) &&
        !is_for_a_setting(variable, meaningless, collector))
      continue;
    properties.push_back({variable.setting, variable.value, static_cast<int>(names.size())});
    names.push_back(variable.name);
  }
  if (const Status resolved = resolve_providers(properties, surroundings); !resolved)
    return collector.error("environment", resolved.error().message);
  for (const Property& property : properties)
    load_property(property.key, property.value, names.at(static_cast<size_t>(property.line)), collector);
  if (!meaningless.empty())
    collector.warn("environment",
                   fmt::format("these variables have no meaning in this broker and are ignored: {}",
                               fmt::join(meaningless, ", ")));
  add_image_defaults(is_bitnami, surroundings, collector);
}

void warn_of_kafka_variables(const Surroundings& surroundings, Collector& collector) {
  std::vector<std::string> names;
  for (const Variable& variable : kafka_variables(surroundings)) {
    const bool is_setting =
        setting_of(variable.setting) != nullptr || variable.name.starts_with(kBitnamiPrefix);
    if (is_setting && variable.name.starts_with(kKafkaPrefix)) names.push_back(variable.name);
  }
  if (names.empty()) return;
  collector.warn(
      "environment",
      fmt::format("not applied as settings: {}. Kafka's variables count only if the broker gets no "
                  "configuration on its command line, and one of them sets its roles, id or listeners",
                  fmt::join(names, ", ")));
}

}  // namespace tributary::config
