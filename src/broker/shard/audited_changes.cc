#include "shard/audited_changes.h"

#include <fmt/ranges.h>

#include <map>

#include "tributary/config/setting.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/group_settings.h"
#include "tributary/control/log_ends.h"
#include "tributary/link/definition.h"
#include "tributary/security/rule_text.h"
#include "tributary/wire/messages/all.h"

namespace tributary::broker {
namespace auditing {
namespace {

using namespace wire;
using control::ResourceType;
using security::shown;

struct Changes {
  // What was begun and has lost its controller, or was not confirmed in time, may still take effect.
  void add(ErrorCode outcome, std::string text) {
    if (outcome == ErrorCode::kNone) texts.push_back(std::move(text));
    if (outcome == ErrorCode::kNotController || outcome == ErrorCode::kRequestTimedOut)
      texts.push_back(fmt::format("perhaps {} (the response was {})", text, error_name(outcome)));
  }
  std::vector<std::string> texts;
};

// Finds the items of a request for those of its response, which may have another order.
template <typename Items, typename KeyOf>
auto index_by(const Items& items, KeyOf key_of) {
  using Item = typename Items::value_type;
  std::map<std::decay_t<std::invoke_result_t<KeyOf, const Item&>>, const Item*> index;
  for (const Item& item : items) index.emplace(std::invoke(key_of, item), &item);
  return index;
}

// ---- settings

// A setting that this version does not know may be a secret.
bool may_show(ResourceType type, std::string_view name) {
  if (type == ResourceType::kBrokerLogger || type == ResourceType::kClientMetrics) return true;
  if (type == ResourceType::kTopic) return config::find_topic_setting(name) != nullptr;
  if (type == ResourceType::kGroup)
    return std::ranges::count(control::group_settings(), name, &control::GroupSetting::name) > 0 ||
           std::ranges::count(control::group_only_settings(), name, &config::Setting::name) > 0;
  const config::Setting* setting = config::find_setting(name);
  return setting != nullptr && !setting->secret();
}

std::string link_text(std::string_view name, std::string_view json) {
  if (link::is_deleted(json)) return "deleted";
  const auto link = link::parse_link(name, json);
  if (!link) return "defined";
  std::vector<std::string> topics;
  for (const auto& flow : link->flows) topics.insert(topics.end(), flow.topics.begin(), flow.topics.end());
  const auto list_of = [](const auto& items) { return shown(fmt::format("{}", fmt::join(items, ","))); };
  return fmt::format("{} (source {}, credentials {}, topics {})", link->paused ? "paused" : "running",
                     list_of(link->bootstrap), link->credentials.empty() ? "none" : shown(link->credentials),
                     list_of(topics));
}

template <typename Config>
std::string setting_text(ResourceType type, const Config& config) {
  constexpr std::string_view kSigns[] = {"=", "", "+=", "-="};  // SET, DELETE, APPEND, SUBTRACT
  std::string_view sign = "=";
  if constexpr (requires { config.config_operation; })
    sign = kSigns[static_cast<uint8_t>(config.config_operation) % std::size(kSigns)];
  const bool is_removed = sign.empty() || !config.value;
  if (type == ResourceType::kBroker && config.name.starts_with(link::kLinkConfigPrefix)) {
    const std::string_view name = config.name.substr(link::kLinkConfigPrefix.size());
    return fmt::format("link {} {}", shown(name), is_removed ? "deleted" : link_text(name, *config.value));
  }
  if (is_removed) return shown(config.name) + " removed";
  return fmt::format("{}{}{}", shown(config.name), sign,
                     may_show(type, config.name) ? shown(*config.value) : "(hidden)");
}

template <typename Configs>
std::string settings_text(ResourceType type, const Configs& configs) {
  std::vector<std::string> texts;
  texts.reserve(configs.size());
  for (const auto& config : configs) texts.push_back(setting_text(type, config));
  return texts.empty() ? "none" : fmt::format("{}", fmt::join(texts, ", "));
}

std::string owner_text(ResourceType type, std::string_view name) {
  switch (type) {
    case ResourceType::kTopic:
      return "topic " + shown(name);
    case ResourceType::kBroker:
      return name.empty() ? "all brokers" : "broker " + shown(name);
    case ResourceType::kBrokerLogger:
      return "the log of broker " + shown(name);
    case ResourceType::kGroup:
      return "group " + shown(name);
    default:
      return "client metrics " + shown(name);
  }
}

template <typename Message, typename Response>
void list_settings(std::string_view verb, const Message& request, const Response& response,
                   Changes& changes) {
  const auto key_of = [](const auto& item) { return std::pair(item.resource_type, item.resource_name); };
  const auto asked = index_by(request.resources, key_of);
  for (const auto& result : response.responses) {
    const auto found = asked.find(key_of(result));
    if (found == asked.end()) continue;
    const ResourceType type{result.resource_type};
    changes.add(result.error_code,
                fmt::format("{} the settings of {}: {}", verb, owner_text(type, result.resource_name),
                            settings_text(type, found->second->configs)));
  }
}

void list(const AlterConfigsRequest& request, const AlterConfigsResponse& response, Changes& changes) {
  list_settings("replaced", request, response, changes);
}

void list(const IncrementalAlterConfigsRequest& request, const IncrementalAlterConfigsResponse& response,
          Changes& changes) {
  list_settings("changed", request, response, changes);
}

// ---- topics

void list(const CreateTopicsRequest& request, const CreateTopicsResponse& response, Changes& changes) {
  const auto asked = index_by(request.topics, &CreateTopicsRequest::CreatableTopic::name);
  for (const auto& result : response.topics) {
    const auto found = asked.find(result.name);
    const bool has_settings = found != asked.end() && !found->second->configs.empty();
    changes.add(result.error_code, fmt::format("created topic {}{}", shown(result.name),
                                               has_settings ? " with " + settings_text(ResourceType::kTopic,
                                                                                       found->second->configs)
                                                            : ""));
  }
}

void list(const DeleteTopicsRequest&, const DeleteTopicsResponse& response, Changes& changes) {
  for (const auto& result : response.responses)
    changes.add(result.error_code,
                "deleted topic " + (result.name ? shown(*result.name) : result.topic_id.to_string()));
}

void list(const CreatePartitionsRequest& request, const CreatePartitionsResponse& response,
          Changes& changes) {
  const auto asked = index_by(request.topics, &CreatePartitionsRequest::CreatePartitionsTopic::name);
  for (const auto& result : response.results) {
    if (const auto found = asked.find(result.name); found != asked.end())
      changes.add(result.error_code, fmt::format("extended topic {} to {} partitions", shown(result.name),
                                                 found->second->count));
  }
}

void list(const DeleteRecordsRequest&, const DeleteRecordsResponse& response, Changes& changes) {
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions) {
      const std::string end =
          result.low_watermark < 0 ? "" : fmt::format(" before offset {}", result.low_watermark);
      changes.add(result.error_code, fmt::format("deleted the records of {}-{}{}", shown(topic.name),
                                                 result.partition_index, end));
    }
  }
}

void list(const AlterPartitionReassignmentsRequest& request,
          const AlterPartitionReassignmentsResponse& response, Changes& changes) {
  std::map<std::pair<std::string_view, int32_t>, std::string> targets;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions) {
      targets[{topic.name, asked.partition_index}] =
          asked.replicas ? fmt::format("to brokers {}", fmt::join(*asked.replicas, ","))
                         : "back to its replicas";
    }
  }
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions)
      changes.add(result.error_code,
                  fmt::format("reassigned {}-{} {}", shown(topic.name), result.partition_index,
                              targets[{topic.name, result.partition_index}]));
  }
}

