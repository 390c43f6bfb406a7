#include "tributary/ops/groups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "groups/share_offsets.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/consumer_group_describe.h"
#include "tributary/wire/messages/describe_groups.h"
#include "tributary/wire/messages/list_groups.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "tributary/wire/messages/share_group_describe.h"
#include "tributary/wire/messages/streams_group_describe.h"

namespace tributary::ops {
namespace {

using ConsumerGroups = wire::ConsumerGroupDescribeResponse;
using ShareGroups = wire::ShareGroupDescribeResponse;
using StreamsGroups = wire::StreamsGroupDescribeResponse;
using ClassicGroups = wire::DescribeGroupsResponse;

template <typename Member>
GroupMember member_with_epoch(const Member& from) {
  std::optional<std::string> instance_id;
  if constexpr (requires { from.instance_id; }) instance_id = from.instance_id;
  return {std::string(from.member_id),
          std::move(instance_id),
          std::string(from.client_id),
          std::string(from.client_host),
          {},
          {},
          from.member_epoch};
}

void add_subscribers(const auto& group, GroupInfo& info) {
  info.assignor = group.assignor_name;
  for (const auto& from : group.members) {
    GroupMember& member = info.members.emplace_back(member_with_epoch(from));
    member.topics.assign(from.subscribed_topic_names.begin(), from.subscribed_topic_names.end());
    for (const auto& topic : from.assignment.topic_partitions)
      member.assignment.push_back({std::string(topic.topic_name), topic.partitions});
  }
}

void add_members(const ConsumerGroups::DescribedGroup& group, GroupInfo& info) {
  info.type = "consumer";
  add_subscribers(group, info);
}

void add_members(const ShareGroups::DescribedGroup& group, GroupInfo& info) {
  info.type = "share";
  add_subscribers(group, info);
}

std::vector<std::string> task_names(const std::vector<StreamsGroups::TaskIds>& tasks) {
  std::vector<std::string> names;
  for (const auto& ids : tasks) {
    for (const int32_t partition : ids.partitions)
      names.push_back(fmt::format("{}_{}", ids.subtopology_id, partition));
  }
  return names;
}

// A task reads its partition of each topic that its subtopology reads.
void add_sources(const StreamsGroups::Subtopology& subtopology, const StreamsGroups::Member& from,
                 GroupMember& member) {
  std::vector<std::string> topics(subtopology.source_topics.begin(), subtopology.source_topics.end());
  for (const auto& topic : subtopology.repartition_source_topics) topics.emplace_back(topic.name);
  const auto& active = from.assignment.active_tasks;
  const auto tasks =
      std::ranges::find(active, subtopology.subtopology_id, &StreamsGroups::TaskIds::subtopology_id);
  for (const std::string& topic : topics) {
    member.topics.push_back(topic);
    if (tasks != active.end()) member.assignment.push_back({topic, tasks->partitions});
  }
}

void add_members(const StreamsGroups::DescribedGroup& group, GroupInfo& info) {
  info.type = "streams";
  for (const auto& from : group.members) {
    GroupMember& member = info.members.emplace_back(member_with_epoch(from));
    member.active_tasks = task_names(from.assignment.active_tasks);
    member.standby_tasks = task_names(from.assignment.standby_tasks);
    if (!group.topology || !group.topology->subtopologies) continue;
    for (const auto& subtopology : *group.topology->subtopologies) add_sources(subtopology, from, member);
  }
}

GroupMember to_member(const ClassicGroups::DescribedGroupMember& from) {
  GroupMember member{std::string(from.member_id),   std::nullopt, std::string(from.client_id),
                     std::string(from.client_host), {},           {}};
  if (from.group_instance_id) member.instance_id = std::string(*from.group_instance_id);
  if (const auto subscription = decode_subscription(from.member_metadata))
    member.topics = subscription->topics;
  if (auto assignment = decode_assignment(from.member_assignment)) member.assignment = std::move(*assignment);
  return member;
}

template <typename Response>
wire::ErrorCode first_group_error(const Response& response) {
  return response.groups.empty() ? wire::ErrorCode::kNone : response.groups.front().error_code;
}

// Returns nothing if the group does not use this protocol, or its coordinator does not know the protocol.
template <typename Request, typename Response>
Result<std::optional<GroupInfo>> describe_with(Cluster& cluster, const std::string& group) {
  Request request;
  request.group_ids = {group};
  auto asked = cluster.ask_coordinator<Response>(group, request, first_group_error<Response>);
  if (!asked && asked.error().code == Errc::kUnsupported) return std::nullopt;
  TRIBUTARY_ASSIGN(const auto answer, std::move(asked));
  if (answer->groups.empty()) return std::nullopt;
  const auto& found = answer->groups.front();
  if (found.error_code == wire::ErrorCode::kGroupIdNotFound ||
      found.error_code == wire::ErrorCode::kUnsupportedVersion) {
    return std::nullopt;
  }
  GroupInfo info{group,
                 found.error_code,
                 std::string(found.error_message.value_or("")),
                 -1,
                 std::string(found.group_state),
                 {},
                 {},
                 {},
                 found.group_epoch};
  add_members(found, info);
  return info;
}

Result<std::optional<GroupInfo>> describe_share_group(Cluster& cluster, const std::string& group) {
  return describe_with<wire::ShareGroupDescribeRequest, ShareGroups>(cluster, group);
}

Result<GroupInfo> describe_classic_group(Cluster& cluster, const std::string& group) {
  wire::DescribeGroupsRequest request;
  request.groups = {group};
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_coordinator<wire::DescribeGroupsResponse>(
                                          group, request, first_group_error<ClassicGroups>));
  GroupInfo info{group, wire::ErrorCode::kGroupIdNotFound, {}, -1, {}, "classic", {}, {}};
  if (answer->groups.empty()) return info;
  const auto& found = answer->groups.front();
  info.error = found.error_code;
  info.message = found.error_message.value_or("");
  info.state = found.group_state;
  info.assignor = found.protocol_data;
  for (const auto& member : found.members) info.members.push_back(to_member(member));
  // Before version 6, brokers describe a group that does not exist as dead.
  if (info.error == wire::ErrorCode::kNone && info.state == "Dead")
    info.error = wire::ErrorCode::kGroupIdNotFound;
  return info;
}

template <typename Topics>
void take_offsets(const Topics& topics, CommittedOffsets& offsets) {
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != wire::ErrorCode::kNone || partition.committed_offset < 0) continue;
      offsets[{std::string(topic.name), partition.partition_index}] = {
          partition.committed_offset, std::string(partition.metadata.value_or(""))};
    }
  }
}

