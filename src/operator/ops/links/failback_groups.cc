#include "links/failback_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "links/failback_risk.h"
#include "tributary/ops/groups.h"
#include "tributary/wire/messages/offset_fetch.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kStopConsumers =
    "Stop its consumers, and repeat the command. A consumer that was killed remains a member until its "
    "session times out";

using Offsets = std::map<PartitionId, Offset>;

struct Rewind {
  ListedGroup group;
  Offsets from, to;

  OffsetKind kind() const { return offset_kind_of(group.type); }
  bool is_share() const { return kind() == OffsetKind::kShareStart; }
};

// A share group may have acknowledged records that are cut although its start offset is lower.
Result<Rewind> plan_rewind(Cluster& cluster, const ListedGroup& group, const std::vector<FailbackCut>& cuts) {
  Rewind rewind{group, {}, {}};
  TRIBUTARY_ASSIGN(const CommittedOffsets committed, committed_offsets(cluster, group.name, rewind.kind()));
  for (const FailbackCut& cut : cuts) {
    const auto found = committed.find({cut.topic, cut.partition});
    if (found == committed.end()) continue;
    const Offset offset = found->second.offset;
    if (offset <= cut.common && !(rewind.is_share() && cut.end > cut.common)) continue;
    rewind.from[found->first] = offset;
    rewind.to[found->first] = std::min(offset, cut.common);
  }
  return rewind;
}

Result<std::vector<ListedGroup>> all_groups(Session& session) {
  TRIBUTARY_ASSIGN(auto groups, list_groups(session, {}));
  if (session.report.failed()) return fail(Errc::kBusy, "not all groups could be listed; repeat the command");
  return groups;
}

Result<std::vector<Rewind>> plan_rewinds(Session& session, const std::vector<FailbackCut>& cuts) {
  TRIBUTARY_ASSIGN(const auto groups, all_groups(session));
  std::vector<Rewind> rewinds;
  for (const ListedGroup& group : groups) {
    TRIBUTARY_ASSIGN(Rewind rewind, plan_rewind(session.cluster(), group, cuts));
    if (!rewind.to.empty()) rewinds.push_back(std::move(rewind));
  }
  std::ranges::sort(rewinds, {}, [](const Rewind& one) { return std::pair(one.is_share(), one.group.name); });
  return rewinds;
}

void note_rewind(Session& session, const Rewind& rewind, std::string_view verb) {
  for (const auto& [id, offset] : rewind.to)
    session.report.note(fmt::format("group {} {} rewound to offset {} of {}-{}, from offset {}",
                                    rewind.group.name, verb, offset, id.first, id.second,
                                    rewind.from.at(id)));
}

Status commit(Session& session, const Rewind& rewind, const Offsets& offsets) {
  TRIBUTARY_ASSIGN(const PartitionErrors codes,
                   commit_offsets(session.cluster(), rewind.group.name, rewind.kind(), offsets));
  for (const auto& [id, code] : codes) {
    if (code == wire::ErrorCode::kNone) continue;
    const bool lacks_right = code == wire::ErrorCode::kGroupAuthorizationFailed ||
                             code == wire::ErrorCode::kTopicAuthorizationFailed;
    return fail(Errc::kDenied,
                fmt::format("group {} {} read records of {}-{} that the failback deletes, and cannot be "
                            "rewound to offset {}: {}. {}",
                            rewind.group.name, rewind.is_share() ? "may have" : "has", id.first, id.second,
                            offsets.at(id), wire::error_name(code),
                            lacks_right ? "No topic was changed" : kStopConsumers));
  }
  return {};
}

void undo(Session& session, std::span<const Rewind> done) {
  for (const Rewind& rewind : done) {
    if (!rewind.is_share() && commit(session, rewind, rewind.from)) {
      session.report.note(fmt::format("group {} has its earlier offsets again", rewind.group.name));
    } else {
      session.report.warn_last(fmt::format(
          "group {} stays rewound, so it consumes records again if it starts before a failback succeeds",
          rewind.group.name));
    }
  }
}

bool has_members(const ListedGroup& group) { return !group.state.empty() && group.state != "Empty"; }

// These return why the group may still commit an offset of the partitions; nothing if it cannot.
Result<std::string> find_reading_member(Cluster& cluster, const ListedGroup& group,
                                        const std::set<PartitionId>& partitions) {
  if (!has_members(group)) return "";
  TRIBUTARY_ASSIGN(const GroupInfo info, describe_group(cluster, group.name));
  if (info.error != wire::ErrorCode::kNone && info.error != wire::ErrorCode::kGroupIdNotFound)
    return fail(Errc::kBusy, fmt::format("group {}: {}", group.name, describe(info.error, info.message)));
  for (const GroupMember& member : info.members) {
    for (const auto& [topic, index] : partitions) {
      if (std::ranges::count(member.topics, topic) > 0 ||
          std::ranges::count(member.assignment, topic, &TopicPartitions::topic) > 0)
        return fmt::format("group {} has members that read {}", group.name, topic);
    }
  }
  return "";
}

