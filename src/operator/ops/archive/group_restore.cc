// The archive has the committed offsets as the records of __consumer_offsets. Each names its topic by id. It
// holds for a topic here as far as that has the same records, and is committed as by any client. The same
// goes for the start offsets of share groups.
#include "archive/group_restore.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "archive/offset_logs.h"
#include "topics/declared_facts.h"
#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/offsets_copy.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/time_text.h"
#include "tributary/link/hold.h"
#include "tributary/link/lineage.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/groups.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

// A topic of this cluster for which groups may get offsets.
struct GroupTopic {
  TopicInfo info;
  link::Lineage lineage;  // the topic itself, and its ancestors of the same name
  bool is_restoring = false, is_restored = false;
  OffsetList starts = {}, ends = {};  // are read when a group needs them
};
using GroupTopics = std::map<std::string, GroupTopic>;

// Archived offsets that are not restored.
struct LeftOut {
  size_t committed = 0;  // the group has one already
  std::set<std::string> unknown_topics, namesakes, restoring;
  std::set<std::string> groups_ahead;  // their offsets here are later than the archived ones
};

// A topic that has become a mirror again descends from its source. But groups have read the lost mirrors.
Status add_lost_mirrors(Session& session, link::MirrorTopic record, link::Lineage& lineage) {
  std::vector<Offset> ends;
  while (const auto mirror = archive::HourlyTopic::parse(record.is_restored ? record.predecessor : "")) {
    const auto archived =
        find_archived_topic(session, {.cluster = mirror->cluster_id, .names_namesakes = false}, mirror->name,
                            mirror->id.to_string());
    if (!archived && archived.error().code == Errc::kNotFound) break;  // it has expired
    if (!archived) return tl::unexpected(archived.error());
    lineage.push_back(
        link::cut({{mirror->cluster_id, mirror->name, mirror->id, archived->ends}}, ends).front());
    ends = lineage.back().ends;
    record = link::parse_mirror_topic(archived->record).value_or(link::MirrorTopic{});
  }
  return {};
}

Result<GroupTopics> read_group_topics(Session& session,
                                      const std::optional<std::vector<std::string>>& names) {
  TRIBUTARY_ASSIGN(const Metadata all, session.cluster().metadata(names));
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(session));
  const auto records = link::MirrorTopics::read(&defaults, {});
  GroupTopics topics;
  for (const TopicInfo& info : all.topics) {
    if (info.error != wire::ErrorCode::kNone) continue;
    GroupTopic& topic = topics[info.name] = {info, {{all.cluster_id, info.name, info.id}}};
    const link::MirrorTopic* record = records->find(info.name);
    if (record == nullptr || !record->describes(info.id)) continue;
    topic.is_restoring = record->is_restoring();
    TRIBUTARY_TRY(add_lost_mirrors(session, *record, topic.lineage));
    for (link::Ancestor& one : record->lineage_of(info.name, info.id, info.partitions.size()))
      if (one.topic == info.name) topic.lineage.push_back(std::move(one));
    topic.is_restored =
        topic.lineage.size() > 1 && (record->is_restored || record->link == link::kArchiveLink);
  }
  return topics;
}

// Returns the clusters from which the topics were restored, and then `last`.
std::vector<std::string> clusters_of(const GroupTopics& topics, const std::string& last) {
  std::set<std::string> others;
  for (const auto& [name, topic] : topics)
    if (topic.is_restored && topic.lineage[1].cluster_id != last) others.insert(topic.lineage[1].cluster_id);
  std::vector clusters(others.begin(), others.end());
  clusters.push_back(last);
  return clusters;
}

class GroupRestorer {
 public:
  GroupRestorer(Session& session, GroupTopics topics) : session_(session), topics_(std::move(topics)) {}

  Status restore(const ReadOffsets& read, const std::function<bool(const std::string&)>& is_wanted,
                 bool have_configs = false) {
    ArchivedStarts::TopicNames names;
    for (const auto& [name, topic] : topics_)
      for (const link::Ancestor& one : topic.lineage) names[one.topic_id] = name;
    for (const auto& [group, archived] : read.offsets.groups())
      if (is_wanted(group)) TRIBUTARY_TRY(restore_group(group, OffsetKind::kCommitted, archived));
    for (const auto& [group, archived] : read.starts.groups(std::move(names)))
      if (is_wanted(group)) TRIBUTARY_TRY(restore_group(group, OffsetKind::kShareStart, archived));
    if (!share_groups_.empty() && !have_configs)
      session_.report.note(fmt::format(
          "share group configs are not restored. Without its dead-letter topic, a group skips the records "
          "that fail. Check these groups with 'config list --group' before you start their members: {}",
          fmt::join(share_groups_, ", ")));
    return {};
  }