bool passes(const ListedGroup& group, const GroupFilter& filter) {
  const auto allows = [](const std::vector<std::string>& list, const std::string& value) {
    return list.empty() || std::ranges::count(list, to_lower(value), to_lower) > 0;
  };
  return allows(filter.states, group.state) && allows(filter.types, group.type);
}

}  // namespace

OffsetKind offset_kind_of(std::string_view group_type) {
  return to_lower(group_type) == "share" ? OffsetKind::kShareStart : OffsetKind::kCommitted;
}

Result<OffsetKind> find_offset_kind(Cluster& cluster, const std::string& group) {
  TRIBUTARY_ASSIGN(const auto info, describe_share_group(cluster, group));
  const bool is_share = info && info->error != wire::ErrorCode::kGroupAuthorizationFailed;
  return is_share ? OffsetKind::kShareStart : OffsetKind::kCommitted;
}

Result<GroupInfo> describe_group(Cluster& cluster, const std::string& group) {
  TRIBUTARY_ASSIGN(const int32_t coordinator, cluster.coordinator(group));
  TRIBUTARY_ASSIGN(auto info,
                   (describe_with<wire::ConsumerGroupDescribeRequest, ConsumerGroups>(cluster, group)));
  if (!info) {
    TRIBUTARY_ASSIGN(info, (describe_with<wire::StreamsGroupDescribeRequest, StreamsGroups>(cluster, group)));
  }
  if (!info) {
    TRIBUTARY_ASSIGN(info, describe_share_group(cluster, group));
  }
  if (!info) {
    TRIBUTARY_ASSIGN(info, describe_classic_group(cluster, group));
  }
  info->coordinator = coordinator;
  return std::move(*info);
}

