#include <set>

#include "tributary/ops/group_verbs.h"
#include "tributary/ops/groups.h"

namespace tributary::ops {
namespace {

using Rows = std::map<PartitionId, GroupPartition>;

Rows committed_and_assigned(const GroupInfo& group, const CommittedOffsets& committed) {
  Rows rows;
  for (const auto& [id, offset] : committed) rows[id].committed = offset.offset;
  for (size_t i = 0; i < group.members.size(); ++i) {
    for (const TopicPartitions& topic : group.members[i].assignment) {
      for (const int32_t partition : topic.partitions) rows[{topic.topic, partition}].member = i;
    }
  }
  return rows;
}

// Removes all other partitions from the metadata, so that only offsets of the rows are requested.
Result<Metadata> topics_of(Cluster& cluster, const Rows& rows) {
  std::set<std::string> names;
  for (const auto& [id, row] : rows) names.insert(id.first);
  TRIBUTARY_ASSIGN(Metadata topics, cluster.metadata(std::vector<std::string>(names.begin(), names.end())));
  for (TopicInfo& topic : topics.topics) {
    std::erase_if(topic.partitions,
                  [&](const PartitionInfo& p) { return !rows.contains({topic.name, p.index}); });
  }
  return topics;
}

Result<DescribedGroup> read_group(Session& session, const std::string& name) {
  DescribedGroup described;
  TRIBUTARY_ASSIGN(described.group, describe_group(session.cluster(), name));
  const GroupInfo& group = described.group;
  if (group.error != wire::ErrorCode::kNone) return described;
  TRIBUTARY_ASSIGN(const auto committed, committed_offsets(session.cluster(), name));
  Rows rows = committed_and_assigned(group, committed);
  TRIBUTARY_ASSIGN(const Metadata topics, topics_of(session.cluster(), rows));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), topics, kLatest));
  for (auto& [id, row] : rows) {
    row.id = id;
    const auto end = ends.find(id);
    row.error = end == ends.end() ? wire::ErrorCode::kUnknownTopicOrPartition : end->second.error;
    if (end != ends.end() && end->second.offset >= 0) row.end = end->second.offset;
    described.partitions.push_back(std::move(row));
  }
  return described;
}

}  // namespace

std::optional<Offset> GroupPartition::lag() const {
  if (!committed || !end) return std::nullopt;
  return std::max<Offset>(0, *end - *committed);
}

Offset DescribedGroup::total_lag() const {
  Offset total = 0;
  for (const GroupPartition& partition : partitions) total += partition.lag().value_or(0);
  return total;
}

Json to_json(const GroupMember& member) {
  Json json = {{"member_id", member.id},
               {"instance_id", or_null(member.instance_id)},
               {"client_id", member.client_id},
               {"host", member.host},
               {"topics", member.topics},
               {"epoch", or_null(member.epoch)},
               {"active_tasks", member.active_tasks},
               {"standby_tasks", member.standby_tasks},
               {"assignment", Json::array()}};
  for (const TopicPartitions& topic : member.assignment) {
    json["assignment"].push_back({{"topic", topic.topic}, {"partitions", topic.partitions}});
  }
  return json;
}

Json to_json(const DescribedGroup& described) {
  Json json = {{"group", described.group.name},
               {"coordinator", described.group.coordinator},
               {"state", described.group.state},
               {"type", described.group.type},
               {"assignor", described.group.assignor},
               {"total_lag", described.total_lag()},
               {"members", to_json(described.group.members)},
               {"offsets", Json::array()},
               {"epoch", or_null(described.group.epoch)}};
  for (const GroupPartition& row : described.partitions) {
    json["offsets"].push_back(
        {{"topic", row.id.first},
         {"partition", row.id.second},
         {"committed_offset", or_null(row.committed)},
         {"end_offset", or_null(row.end)},
         {"lag", or_null(row.lag())},
         {"member_id", row.member ? Json(described.group.members[*row.member].id) : Json(nullptr)},
         {"error", error_json(row.error)}});
  }
  return json;
}

Result<std::vector<DescribedGroup>> group_describe(Session& session, const GroupDescribeOptions& options) {
  TRIBUTARY_ASSIGN(const auto names, find_groups(session, options.groups.names, options.groups.regex));
  std::vector<DescribedGroup> groups;
  for (const std::string& name : names) {
    auto described = read_group(session, name);
    if (!described && ends_the_run(described.error())) {
      if (groups.empty()) return tl::unexpected(described.error());
      session.report.end_early(described.error());
      break;
    }
    if (!described) {
      session.report.failure(name, described.error().message);
    } else if (described->group.error != wire::ErrorCode::kNone) {
      session.report.failure(name, described->group.error, described->group.message);
    } else {
      groups.push_back(std::move(*described));
    }
  }
  return groups;
}

}  // namespace tributary::ops
