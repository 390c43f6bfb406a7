// The archive has the committed offsets as the records of __consumer_offsets. They are restored into a topic
// with another name, read from there and committed as by any client.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "archived_offsets.h"
#include "peer_json.h"
#include "restore_wait.h"
#include "restores.h"
#include "tributary/archive/offsets_copy.h"
#include "tributary/base/name_patterns.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/groups.h"
#include "tributary/ops/links.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/delete_topics.h"

namespace tributary::ops {
namespace {

constexpr const char* kOffsets = "__consumer_offsets";
constexpr const char* kCopy = archive::kOffsetsCopy;

Result<ArchivedOffsets> read_copy(Cluster& cluster) {
  TRIBUTARY_ASSIGN(const Metadata copy, cluster.metadata(std::vector<std::string>{kCopy}));
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(cluster, copy, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(cluster, copy, kLatest));
  ArchivedOffsets offsets;
  for (const PartitionInfo& partition : copy.topics.front().partitions) {
    const PartitionId id{kCopy, partition.index};
    for (const wire::ErrorCode error : {starts.at(id).error, ends.at(id).error}) {
      if (error != wire::ErrorCode::kNone)
        return fail(Errc::kBusy, fmt::format("cannot read {} partition {}: {}", kCopy, id.second,
                                             wire::error_name(error)));
    }
    TRIBUTARY_TRY(read_batches(cluster, {id, partition.leader, starts.at(id).offset, ends.at(id).offset},
                               [&](const wire::BatchView& batch) { return offsets.take(batch); }));
  }
  return offsets;
}

Status delete_copy(Session& session) {
  Cluster& cluster = session.cluster();
  wire::DeleteTopicsRequest request;
  request.timeout_ms = cluster.timeout_ms();
  request.topics.emplace_back().name = kCopy;
  request.topic_names.emplace_back(kCopy);
  const auto code_of = [](const auto& response) {
    return response.responses.empty() ? wire::ErrorCode::kNone : response.responses.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_controller<wire::DeleteTopicsResponse>(request, code_of));
  if (const wire::ErrorCode code = code_of(*answer); code != wire::ErrorCode::kNone) {
    session.report.failure(fmt::format("cannot delete the temporary topic {}", kCopy), code);
    return {};
  }
  TRIBUTARY_TRY(change_records(session, kCopy, {{ConfigOperation::kDelete, mirror_key(kCopy), {}}}));
  return {};
}

// An interrupted command leaves its copy behind. The brokers learn of the deletion a moment later.
Status delete_earlier_copy(Session& session) {
  const auto has_copy = [&] {
    return session.cluster().metadata(std::vector<std::string>{kCopy}).map([](const Metadata& found) {
      return found.find(kCopy) != nullptr && found.find(kCopy)->error == wire::ErrorCode::kNone;
    });
  };
  TRIBUTARY_ASSIGN(const bool exists, has_copy());
  TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), kCopy));
  if (!exists || record.is_null()) return {};
  TRIBUTARY_TRY(delete_copy(session));
  const Deadline end = session.cluster().deadline();
  while (has_copy().value_or(false) && Cluster::pause(end)) {
  }
  return {};
}

// Returns null if a broker has refused, which is reported then.
Result<std::optional<ArchivedOffsets>> read_archived_offsets(Session& session,
                                                             const GroupRestoreOptions& options) {
  RestoreOptions copy;
  copy.cluster = options.cluster;
  copy.into = kCopy;
  copy.from = options.since;
  copy.configs = {"cleanup.policy=delete", "retention.ms=-1"};
  TRIBUTARY_ASSIGN(const ArchiveSource source, find_source(session, copy, "--since"));
  TRIBUTARY_TRY(delete_earlier_copy(session));
  TRIBUTARY_ASSIGN(auto order, plan_restore(session, copy, source, kOffsets));
  if (!order) return std::nullopt;
  report_findings(session.report, order->archived);
  if (order->archived.is_known_to_be_empty())
    return fail(Errc::kNotFound,
                "the archive has no offsets that were committed in this span; try an earlier --since");
  TRIBUTARY_ASSIGN(const bool begun, begin_restore(session, copy, source, *order));
  if (!begun) return std::nullopt;
  session.report.close_with(
      "no offsets are restored; repeat the command, with a longer --timeout if it needs more time");
  TRIBUTARY_TRY(wait_until_restored(session, {&*order, 1}, session.cluster().deadline()));
  TRIBUTARY_TRY(count_restored(session, *order));
  TRIBUTARY_ASSIGN(ArchivedOffsets offsets, read_copy(session.cluster()));
  session.report.close_with(
      order->archived.gaps.empty() ? "" : "because of the gaps, groups may lack offsets or have older ones");
  TRIBUTARY_TRY(delete_copy(session));
  return offsets;
}