void list(const AlterReplicaLogDirsRequest&, const AlterReplicaLogDirsResponse& response, Changes& changes) {
  for (const auto& topic : response.results) {
    for (const auto& result : topic.partitions)
      changes.add(result.error_code, fmt::format("chose the log directory of {}-{}", shown(topic.topic_name),
                                                 result.partition_index));
  }
}

void list(const ElectLeadersRequest& request, const ElectLeadersResponse& response, Changes& changes) {
  if (request.election_type == control::kPreviewElection) return;
  for (const auto& topic : response.replica_election_results) {
    for (const auto& result : topic.partition_result)
      changes.add(result.error_code, fmt::format("elected {} leader of {}-{}",
                                                 request.election_type == 0 ? "the preferred" : "an unclean",
                                                 shown(topic.topic), result.partition_id));
  }
}

// ---- groups

void list(const DeleteGroupsRequest&, const DeleteGroupsResponse& response, Changes& changes) {
  for (const auto& result : response.results)
    changes.add(result.error_code, "deleted group " + shown(result.group_id));
}

void list(const OffsetDeleteRequest& request, const OffsetDeleteResponse& response, Changes& changes) {
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions)
      changes.add(result.error_code,
                  fmt::format("deleted the offset of group {} in {}-{}", shown(request.group_id),
                              shown(topic.name), result.partition_index));
  }
}

void list(const AlterShareGroupOffsetsRequest& request, const AlterShareGroupOffsetsResponse& response,
          Changes& changes) {
  std::map<std::pair<std::string_view, int32_t>, int64_t> starts;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions)
      starts[{topic.topic_name, asked.partition_index}] = asked.start_offset;
  }
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions)
      changes.add(result.error_code,
                  fmt::format("moved share group {} in {}-{} to offset {}", shown(request.group_id),
                              shown(topic.topic_name), result.partition_index,
                              starts[{topic.topic_name, result.partition_index}]));
  }
}

void list(const DeleteShareGroupOffsetsRequest& request, const DeleteShareGroupOffsetsResponse& response,
          Changes& changes) {
  for (const auto& result : response.responses)
    changes.add(result.error_code, fmt::format("deleted the offsets of share group {} in {}",
                                               shown(request.group_id), shown(result.topic_name)));
}

// ---- rules, users and quotas

void list(const CreateAclsRequest& request, const CreateAclsResponse& response, Changes& changes) {
  for (size_t i = 0; i < std::min(request.creations.size(), response.results.size()); ++i)
    changes.add(response.results[i].error_code,
                "added the ACL " + to_text(control::rule_in(request.creations[i])));
}

