#include "topics/declared_facts.h"

#include <fmt/format.h>

#include "tributary/client/kafka_error.h"
#include "tributary/crypto/scram.h"
#include "tributary/ops/acls.h"
#include "tributary/ops/configs.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"
#include "tributary/wire/messages/list_partition_reassignments.h"

namespace tributary::ops {
namespace {

Status check_listed(std::string_view what, wire::ErrorCode code) {
  if (code == wire::ErrorCode::kNone) return {};
  return fail(Errc::kUnsupported, fmt::format("cannot read {}: {}", what, describe(code, {})));
}

// While a partition moves, the metadata lists its old and its new replicas.
Status discount_leaving_replicas(Cluster& cluster, declared::Facts& facts) {
  wire::ListPartitionReassignmentsRequest request;
  request.topics.reset();
  TRIBUTARY_ASSIGN(const auto moves, cluster.ask_controller<wire::ListPartitionReassignmentsResponse>(
                                         request, [](const auto& response) { return response.error_code; }));
  for (const auto& topic : moves->topics) {
    const auto known = facts.topics.find(std::string(topic.name));
    for (const auto& move : topic.partitions)
      if (known != facts.topics.end() && move.partition_index == 0)
        known->second.replicas = static_cast<int32_t>(move.replicas.size() - move.removing_replicas.size());
  }
  return check_listed("the partition reassignments", moves->error_code);
}

Status add_declared_topics(Session& session, const config::Declarations& declarations,
                           declared::Facts& facts) {
  std::vector<std::string> names;
  std::set<std::string> keys;
  for (const auto& [name, topic] : declarations.topics) {
    names.push_back(name);
    for (const std::string_view key : declared::settings_to_read(topic)) keys.emplace(key);
  }
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(names));
  facts.brokers = static_cast<int32_t>(metadata.brokers.size());
  std::vector<ConfigResource> existing;
  for (const TopicInfo& topic : metadata.topics) {
    if (topic.error == wire::ErrorCode::kUnknownTopicOrPartition) continue;
    TRIBUTARY_TRY(check_listed("topic " + topic.name, topic.error));
    facts.topics[topic.name] = {
        static_cast<int32_t>(topic.partitions.size()), static_cast<int32_t>(topic.replication_factor()), {}};
    existing.push_back({ConfigResource::Type::kTopic, topic.name});
  }
  TRIBUTARY_ASSIGN(const auto described, describe_configs(session, existing, {keys.begin(), keys.end()}));
  for (size_t i = 0; i < existing.size(); ++i) {
    for (const ConfigEntry& entry : described[i])
      facts.topics[existing[i].name].add_setting(entry.name, entry.value.value_or(""), entry.source);
  }
  return discount_leaving_replicas(session.cluster(), facts);
}

Status add_declared_users(Cluster& cluster, const config::Declarations& declarations,
                          declared::Facts& facts) {
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeUserScramCredentialsResponse>(
                                          kAnyBroker, wire::DescribeUserScramCredentialsRequest{}));
  for (const auto& user : answer->results) {
    const std::string name(user.user);
    if (!declarations.users.contains(name)) continue;
    for (const auto& credential : user.credential_infos)
      facts.users[name].emplace(crypto::mechanism_name(crypto::Hash{credential.mechanism}),
                                declared::Facts::Password::kUnknown);
  }
  return check_listed("the users", answer->error_code);
}

}  // namespace

Result<control::ConfigMap> read_broker_defaults(Session& session) {
  TRIBUTARY_ASSIGN(const auto described,
                   describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, {}));
  control::ConfigMap defaults;
  for (const ConfigEntry& entry : described.front()) defaults.set(entry.name, entry.value.value_or(""));
  return defaults;
}

Result<declared::Facts> read_declared_facts(Session& session, const config::Declarations& declarations) {
  Cluster& cluster = session.cluster();
  declared::Facts facts;
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(session));
  facts.add_mirrors(defaults);
  facts.marks = declared::read_marks(defaults);
  if (!declarations.topics.empty()) TRIBUTARY_TRY(add_declared_topics(session, declarations, facts));
  if (!declarations.users.empty()) TRIBUTARY_TRY(add_declared_users(cluster, declarations, facts));
  if (!declarations.rules.empty()) {
    const security::RuleFilter all;
    TRIBUTARY_ASSIGN(const AccessRules rules, list_rules(cluster, {&all, 1}));
    facts.rules.insert(rules.begin(), rules.end());
  }
  if (!declarations.quotas.empty()) {
    TRIBUTARY_ASSIGN(const auto quotas, cluster.ask<wire::DescribeClientQuotasResponse>(
                                            kAnyBroker, wire::DescribeClientQuotasRequest{}));
    TRIBUTARY_TRY(check_listed("the quotas", quotas->error_code));
    facts.add_quotas(*quotas);
  }
  if (session.report.failed())
    return fail(Errc::kBusy, "nothing is changed, because some settings cannot be read");
  return facts;
}

}  // namespace tributary::ops
