#include "health/shared_settings.h"

#include <fmt/ranges.h>

#include "tributary/base/crc32c.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/config/setting.h"
#include "tributary/security/authorizer.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kSharedByBrokers[] = {"auto.create.topics.enable",
                                                 "log.cleanup.policy",
                                                 "log.cleaner.delete.retention.ms",
                                                 "log.cleaner.min.compaction.lag.ms",
                                                 "log.message.timestamp.type",
                                                 "log.retention.bytes",
                                                 "message.max.bytes",
                                                 "offsets.retention.minutes",
                                                 "transaction.max.timeout.ms",
                                                 "min.insync.replicas",
                                                 "schema.registry.id.range",
                                                 "tributary.archive.azure.container",
                                                 "tributary.archive.gcs.bucket",
                                                 "tributary.archive.s3.bucket",
                                                 "tributary.archive.s3.prefix",
                                                 "tributary.archive.topics"};
constexpr std::string_view kSharedByControllers[] = {"default.replication.factor", "delete.topic.enable",
                                                     "unclean.leader.election.enable"};
constexpr std::string_view kSharedByTlsListeners[] = {"ssl.client.auth", "ssl.principal.mapping.rules"};
constexpr std::string_view kSharedBySaslListeners[] = {
    "sasl.enabled.mechanisms", "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.expected.issuer"};

std::string in_order(std::vector<std::string> items) {
  std::ranges::sort(items);
  return fmt::to_string(fmt::join(items, ","));
}

std::string shared_value(const config::Values& values, std::string_view name) {
  // Brokers of 0.3.0 have the default 0, and it does no harm if both are in use.
  if (name == "schema.registry.id.range") return std::to_string(std::max(values.get_int(name), 0));
  const bool is_list = config::find_setting(name)->type == config::ValueType::kList;
  return is_list ? in_order(values.get_list(name)) : values.get_string(name);
}

int64_t default_retention_ms(const config::Values& values) {
  const auto synonyms = config::find_topic_setting("retention.ms")->synonyms;
  const auto first = std::ranges::find_if(
      synonyms, [&](const auto& one) { return values.find(one.broker_name).has_value(); });
  return first == synonyms.end() ? -1
                                 : std::max<int64_t>(values.get_long(first->broker_name) * first->factor, -1);
}

void add_shared_access(const config::Values& values, SharedSettings& shared) {
  constexpr const char *kAuthorizer = "authorizer.class.name", *kOpen = "allow.everyone.if.no.acl.found",
                       *kTokenKey = "delegation.token.secret.key";
  const std::string key = values.get_string(kTokenKey);
  shared[kTokenKey] = key.empty() ? "" : fmt::format("a key with checksum {}", crc32c(as_bytes(key)) % 9973);
  shared[kAuthorizer] = values.get_string(kAuthorizer);
  if (shared[kAuthorizer].empty()) return;
  shared[kOpen] = values.get_string(kOpen);
  const security::Authorizer authorizer(values.get_string("super.users"), false);
  shared["super.users"] = fmt::to_string(fmt::join(authorizer.super_users(), ";"));
}

void add_shared_listener(const config::Values& values, const config::Listener& listener,
                         SharedSettings& shared) {
  const auto settings = config::SecuritySettings::of_listener(values, listener.name);
  const auto name = [&](std::string_view key) {
    return fmt::format("{} of listener {}", key, listener.name);
  };
  shared[name("the protocol")] = config::protocol_name(listener.protocol);
  if (config::has_sasl(listener.protocol)) {
    for (const std::string_view key : kSharedBySaslListeners)
      shared[name(key)] = in_order(settings.get_list(key));
    constexpr std::string_view kKerberosRules = "sasl.kerberos.principal.to.local.rules";
    shared[name(kKerberosRules)] = settings.get(kKerberosRules);
  } else if (config::has_tls(listener.protocol)) {
    for (const std::string_view key : kSharedByTlsListeners) shared[name(key)] = settings.get(key);
  }
}

}  // namespace

SharedSettings shared_settings(const config::Values& values) {
  SharedSettings shared;
  add_shared_access(values, shared);
  for (const config::Listener& listener :
       config::resolve_listeners(values).value_or(config::Listeners{}).bind)
    add_shared_listener(values, listener, shared);
  if (config::has_role(values, "controller")) {
    for (const std::string_view name : kSharedByControllers) shared.emplace(name, shared_value(values, name));
  }
  if (config::has_role(values, "broker")) {
    for (const std::string_view name : kSharedByBrokers) shared.emplace(name, shared_value(values, name));
    shared["log.retention.ms"] = std::to_string(default_retention_ms(values));
  }
  return shared;
}

std::vector<HealthProblem> compare_settings(const SharedSettings& own,
                                            const std::map<NodeId, const SharedSettings*>& others) {
  constexpr size_t kLongestValue = 300;
  std::vector<HealthProblem> problems;
  for (const auto& [name, value] : own) {
    std::map<std::string, std::vector<int32_t>> nodes_by_value;
    for (const auto& [node, settings] : others) {
      const auto theirs = settings->find(name);
      if (theirs != settings->end() && theirs->second != value)
        nodes_by_value[theirs->second].push_back(raw(node));
    }
    if (nodes_by_value.empty()) continue;
    std::vector<std::string> differences;
    differences.reserve(nodes_by_value.size());
    for (const auto& [other, nodes] : nodes_by_value)
      differences.push_back(
          fmt::format("{:?} on node {}", other.substr(0, kLongestValue), fmt::join(nodes, ", ")));
    problems.push_back({std::string(kSettingsDiffer), name,
                        fmt::format("{} is {:?} here, but {}, so nodes treat the same request differently. "
                                    "Set the same value on all nodes, and restart the nodes that you change",
                                    name, value.substr(0, kLongestValue), fmt::join(differences, " and ")),
                        HealthProblem::Severity::kWarning});
  }
  return problems;
}

}  // namespace tributary::broker
