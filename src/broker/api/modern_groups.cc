#include "api/modern_groups.h"

#include <set>

#include "api/group_response_collector.h"
#include "tributary/control/supported_features.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {
namespace {

using group::GroupType;
using wire::ErrorCode;

// Refuses the request if it returns false.
bool admit_heartbeat(Request& request, GroupType type, std::string_view group) {
  if (const std::string why = why_protocol_is_off(request.shard(), type); !why.empty()) {
    // Java's clients show a message of their own.
    request.shard().groups().report(fmt::format("rejected a member of group {:?}: {}", group, why));
    request.refuse(ErrorCode::kUnsupportedVersion, why);
    return false;
  }
  if (request.authorize(AclOperation::kRead, AclResource::group(group))) return true;
  request.refuse(ErrorCode::kGroupAuthorizationFailed);
  return false;
}

template <typename Names>
bool may_describe_all(const Access& access, const Names& topics) {
  return std::ranges::all_of(topics, [&](std::string_view topic) {
    return access.authorize(AclOperation::kDescribe, AclResource::topic(topic));
  });
}

template <typename Subtopology>
std::set<std::string_view> topics_used_by(const std::vector<Subtopology>& parts) {
  std::set<std::string_view> topics;
  for (const Subtopology& part : parts) {
    topics.insert(part.source_topics.begin(), part.source_topics.end());
    topics.insert(part.repartition_sink_topics.begin(), part.repartition_sink_topics.end());
    for (const auto& topic : part.repartition_source_topics) topics.insert(topic.name);
    for (const auto& topic : part.state_changelog_topics) topics.insert(topic.name);
  }
  return topics;
}

std::set<std::string_view> topics_used_by(const group::DescribedStreamsGroup& group) {
  return group.topology ? topics_used_by(*group.topology->subtopologies) : std::set<std::string_view>();
}

std::set<std::string_view> topics_used_by(const group::DescribedConsumerGroup& group) {
  std::set<std::string_view> topics;
  for (const auto& member : group.members) {
    for (const auto& topic : member.assignment.topic_partitions) topics.insert(topic.topic_name);
    for (const auto& topic : member.target_assignment.topic_partitions) topics.insert(topic.topic_name);
  }
  return topics;
}

std::set<std::string_view> topics_used_by(const group::DescribedShareGroup& group) {
  std::set<std::string_view> topics;
  for (const auto& member : group.members) {
    for (const auto& topic : member.assignment.topic_partitions) topics.insert(topic.topic_name);
  }
  return topics;
}

template <typename Response, auto kDescribe, typename Message>
void describe_modern(RequestPtr request, const Message& message, GroupType type) {
  using Part = typename Response::DescribedGroup;
  Shard& home = request->shard();
  if (const std::string why = why_protocol_is_off(home, type); !why.empty())
    return request->refuse(ErrorCode::kUnsupportedVersion, why);
  const auto finish = [message](Request& asked, std::vector<Part> groups) {
    const Access access = asked.access();
    for (Part& group : groups) {
      if (!access.is_unlimited() && !may_describe_all(access, topics_used_by(group))) {
        group = {.error_code = ErrorCode::kTopicAuthorizationFailed,
                 .error_message = "The group uses a topic that this user may not describe.",
                 .group_id = group.group_id};
      }
      if (group.error_code != ErrorCode::kNone) continue;
      if (message.include_authorized_operations)
        group.authorized_operations = access.operations_on(AclResource::group(group.group_id));
      if constexpr (requires { message.include_topology_description; }) {
        constexpr int8_t kNotStored = 1;
        if (message.include_topology_description) group.topology_description_status = kNotStored;
      }
    }
    asked.respond(Response{.groups = std::move(groups)});
  };
  const auto gather =
      std::make_shared<GroupResponseCollector<Part>>(std::move(request), message.group_ids.size(), finish);
  for (size_t i = 0; i < message.group_ids.size(); ++i) {
    const std::string_view id = message.group_ids[i];
    const bool is_allowed = gather->request()->authorize(AclOperation::kDescribe, AclResource::group(id));
    if (!is_allowed || id.empty()) {
      gather->put(
          home, i,
          {.error_code = is_allowed ? ErrorCode::kInvalidGroupId : ErrorCode::kGroupAuthorizationFailed,
           .group_id = id});
      continue;
    }
    at_coordinator(home, id, [gather, i, id](Shard& there, group::Coordinator* coordinator, ErrorCode error) {
      if (coordinator == nullptr) return gather->put(there, i, {.error_code = error, .group_id = id});
      (coordinator->*kDescribe)(info_of(*gather->request()), id,
                                [gather, i, &there](const Part& group) { gather->put(there, i, group); });
    });
  }
  gather->all_asked();
}

}  // namespace

std::string why_protocol_is_off(Shard& shard, GroupType type) {
  if (!shard.groups().serves(type))
    return fmt::format("The group protocol \"{}\" is not in group.coordinator.rebalance.protocols.",
                       type_name(type));
  const auto feature = type == GroupType::kConsumer ? control::kGroupVersionFeature
                       : type == GroupType::kShare  ? control::kShareVersionFeature
                                                    : control::kStreamsVersionFeature;
  if (control::level_of(*shard.image(), feature) > 0) return {};
  return fmt::format(
      "The group protocol \"{}\" is disabled, because the cluster has {}=0. Run `tributary feature "
      "upgrade`{}.",
      type_name(type), feature, type == GroupType::kShare ? "" : ", or set group.protocol=classic");
}