  std::vector<RestoredOffset> restored;
  LeftOut left_out;

 private:
  struct Found {
    Offset offset, same_until;
  };

  Status restore_group(const std::string& group, OffsetKind kind, const ArchivedOffsets::Group& archived) {
    const auto is_here = [&](const auto& one) { return topics_.contains(one.first.first); };
    CommittedOffsets committed;
    if (std::ranges::any_of(archived, is_here)) {
      TRIBUTARY_ASSIGN(committed, committed_offsets(session_.cluster(), group, kind));
    }
    Positions missing;
    for (const auto& [id, commits] : archived) {
      if (const auto here = committed.find(id); here != committed.end()) {
        ++left_out.committed;
        const auto is_passed = [&](const auto& one) { return one.second.offset < here->second.offset; };
        if (std::ranges::any_of(commits, is_passed)) left_out.groups_ahead.insert(group);
        continue;
      }
      TRIBUTARY_ASSIGN(const auto offset, offset_here(group, id, commits));
      if (offset) missing[id] = *offset;
    }
    return missing.empty() ? Status{} : commit(group, kind, missing);
  }

  // Some versions of Apache Kafka store no topic id. Such a commit counts if no other topic can be meant.
  Result<bool> is_of(const link::Ancestor& ancestor, const ArchivedOffsets::Commit& commit) {
    auto known = namesakes_.find(ancestor.topic);
    if (known == namesakes_.end()) {
      TRIBUTARY_ASSIGN(auto found, read_archive_contents<StoredTopic>(
                                       session_, ancestor.cluster_id + "/" + ancestor.topic));
      known = namesakes_.emplace(ancestor.topic, std::move(found)).first;
    }
    if (known->second.size() != 1) return false;
    const TimestampMs deleted = known->second.front().deleted;
    return deleted == 0 || commit.time <= deleted;
  }

  // The nearest ancestor has the latest commit.
  Result<std::optional<Found>> find(const link::Lineage& lineage, int32_t partition,
                                    const ArchivedOffsets::Commits& commits) {
    const auto index = static_cast<size_t>(partition);
    for (const link::Ancestor& ancestor : lineage) {
      if (const auto commit = commits.find(ancestor.topic_id); commit != commits.end())
        return Found{commit->second.offset, ancestor.end(index)};
    }
    const auto nameless = commits.find(Uuid{});
    if (nameless == commits.end() || lineage.size() != 2) return std::nullopt;
    TRIBUTARY_ASSIGN(const bool counts, is_of(lineage.back(), nameless->second));
    if (!counts) return std::nullopt;
    return Found{nameless->second.offset, lineage.back().end(index)};
  }

  Status read_bounds(GroupTopic& topic) {
    if (!topic.ends.empty()) return {};
    Metadata one;
    one.topics = {topic.info};
    TRIBUTARY_ASSIGN(topic.starts, list_offsets(session_.cluster(), one, kEarliest));
    TRIBUTARY_ASSIGN(topic.ends, list_offsets(session_.cluster(), one, kLatest));
    return {};
  }