void list(const DeleteAclsRequest&, const DeleteAclsResponse& response, Changes& changes) {
  for (const auto& result : response.filter_results) {
    if (result.error_code != ErrorCode::kNone) changes.add(result.error_code, "removed ACLs");
    for (const auto& rule : result.matching_acls)
      changes.add(rule.error_code, "removed the ACL " + to_text(control::rule_in(rule)));
  }
}

void list(const AlterUserScramCredentialsRequest& request, const AlterUserScramCredentialsResponse& response,
          Changes& changes) {
  const auto set =
      index_by(request.upsertions, &AlterUserScramCredentialsRequest::ScramCredentialUpsertion::name);
  for (const auto& result : response.results)
    changes.add(result.error_code,
                fmt::format("{} a SCRAM credential of user {}", set.contains(result.user) ? "set" : "deleted",
                            shown(result.user)));
}

void list(const CreateDelegationTokenRequest&, const CreateDelegationTokenResponse& response,
          Changes& changes) {
  changes.add(response.error_code, fmt::format("created delegation token {} for user {}",
                                               shown(response.token_id), shown(response.principal_name)));
}

// These requests name a token only by its secret.
void list(const RenewDelegationTokenRequest&, const RenewDelegationTokenResponse& response,
          Changes& changes) {
  changes.add(response.error_code, "renewed a delegation token");
}

void list(const ExpireDelegationTokenRequest&, const ExpireDelegationTokenResponse& response,
          Changes& changes) {
  changes.add(response.error_code, "expired a delegation token");
}

void list(const AlterClientQuotasRequest& request, const AlterClientQuotasResponse& response,
          Changes& changes) {
  const auto entity_of = [](const auto& entry) {
    std::vector<std::string> parts;
    parts.reserve(entry.entity.size());
    for (const auto& part : entry.entity)
      parts.push_back(shown(part.entity_type) + " " +
                      (part.entity_name ? shown(*part.entity_name) : "(default)"));
    std::ranges::sort(parts);
    return fmt::format("{}", fmt::join(parts, " and "));
  };
  const auto asked = index_by(request.entries, entity_of);
  for (const auto& result : response.entries) {
    const auto found = asked.find(entity_of(result));
    if (found == asked.end()) continue;
    std::vector<std::string> limits;
    for (const auto& op : found->second->ops)
      limits.push_back(shown(op.key) + (op.remove ? " removed" : fmt::format("={}", op.value)));
    changes.add(result.error_code,
                fmt::format("changed the quotas of {}: {}", found->first, fmt::join(limits, ", ")));
  }
}

// ---- the cluster

void list(const UpdateFeaturesRequest& request, const UpdateFeaturesResponse& response, Changes& changes) {
  const auto results = index_by(response.results, &UpdateFeaturesResponse::UpdatableFeatureResult::feature);
  for (const auto& update : request.feature_updates) {
    const auto own = results.find(update.feature);
    changes.add(own != results.end() ? own->second->error_code : response.error_code,
                fmt::format("set feature {} to level {}", shown(update.feature), update.max_version_level));
  }
}

void list(const UnregisterBrokerRequest& request, const UnregisterBrokerResponse& response,
          Changes& changes) {
  changes.add(response.error_code, fmt::format("unregistered broker {}", request.broker_id));
}

void list(const UnregisterControllerRequest& request, const UnregisterControllerResponse& response,
          Changes& changes) {
  changes.add(response.error_code, fmt::format("unregistered controller {}", request.controller_id));
}

void list(const AddRaftVoterRequest& request, const AddRaftVoterResponse& response, Changes& changes) {
  changes.add(response.error_code, fmt::format("added voter {}", request.voter_id));
}

void list(const RemoveRaftVoterRequest& request, const RemoveRaftVoterResponse& response, Changes& changes) {
  changes.add(response.error_code, fmt::format("removed voter {}", request.voter_id));
}

template <typename Message, typename Response>
std::vector<std::string> decode_and_list(int16_t version, ByteView asked, ByteView answered) {
  Message request;
  Response response;
  Reader request_reader(asked), response_reader(answered);
  if (!request.decode(request_reader, version) || !response.decode(response_reader, version)) return {};
  if constexpr (requires { request.validate_only; }) {
    if (request.validate_only) return {};
  }
  Changes changes;
  list(request, response, changes);
  return std::move(changes.texts);
}

template <typename Message, typename Response>
concept Changing =
    requires(Message request, Response response, Changes changes) { list(request, response, changes); };

}  // namespace
}  // namespace auditing

std::vector<std::string> changes_made(wire::ApiKey key, int16_t version, ByteView request,
                                      ByteView response) {
  std::vector<std::string> texts;
  wire::visit_api(key, [&]<typename Message, typename Response>(std::type_identity<Message>,
                                                                std::type_identity<Response>) {
    if constexpr (auditing::Changing<Message, Response>)
      texts = auditing::decode_and_list<Message, Response>(version, request, response);
  });
  return texts;
}

}  // namespace tributary::broker