Result<std::string> find_pending_offset(Cluster& cluster, const ListedGroup& group,
                                        const std::set<PartitionId>& partitions) {
  constexpr int16_t kLastWithOneGroup = 7;
  if (offset_kind_of(group.type) == OffsetKind::kShareStart) return "";
  wire::OffsetFetchRequest request;
  request.group_id = group.name;
  request.require_stable = true;
  auto& topics = request.topics.emplace();
  for (const auto& [topic, index] : partitions) {
    if (topics.empty() || topics.back().name != topic) topics.emplace_back().name = topic;
    topics.back().partition_indexes.push_back(index);
  }
  const auto code_of = [](const wire::OffsetFetchResponse& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_coordinator<wire::OffsetFetchResponse>(
                                          group.name, request, code_of, kLastWithOneGroup));
  if (answer->error_code != wire::ErrorCode::kNone)
    return fail(Errc::kBusy, fmt::format("group {}: {}", group.name, describe(answer->error_code, "")));
  for (const auto& topic : answer->topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code == wire::ErrorCode::kUnstableOffsetCommit)
        return fmt::format("group {} has an offset of {}-{} in an open transaction", group.name, topic.name,
                           partition.partition_index);
    }
  }
  return "";
}

Status require_force_to_skip(Session& session, const LinkFailbackOptions& options, std::string_view cause,
                             std::string_view remedy) {
  return require_force(session, options,
                       fmt::format("{}, so consumers could skip records after the failback", cause), remedy,
                       "and move the offsets with 'tributary group seek' afterward");
}

// A running consumer may have read further than it has committed.
Status check_later_commits(Session& session, const std::vector<FailbackCut>& cuts,
                           const LinkFailbackOptions& options) {
  std::set<PartitionId> shortened;
  for (const FailbackCut& cut : cuts)
    if (cut.end > cut.common) shortened.emplace(cut.topic, cut.partition);
  if (shortened.empty()) return {};
  TRIBUTARY_ASSIGN(const auto groups, all_groups(session));
  for (const ListedGroup& group : groups) {
    for (const auto find : {find_reading_member, find_pending_offset}) {
      TRIBUTARY_ASSIGN(const std::string cause, find(session.cluster(), group, shortened));
      if (cause.empty()) continue;
      TRIBUTARY_TRY(require_force_to_skip(
          session, options, cause,
          "Stop its consumers, end their transactions with 'tributary txn abort', and repeat the command"));
      break;
    }
  }
  session.report.warn_last(
      "consumers that assign their own partitions cannot be detected. If one runs during the failback, stop "
      "it and rewind its group with 'tributary group seek', or the group can skip records");
  return {};
}

}  // namespace

Status check_groups(Session& session, const std::vector<FailbackCut>& cuts,
                    const LinkFailbackOptions& options) {
  // Without DESCRIBE on the cluster, brokers silently leave groups out of their lists.
  if (const auto rules = session.cluster().names_in_rules(security::AclResourceType::kGroup); !rules) {
    if (rules.error().code != Errc::kDenied) return tl::unexpected(rules.error());
    TRIBUTARY_TRY(require_force_to_skip(session, options, rules.error().message, "Get that permission"));
  }
  TRIBUTARY_ASSIGN(const auto rewinds, plan_rewinds(session, cuts));
  for (const Rewind& rewind : rewinds) {
    if (options.dry_run) note_rewind(session, rewind, "would be");
    if (!has_members(rewind.group)) continue;
    const std::string obstacle = fmt::format("group {} has members, so the failback cannot rewind it yet. {}",
                                             rewind.group.name, kStopConsumers);
    if (!options.dry_run) return fail(Errc::kDenied, obstacle);
    session.report.warn_last(obstacle);
  }
  return check_later_commits(session, cuts, options);
}

Status rewind_groups(Session& session, const std::vector<FailbackCut>& cuts) {
  TRIBUTARY_ASSIGN(const auto rewinds, plan_rewinds(session, cuts));
  for (size_t i = 0; i < rewinds.size(); ++i) {
    if (Status done = commit(session, rewinds[i], rewinds[i].to); !done) {
      undo(session, std::span(rewinds).first(i));
      return done;
    }
    note_rewind(session, rewinds[i], "is");
  }
  return {};
}

}  // namespace tributary::ops
