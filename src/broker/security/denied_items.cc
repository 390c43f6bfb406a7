#include "security/denied_items.h"

#include "tributary/control/describe_settings.h"
#include "tributary/control/image.h"
#include "tributary/link/account.h"
#include "tributary/link/definition.h"
#include "tributary/link/hold.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/link/plan.h"
#include "tributary/link/recovery_order.h"
#include "tributary/link/start_points.h"

namespace tributary::broker {
namespace {

using control::ResourceType;
using wire::ErrorCode;

template <typename Item>
Item& deny_item(Item& item, ErrorCode code) {
  item.error_code = code;
  item.error_message = code == ErrorCode::kTopicAuthorizationFailed   ? "Topic authorization failed."
                       : code == ErrorCode::kGroupAuthorizationFailed ? "Group authorization failed."
                       : code == ErrorCode::kClusterAuthorizationFailed
                           ? "Cluster authorization failed."
                           : "This server does not host this topic.";
  return item;
}

template <typename Topics, typename Answers, typename IsAllowed>
void take_topics(Topics& topics, Answers& answers, IsAllowed is_allowed) {
  std::erase_if(topics, [&](const auto& topic) {
    if (is_allowed(AclResource::topic(topic.name))) return false;
    deny_item(answers.emplace_back(), ErrorCode::kTopicAuthorizationFailed).name = topic.name;
    return true;
  });
}

// ---- DeleteTopics

ErrorCode deletion_error(const Access& access, std::string_view name) {
  const AclResource topic = AclResource::topic(name);
  if (access.authorize_either(AclOperation::kDelete, AclOperation::kDelete, topic)) {
    return access.authorize_either(AclOperation::kDelete, AclOperation::kDescribe, topic)
               ? ErrorCode::kNone
               : ErrorCode::kTopicAuthorizationFailed;
  }
  const bool is_missing = access.allows(AclOperation::kDescribe, topic) && !access.image()->find_topic(name);
  return is_missing ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kTopicAuthorizationFailed;
}

bool take_by_name(const Access& access, std::string_view name, wire::DeleteTopicsResponse& denied) {
  const ErrorCode error = deletion_error(access, name);
  if (error != ErrorCode::kNone) deny_item(denied.responses.emplace_back(), error).name = name;
  return error != ErrorCode::kNone;
}

bool take_by_id(const Access& access, const Uuid& id, wire::DeleteTopicsResponse& denied,
                wire::Arena& arena) {
  const control::TopicPtr topic = access.image() != nullptr ? access.image()->find_topic(id) : nullptr;
  if (topic &&
      access.authorize_either(AclOperation::kDelete, AclOperation::kDelete, AclResource::topic(topic->name)))
    return false;
  auto& answer = deny_item(denied.responses.emplace_back(),
                           topic ? ErrorCode::kTopicAuthorizationFailed : ErrorCode::kUnknownTopicId);
  answer.topic_id = id;
  answer.name = std::nullopt;
  if (topic && access.allows(AclOperation::kDescribe, AclResource::topic(topic->name)))
    answer.name = arena.keep(topic->name);
  return true;
}

// ---- settings

// With these, a client makes the brokers connect anywhere, copy any topic into its own, or truncate one.
bool steers_links(std::string_view name) {
  constexpr std::string_view kPrefixes[] = {
      link::kLinkConfigPrefix,     link::kMirrorConfigPrefix, link::kStartConfigPrefix,
      link::kRewindConfigPrefix,   link::kGatherConfigPrefix, link::kLinkedConfigPrefix,
      link::kAccountConfigPrefix,  link::kWaiverConfigPrefix, link::kHoldKey,
      link::kRecoveryConfigPrefix, link::kFailbackPrefix,     link::kCutPrefix,
      link::kStandbyPrefix,        "tributary.audit.",        "tributary.erasure.",
      control::kCopiedPrefix};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return name.starts_with(prefix); });
}

bool changes_links(const Access&,
                   const wire::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
  return std::ranges::any_of(resource.configs, [](const auto& config) { return steers_links(config.name); });
}

// This request also removes the settings that it does not name. What is about the archive is noted again.
bool changes_links(const Access& access, const wire::AlterConfigsRequest::AlterConfigsResource& resource) {
  const control::ConfigMap* present =
      access.image()->find_config(ResourceType::kBroker, resource.resource_name);
  return std::ranges::any_of(resource.configs,
                             [](const auto& config) { return steers_links(config.name); }) ||
         (present != nullptr && std::ranges::any_of(*present, [](const auto& config) {
            return steers_links(config.first) && config.first != link::kNoHoldKey &&
                   config.first != link::kCheckedArchivesKey &&
                   !config.first.starts_with(control::kUsedArchivePrefix);
          }));
}