void consumer_group_heartbeat(RequestPtr request, wire::ConsumerGroupHeartbeatRequest& message) {
  using Heartbeat = wire::ConsumerGroupHeartbeatResponse;
  const std::string_view id = message.group_id;
  if (!admit_heartbeat(*request, GroupType::kConsumer, id)) return;
  if (message.subscribed_topic_names && !may_describe_all(request->access(), *message.subscribed_topic_names))
    return request->refuse(ErrorCode::kTopicAuthorizationFailed);
  Shard& home = request->shard();
  at_coordinator(
      home, id,
      [request = std::move(request), message = std::move(message)](
          Shard& there, group::Coordinator* coordinator, ErrorCode error) {
        if (coordinator == nullptr) return answer_from(there, request, Heartbeat{.error_code = error});
        group::RequestInfo info = info_of(*request);
        info.may_describe = [asked = request.get(), &there](std::string_view topic) {
          return asked->access_on(there).allows(AclOperation::kDescribe, AclResource::topic(topic));
        };
        coordinator->consumer_heartbeat(info, message, [request, &there](const Heartbeat& response) {
          answer_from(there, request, response);
        });
      });
}

void share_group_heartbeat(RequestPtr request, wire::ShareGroupHeartbeatRequest& message) {
  using Heartbeat = wire::ShareGroupHeartbeatResponse;
  const std::string_view id = message.group_id;
  if (!admit_heartbeat(*request, GroupType::kShare, id)) return;
  if (message.subscribed_topic_names && !may_describe_all(request->access(), *message.subscribed_topic_names))
    return request->refuse(ErrorCode::kTopicAuthorizationFailed);
  Shard& home = request->shard();
  at_coordinator(home, id,
                 [request = std::move(request), message = std::move(message)](
                     Shard& there, group::Coordinator* coordinator, ErrorCode error) {
                   if (coordinator == nullptr)
                     return answer_from(there, request, Heartbeat{.error_code = error});
                   coordinator->share_heartbeat(info_of(*request), message,
                                                [request, &there](const Heartbeat& response) {
                                                  answer_from(there, request, response);
                                                });
                 });
}

void streams_group_heartbeat(RequestPtr request, wire::StreamsGroupHeartbeatRequest& message) {
  using Heartbeat = wire::StreamsGroupHeartbeatResponse;
  const std::string_view id = message.group_id;
  if (!admit_heartbeat(*request, GroupType::kStreams, id)) return;
  if (message.topology) {
    const auto topics = topics_used_by(message.topology->subtopologies);
    for (const std::string_view topic : topics) {
      auto fault = control::topic_name_fault(topic);
      if (control::is_internal_topic(topic))
        fault = fmt::format("A topology must not use the internal topic {}.", topic);
      if (fault) return request->refuse(ErrorCode::kStreamsInvalidTopology, request->arena().keep(*fault));
    }
    if (!may_describe_all(request->access(), topics))
      return request->refuse(ErrorCode::kTopicAuthorizationFailed);
  }
  Shard& home = request->shard();
  at_coordinator(home, id,
                 [request = std::move(request), message = std::move(message)](
                     Shard& there, group::Coordinator* coordinator, ErrorCode error) {
                   if (coordinator == nullptr)
                     return answer_from(there, request, Heartbeat{.error_code = error});
                   coordinator->streams_heartbeat(info_of(*request), message,
                                                  [request, &there](const group::StreamsHeartbeat& response) {
                                                    if (response.missing.topics.empty())
                                                      return answer_from<Heartbeat>(there, request, response);
                                                    create_streams_topics(request, response);
                                                  });
                 });
}

// Kafka hands these descriptions to a plug-in (KIP-1331). Without one it asks no member for them.
void streams_topology_update(RequestPtr taken,
                             const wire::StreamsGroupTopologyDescriptionUpdateRequest& message) {
  const RequestPtr request = std::move(taken);
  if (admit_heartbeat(*request, GroupType::kStreams, message.group_id))
    request->refuse(ErrorCode::kUnsupportedVersion, "This broker does not store topology descriptions.");
}

void consumer_group_describe(RequestPtr request, const wire::ConsumerGroupDescribeRequest& message) {
  describe_modern<wire::ConsumerGroupDescribeResponse, &group::Coordinator::describe_consumer_group>(
      std::move(request), message, GroupType::kConsumer);
}

void share_group_describe(RequestPtr request, const wire::ShareGroupDescribeRequest& message) {
  describe_modern<wire::ShareGroupDescribeResponse, &group::Coordinator::describe_share_group>(
      std::move(request), message, GroupType::kShare);
}

void streams_group_describe(RequestPtr request, const wire::StreamsGroupDescribeRequest& message) {
  describe_modern<wire::StreamsGroupDescribeResponse, &group::Coordinator::describe_streams_group>(
      std::move(request), message, GroupType::kStreams);
}

}  // namespace tributary::broker