Result<CommittedOffsets> committed_offsets(Cluster& cluster, const std::string& group, OffsetKind kind) {
  constexpr int16_t kLastWithNames = 9;
  if (kind == OffsetKind::kShareStart) return read_start_offsets(cluster, group);
  wire::OffsetFetchRequest request;
  request.group_id = group;
  request.topics = std::nullopt;
  auto& asked = request.groups.emplace_back();
  asked.group_id = group;
  asked.topics = std::nullopt;
  const auto code_of = [](const wire::OffsetFetchResponse& response) {
    return response.groups.empty() ? response.error_code : response.groups.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_coordinator<wire::OffsetFetchResponse>(
                                          group, request, code_of, kLastWithNames));
  if (const wire::ErrorCode code = code_of(*answer); code != wire::ErrorCode::kNone) {
    return fail(Errc::kNotFound, fmt::format("offsets of group '{}': {}", group, describe(code, {})));
  }
  CommittedOffsets offsets;
  take_offsets(answer->topics, offsets);
  for (const auto& found : answer->groups) take_offsets(found.topics, offsets);
  return offsets;
}

Result<PartitionErrors> commit_offsets(Cluster& cluster, const std::string& group, OffsetKind kind,
                                       const std::map<PartitionId, Offset>& offsets) {
  constexpr int16_t kLastCommitWithNames = 9;
  if (kind == OffsetKind::kShareStart) return alter_start_offsets(cluster, group, offsets);
  wire::OffsetCommitRequest request;
  request.group_id = group;
  PartitionErrors codes;
  for (const auto& [id, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().name != id.first)
      request.topics.emplace_back().name = id.first;
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = id.second;
    partition.committed_offset = offset;
    partition.committed_metadata = "";
    codes[id] = wire::ErrorCode::kUnknownServerError;
  }
  const auto code_of = [](const wire::OffsetCommitResponse& response) {
    return response.topics.empty() || response.topics.front().partitions.empty()
               ? wire::ErrorCode::kNone
               : response.topics.front().partitions.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_coordinator<wire::OffsetCommitResponse>(
                                          group, request, code_of, kLastCommitWithNames));
  for (const auto& topic : answer->topics) {
    for (const auto& p : topic.partitions) codes[{std::string(topic.name), p.partition_index}] = p.error_code;
  }
  return codes;
}

Result<std::vector<ListedGroup>> list_groups(Session& session, const GroupFilter& filter) {
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::vector<std::string>{}));
  std::vector<ListedGroup> groups;
  for (const BrokerInfo& broker : metadata.brokers) {
    const auto answer = session.cluster().ask<wire::ListGroupsResponse>(broker.id, wire::ListGroupsRequest{});
    const std::string what = fmt::format("groups of broker {}", broker.id);
    if (!answer) {
      if (answer.error().code == Errc::kCancelled) return tl::unexpected(answer.error());
      session.report.failure(what, answer.error().message);
      continue;
    }
    if ((*answer)->error_code != wire::ErrorCode::kNone) session.report.failure(what, (*answer)->error_code);
    for (const auto& group : (*answer)->groups) {
      ListedGroup listed{std::string(group.group_id), broker.id, std::string(group.protocol_type),
                         std::string(group.group_state), std::string(group.group_type)};
      if (passes(listed, filter)) groups.push_back(std::move(listed));
    }
  }
  std::ranges::sort(groups, {}, &ListedGroup::name);
  return groups;
}

Result<std::vector<std::string>> find_groups(Session& session, const std::vector<std::string>& names,
                                             bool regex) {
  if (!regex) return names;
  TRIBUTARY_ASSIGN(const auto groups, list_groups(session, {}));
  TRIBUTARY_ASSIGN(const NamePatterns patterns, NamePatterns::compile(names));
  std::vector<std::string> found;
  for (const ListedGroup& group : groups) {
    if (patterns.match(group.name)) found.push_back(group.name);
  }
  if (found.empty()) session.report.failure(fmt::format("{}", fmt::join(names, " ")), "no group matches");
  return found;
}

}  // namespace tributary::ops
