#include "topics/share_configs.h"

#include "common/activity_reports.h"
#include "tributary/base/text.h"
#include "tributary/control/share_settings.h"
#include "tributary/ops/configs.h"

namespace tributary::ops {
namespace {

std::string fault_of_letter_topic(Cluster& cluster, const std::string& name) {
  const auto metadata = cluster.metadata(std::vector{name});
  const TopicInfo* topic = metadata ? metadata->find(name) : nullptr;
  if (topic == nullptr || metadata->brokers.empty()) return {};
  const ConfigResource broker{ConfigResource::Type::kBroker, std::to_string(metadata->brokers.front().id)};
  // What may not be read is taken to be right.
  const auto is_on = [&](const ConfigResource& resource, std::string_view key) {
    return to_lower(read_config(cluster, resource, std::string(key)).value_or("true")) == "true";
  };
  control::DeadLetterTopic facts{
      name,
      read_config(cluster, broker, std::string(control::kDeadLetterPrefixSetting)).value_or(""),
      is_on(broker, control::kCreateDeadLetterTopicsSetting),
      {}};
  if (topic->error != wire::ErrorCode::kUnknownTopicOrPartition)
    facts.takes_letters = is_on({ConfigResource::Type::kTopic, name}, control::kTakesDeadLettersSetting);
  return control::dead_letter_fault(facts);
}

}  // namespace

bool has_share_configs(Session& session, const std::string& group) {
  Session side = side_session(session);
  const auto lists = describe_configs(side, {{ConfigResource::Type::kGroup, group}}, {});
  return lists && std::ranges::any_of(lists->front(), [](const ConfigEntry& entry) {
           return source_name(entry.source) == "DYNAMIC_GROUP_CONFIG" &&
                  (entry.name.starts_with("share.") || entry.name.starts_with("errors.deadletterqueue."));
         });
}

std::string find_dead_letter_fault(Session& session, const std::string& topic) {
  return fault_of_letter_topic(side_session(session).cluster(), topic);
}

std::optional<std::string> compacted_letters_warning(Session& session, const std::string& topic) {
  const auto policy = read_config(session.cluster(), {ConfigResource::Type::kTopic, topic}, "cleanup.policy");
  if (!policy || policy->find("compact") == std::string::npos) return std::nullopt;
  return fmt::format(
      "warning: {} is compacted, so it keeps only the last dead-letter record for each key; set "
      "cleanup.policy=delete for it",
      topic);
}

std::map<std::string, std::string> find_dead_letter_faults(Session& session,
                                                           const std::vector<std::string>& groups) {
  if (groups.empty()) return {};
  std::vector<ConfigResource> resources;
  resources.reserve(groups.size());
  for (const std::string& group : groups) resources.push_back({ConfigResource::Type::kGroup, group});
  Session side = side_session(session);
  const auto lists = describe_configs(side, resources, {std::string(control::kDeadLetterTopicSetting)});
  std::map<std::string, std::string> by_topic, by_group;
  for (size_t i = 0; lists && i < groups.size(); ++i) {
    const std::string topic = (*lists)[i].empty() ? "" : (*lists)[i].front().value.value_or("");
    if (topic.empty()) continue;
    const auto [known, is_new] = by_topic.try_emplace(topic);
    if (is_new) known->second = fault_of_letter_topic(side.cluster(), topic);
    if (!known->second.empty()) by_group[groups[i]] = known->second;
  }
  return by_group;
}

}  // namespace tributary::ops