// Archived offsets that are not restored.
struct LeftOut {
  size_t committed = 0;  // the group has one already
  std::set<std::string> unknown_topics;
  std::map<std::string, bool> is_restoring;  // by topic
};

// A group would get the present end of such a topic, and read the rest twice.
Status find_restoring(Session& session, const Metadata& topics, LeftOut& left_out) {
  for (const TopicInfo& topic : topics.topics) {
    if (left_out.is_restoring.contains(topic.name)) continue;
    TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), topic.name));
    const bool is_restoring = !record.is_null() && record.value("state", "") != "promoted";
    left_out.is_restoring[topic.name] = is_restoring;
    if (is_restoring)
      session.report.failure(
          topic.name, "its restore has not ended, so no group gets offsets for it; repeat the command then");
  }
  return {};
}

void report_left_out(Session& session, const GroupRestoreOptions& options, const LeftOut& left_out,
                     bool has_restored) {
  if (left_out.committed > 0)
    session.report.note(fmt::format(
        "{} offsets stay as they are, because their groups have committed them here", left_out.committed));
  const bool has_any = has_restored || left_out.committed > 0;
  if (left_out.unknown_topics.empty()) {
    if (has_any || session.report.failed()) return;
    return options.groups.names.empty()
               ? session.report.note("the archive has no group with offsets")
               : session.report.failure("no offsets are restored", "the archive has none of such a group");
  }
  const std::string text = fmt::format(
      "this cluster lacks these topics, or partitions of them: {}. Restore them, and repeat the command",
      fmt::join(left_out.unknown_topics, ", "));
  has_any ? session.report.note("some offsets are left out, because " + text)
          : session.report.failure("no offsets are restored", text);
}

// Returns the offsets of the partitions that exist here and that the group has none for, at most their ends.
Result<Positions> missing_offsets(Session& session, const std::string& group, const Positions& archived,
                                  LeftOut& left_out) {
  TRIBUTARY_ASSIGN(const auto committed, committed_offsets(session.cluster(), group));
  std::vector<std::string> names;
  for (const auto& [id, offset] : archived)
    if (names.empty() || names.back() != id.first) names.push_back(id.first);
  TRIBUTARY_ASSIGN(Metadata topics, session.cluster().metadata(names));
  std::erase_if(topics.topics, [](const TopicInfo& topic) { return topic.error != wire::ErrorCode::kNone; });
  TRIBUTARY_TRY(find_restoring(session, topics, left_out));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), topics, kLatest));
  Positions missing;
  for (const auto& [id, offset] : archived) {
    const auto end = ends.find(id);
    if (committed.contains(id)) {
      ++left_out.committed;
    } else if (end == ends.end()) {
      left_out.unknown_topics.insert(id.first);
    } else if (end->second.error != wire::ErrorCode::kNone) {
      session.report.failure(fmt::format("{}: {}-{}", group, id.first, id.second), end->second.error);
    } else if (!left_out.is_restoring[id.first]) {
      missing[id] = std::min(offset, end->second.offset);
      if (offset > end->second.offset)
        session.report.note(fmt::format("{}: {}-{} ends at offset {}, so the group gets that instead of {}",
                                        group, id.first, id.second, end->second.offset, offset));
    }
  }
  return missing;
}

}  // namespace

Json to_json(const RestoredOffset& restored) {
  return {{"group", restored.group},
          {"topic", restored.partition.first},
          {"partition", restored.partition.second},
          {"offset", restored.offset},
          {"error", error_json(restored.error)}};
}

Result<std::optional<std::vector<RestoredOffset>>> group_restore(Session& session,
                                                                 const GroupRestoreOptions& options) {
  TRIBUTARY_ASSIGN(const NamePatterns wanted,
                   NamePatterns::compile(options.groups.names.empty() ? std::vector<std::string>{".*"}
                                                                      : options.groups.names));
  TRIBUTARY_ASSIGN(const auto offsets,
                   reading_peer_json([&] { return read_archived_offsets(session, options); }));
  if (!offsets) return std::nullopt;
  std::vector<RestoredOffset> restored;
  LeftOut left_out;
  for (const auto& [group, archived] : offsets->groups()) {
    if (!wanted.match(group) || archived.empty()) continue;
    TRIBUTARY_ASSIGN(const Positions missing, missing_offsets(session, group, archived, left_out));
    if (missing.empty()) continue;
    TRIBUTARY_ASSIGN(const auto codes, commit_offsets(session.cluster(), group, missing));
    for (const auto& [id, offset] : missing) {
      const auto code = codes.at(id);
      if (code != wire::ErrorCode::kNone)
        session.report.failure(fmt::format("{}: {}-{}", group, id.first, id.second), code);
      restored.push_back({group, id, offset, code});
    }
  }
  session.report.begin_footnotes();
  report_left_out(session, options, left_out, !restored.empty());
  return restored;
}

}  // namespace tributary::ops