  // Behind the end of a restore come other records than the group has read. And outside of the log, a
  // consumer would follow its auto.offset.reset.
  Result<std::optional<Offset>> offset_here(const std::string& group, const PartitionId& id,
                                            const ArchivedOffsets::Commits& commits) {
    const auto leave_out = [&](std::set<std::string>& topics) {
      topics.insert(id.first);
      return std::nullopt;
    };
    const auto known = topics_.find(id.first);
    if (known == topics_.end() || known->second.info.find(id.second) == nullptr)
      return leave_out(left_out.unknown_topics);
    GroupTopic& topic = known->second;
    if (topic.is_restoring) return leave_out(left_out.restoring);
    TRIBUTARY_ASSIGN(const auto found, find(topic.lineage, id.second, commits));
    if (!found) return leave_out(left_out.namesakes);
    TRIBUTARY_TRY(read_bounds(topic));
    const ListedOffset &start = topic.starts[id], &end = topic.ends[id];
    const std::string what = fmt::format("{}: {}-{}", group, id.first, id.second);
    if (const auto error = end.error != wire::ErrorCode::kNone ? end.error : start.error;
        error != wire::ErrorCode::kNone) {
      session_.report.failure(what, error);
      return std::nullopt;
    }
    const Offset last = std::clamp<Offset>(found->same_until, 0, end.offset);
    if (found->offset > last)
      session_.report.note(
          fmt::format("{} was restored up to offset {}, so the group gets that offset instead of {}", what,
                      last, found->offset));
    return std::max(std::min(found->offset, last), start.offset);
  }

  Status commit(const std::string& group, OffsetKind kind, const Positions& offsets) {
    TRIBUTARY_ASSIGN(const auto codes, commit_offsets(session_.cluster(), group, kind, offsets));
    for (const auto& [id, offset] : offsets) {
      const wire::ErrorCode code = codes.at(id);
      const std::string advice =
          code == wire::ErrorCode::kUnknownMemberId || code == wire::ErrorCode::kNonEmptyGroup
              ? fmt::format("the group has active members. Stop them, and set offset {} with 'group seek'",
                            offset)
              : "";
      if (code != wire::ErrorCode::kNone)
        session_.report.failure(fmt::format("{}: {}-{}", group, id.first, id.second), code, advice);
      restored.push_back({group, id, offset, code});
    }
    if (kind == OffsetKind::kShareStart) share_groups_.insert(group);
    return {};
  }

  Session& session_;
  GroupTopics topics_;
  std::map<std::string, std::vector<StoredTopic>> namesakes_;  // what the archive has, by name
  std::set<std::string> share_groups_;                         // that were given start offsets
};

void report_left_out(Session& session, const GroupRestoreOptions& options, const LeftOut& left_out,
                     bool has_restored) {
  for (const std::string& topic : left_out.restoring)
    session.report.failure(topic,
                           "its restore has not finished, so no group offsets are restored for it; repeat "
                           "the command when it has finished");
  if (left_out.committed > 0)
    session.report.note(fmt::format(
        "{} offsets are unchanged, because their groups have already committed offsets in this cluster",
        left_out.committed));
  // The list of all topics omits those that the principal may not describe.
  const std::vector unknown(left_out.unknown_topics.begin(), left_out.unknown_topics.end());
  const auto visible = unknown.empty() ? Metadata{} : visible_topics(session.cluster(), unknown);
  if (!visible) return session.report.failure("not all offsets are restored", visible.error().message);
  const bool has_any = has_restored || left_out.committed > 0;
  const auto say = [&](const std::string& cause, const std::set<std::string>& topics) {
    if (topics.empty()) return;
    const std::string text =
        fmt::format("{}: {}. Restore them, and repeat the command", cause, fmt::join(topics, ", "));
    has_any ? session.report.note("some offsets are skipped, because " + text)
            : session.report.failure("no offsets are restored", text);
  };
  say("this cluster lacks these topics, or some of their partitions", left_out.unknown_topics);
  say("they were committed for different topics with the same names", left_out.namesakes);
  if (has_any || session.report.failed()) return;
  options.groups.names.empty()
      ? session.report.note("the archive has no group with offsets")
      : session.report.failure("no offsets are restored", "the archive has no offsets for a matching group");
}

}  // namespace