template <typename Resource>
ErrorCode settings_error(const Access& access, AclOperation operation, const Resource& resource) {
  const ResourceType type{resource.resource_type};
  if (type == ResourceType::kTopic) return access.topic_error(operation, resource.resource_name);
  if (type == ResourceType::kGroup) {
    return access.authorize(operation, AclResource::group(resource.resource_name))
               ? ErrorCode::kNone
               : ErrorCode::kGroupAuthorizationFailed;
  }
  if (!access.authorize(operation, AclResource::cluster())) return ErrorCode::kClusterAuthorizationFailed;
  if constexpr (requires { resource.configs; }) {
    if (type == ResourceType::kBroker && changes_links(access, resource) &&
        !access.authorize(AclOperation::kAlter, AclResource::cluster()))
      return ErrorCode::kClusterAuthorizationFailed;
  }
  return ErrorCode::kNone;
}

template <typename Response, typename Message>
Response take_resources(const Access& access, AclOperation operation, Message& request) {
  Response denied;
  if (access.is_unlimited()) return denied;
  std::erase_if(request.resources, [&](const auto& resource) {
    const ErrorCode error = settings_error(access, operation, resource);
    if (error == ErrorCode::kNone) return false;
    auto& answer = deny_item(items_of(denied).emplace_back(), error);
    answer.resource_type = resource.resource_type;
    answer.resource_name = resource.resource_name;
    return true;
  });
  return denied;
}

}  // namespace

wire::CreateTopicsResponse take_denied(const Access& access, wire::CreateTopicsRequest& request,
                                       wire::Arena&) {
  wire::CreateTopicsResponse denied;
  take_topics(request.topics, denied.topics, [&](AclResource topic) {
    return access.authorize_either(AclOperation::kCreate, AclOperation::kCreate, topic);
  });
  return denied;
}

wire::CreatePartitionsResponse take_denied(const Access& access, wire::CreatePartitionsRequest& request,
                                           wire::Arena&) {
  wire::CreatePartitionsResponse denied;
  take_topics(request.topics, denied.results,
              [&](AclResource topic) { return access.authorize(AclOperation::kAlter, topic); });
  return denied;
}

// The controller refuses an item with both a name and an id, or with neither.
wire::DeleteTopicsResponse take_denied(const Access& access, wire::DeleteTopicsRequest& request,
                                       wire::Arena& arena) {
  wire::DeleteTopicsResponse denied;
  if (access.is_unlimited()) return denied;
  std::erase_if(request.topic_names,
                [&](std::string_view name) { return take_by_name(access, name, denied); });
  std::erase_if(request.topics, [&](const auto& topic) {
    if (topic.topic_id.is_zero()) return topic.name && take_by_name(access, *topic.name, denied);
    return !topic.name && take_by_id(access, topic.topic_id, denied, arena);
  });
  return denied;
}

wire::DescribeConfigsResponse take_denied(const Access& access, wire::DescribeConfigsRequest& request,
                                          wire::Arena&) {
  return take_resources<wire::DescribeConfigsResponse>(access, AclOperation::kDescribeConfigs, request);
}

wire::AlterConfigsResponse take_denied(const Access& access, wire::AlterConfigsRequest& request,
                                       wire::Arena&) {
  return take_resources<wire::AlterConfigsResponse>(access, AclOperation::kAlterConfigs, request);
}

wire::IncrementalAlterConfigsResponse take_denied(const Access& access,
                                                  wire::IncrementalAlterConfigsRequest& request,
                                                  wire::Arena&) {
  return take_resources<wire::IncrementalAlterConfigsResponse>(access, AclOperation::kAlterConfigs, request);
}

void hide_settings(const Access& access, wire::CreateTopicsResponse& response) {
  for (auto& topic : response.topics) {
    if (topic.error_code != ErrorCode::kNone ||
        access.allows(AclOperation::kDescribeConfigs, AclResource::topic(topic.name)))
      continue;
    topic.configs.emplace();
    topic.num_partitions = topic.replication_factor = -1;
    topic.topic_config_error_code = static_cast<int16_t>(ErrorCode::kTopicAuthorizationFailed);
  }
}

}  // namespace tributary::broker