Result<std::optional<std::vector<RestoredOffset>>> group_restore(Session& session,
                                                                 const GroupRestoreOptions& options) {
  TRIBUTARY_ASSIGN(const NamePatterns wanted,
                   NamePatterns::compile(options.groups.names.empty() ? std::vector<std::string>{".*"}
                                                                      : options.groups.names));
  RestoreOptions span;
  span.cluster = options.cluster;
  span.from = options.since;
  TRIBUTARY_ASSIGN(const ArchiveSource source, find_source(session, span, "--since"));
  TRIBUTARY_ASSIGN(GroupTopics topics, read_group_topics(session, std::nullopt));
  TRIBUTARY_ASSIGN(const std::string own, archiving_cluster(session, ""));
  const OffsetLogs logs{
      .clusters = clusters_of(options.cluster.empty() ? topics : GroupTopics{}, source.cluster),
      .with_own_log = source.cluster == own,
      .since = options.since.empty() ? std::nullopt : std::optional(source.from),
      .copy = archive::kOffsetsCopy};
  session.report.close_with(
      "no offsets are restored; repeat the command, with a longer --timeout if it needs more time");
  TRIBUTARY_ASSIGN(const auto read, read_offset_logs(session, logs));
  if (!read) return std::nullopt;
  session.report.close_with(read->has_gaps ? "because of the gaps, groups may lack offsets or have older ones"
                                           : "");
  // This fails, and names the clusters that the archive has.
  if (!read->is_archived && !read->has_records)
    TRIBUTARY_TRY(find_archived_topic(session, source, kGroupOffsetsTopic, ""));
  if (!read->has_records)
    return fail(Errc::kNotFound,
                "the archive has no offsets that were committed in this time range; try an earlier --since");
  GroupRestorer restorer(session, std::move(topics));
  TRIBUTARY_TRY(restorer.restore(*read, [&](const std::string& group) { return wanted.match(group); }));
  session.report.begin_footnotes();
  report_left_out(session, options, restorer.left_out, !restorer.restored.empty());
  return std::move(restorer.restored);
}

Json to_json(const RestoredOffset& restored) {
  return {{"group", restored.group},
          {"topic", restored.partition.first},
          {"partition", restored.partition.second},
          {"offset", restored.offset},
          {"error", error_json(restored.error)}};
}

Status restore_groups(Session& session, const ArchiveSource& source, std::span<const RestoreOrder> orders) {
  OffsetLogs logs{.clusters = {source.cluster}, .is_patient = true, .complete_ms = source.complete_ms};
  std::vector<std::string> names;
  for (const RestoreOrder& order : orders) {
    if (order.into != order.archived.name) continue;
    names.push_back(order.into);
    if (order.archived.deleted > 0) logs.end = std::min(logs.end, order.archived.deleted);
  }
  if (names.empty()) return {};
  TRIBUTARY_ASSIGN(GroupTopics topics, read_group_topics(session, names));
  TRIBUTARY_ASSIGN(const std::string own, archiving_cluster(session, ""));
  logs.with_own_log = source.cluster == own;
  // Restores of other topics may run meanwhile.
  logs.copy = fmt::format("{}offsets_{:08x}", link::kSideTopicPrefix,
                          crc32c(as_bytes(fmt::format("{}", fmt::join(names, "/")))));
  TRIBUTARY_ASSIGN(const auto read, read_offset_logs_apart(session, logs));
  if (!read) return fail(Errc::kUnsupported, "cannot read the consumer group offsets");
  if (read->has_gaps) session.report.note("because of the gaps, groups may lack offsets or have older ones");
  GroupRestorer restorer(session, std::move(topics));
  TRIBUTARY_TRY(restorer.restore(*read, [](const std::string&) { return true; }, source.has_group_configs));
  if (const auto& withheld = read->offsets.withheld(); !withheld.empty())
    session.report.failure(
        fmt::format("transactions in doubt for the groups {}", fmt::join(withheld, ", ")),
        fmt::format(
            "the archive may lack what these transactions wrote after {}, so the groups get their offsets as "
            "of that time. Their applications skip no input, but may process some of it twice",
            to_rfc3339(source.complete_ms)));
  if (const auto& ahead = restorer.left_out.groups_ahead; !ahead.empty())
    session.report.note(fmt::format(
        "these groups keep the later offsets that they have committed here: {}. If their consumers ran "
        "during the restore, they may have skipped or reread records; 'group seek' changes their offsets",
        fmt::join(ahead, ", ")));
  std::set<std::string_view> groups;
  for (const RestoredOffset& one : restorer.restored)
    if (one.error == wire::ErrorCode::kNone) groups.insert(one.group);
  if (!groups.empty()) {
    session.report.note(fmt::format("consumer groups whose offsets were restored: {}", groups.size()));
  } else if (!read->is_archived) {
    session.report.note("the archive has no consumer group offsets; set them with 'group seek'");
  }
  return {};
}

}  // namespace tributary::ops
