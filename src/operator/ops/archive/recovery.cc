#include "tributary/ops/recovery.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "archive/copied_offsets.h"
#include "archive/recovered_links.h"
#include "archive/restore.h"
#include "archive/set_aside.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/archive_hold.h"

namespace tributary::ops {
namespace {

// The topics of the lost cluster.
struct LostTopics {
  TopicChoice to_restore;
  TopicChoice restored;  // by an earlier command
  std::vector<std::string> deleted;
};

// `found` has the topics of one name, the oldest first. Those before a deleted one were gone by then, too.
// Returns null if the name had no topic when the cluster was lost.
std::optional<std::string> last_living(const std::vector<StoredTopic>& found) {
  std::vector<StoredTopic> living;
  for (const StoredTopic& one : found) {
    if (one.deleted == 0) {
      living.push_back(one);
    } else if (one.unfinished_copy_of.empty()) {
      living.clear();
    }
  }
  if (living.empty()) return std::nullopt;
  return choose_archived(living).id;
}

// Returns the id of the topic that this one is restored from; empty if it is none of that cluster.
Result<std::string> restored_from(Session& session, const TopicInfo& topic, const std::string& cluster) {
  TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), topic.name));
  const bool is_restored = text_in(record, "cluster_id") == cluster &&
                           text_in(record, "topic") == topic.name &&
                           text_in(record, "restored_id") == topic.id.to_string();
  return std::string(is_restored ? text_in(record, "topic_id") : "");
}

Result<LostTopics> find_lost_topics(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(const auto names, list_archived_topics(session, cluster));
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::nullopt));
  LostTopics topics;
  for (const std::string& name : names) {
    if (name.starts_with("__")) continue;
    TRIBUTARY_ASSIGN(const auto found,
                     read_archive_contents<StoredTopic>(session, fmt::format("{}/{}", cluster, name)));
    const TopicInfo* topic = here.find(name);
    TRIBUTARY_ASSIGN(const std::string source, topic ? restored_from(session, *topic, cluster) : "");
    const auto is_source = [&](const StoredTopic& one) { return one.id == source && one.deleted == 0; };
    if (std::ranges::any_of(found, is_source)) {
      topics.restored.emplace_back(name, source);
      topics.to_restore.emplace_back(name, source);
    } else if (const auto id = last_living(found)) {
      topics.to_restore.emplace_back(name, *id);
    } else {
      topics.deleted.push_back(name);
    }
  }
  return topics;
}

// Returns whether an earlier command has restored everything. Only the wait for the links may be left then.
Result<bool> is_recovered(Session& session, const RecoverOptions& options, const std::string& cluster,
                          const LostTopics& topics) {
  if (cluster != options.id) return false;
  TRIBUTARY_ASSIGN(const std::string hold, read_hold(session));
  std::vector<std::string> names;
  for (const auto& [name, id] : topics.to_restore) names.push_back(name);
  TRIBUTARY_ASSIGN(const auto aside, find_set_aside(session, names));
  if (!hold.empty() || !aside.empty()) return false;
  if (!topics.restored.empty()) return true;
  return fail(
      Errc::kNotFound,
      fmt::format("{} has nothing to recover: it is not held, so it has not started empty, or 'archive "
                  "resume' has let it start anew. 'tributary restore' brings single topics back, and "
                  "--cluster names the id that a lost cluster had",
                  options.name));
}

// Links that have gone on no longer tell where they were.
Result<CopiedOffsets> find_copied(Session& session, const RecoverOptions& options, const LostTopics& topics,
                                  bool may_have_gone_on) {
  std::vector<std::string> names = options.declared_topics;
  for (const auto& [name, id] : topics.to_restore) names.push_back(name);
  if (!may_have_gone_on) return read_copied_offsets(session, options, names);
  CopiedOffsets unknown;
  for (const Neighbour& other : options.neighbours)
    if (other.is_target) unknown.silent.push_back(other.name);
  return unknown;
}

bool is_copy_of(const CopiedOffset& one, const RestoredTopic& topic) {
  return one.source.first == topic.name && (one.source_id.empty() || one.source_id == topic.source_topic_id);
}

// Other clusters may know of partitions that were added after the last upload.
size_t lost_partitions(const RestoredTopic& topic, const CopiedOffsets& copied) {
  size_t count = topic.ends.size();
  for (const CopiedOffset& one : copied.known)
    if (is_copy_of(one, topic)) count = std::max(count, static_cast<size_t>(one.source.second) + 1);
  return count;
}

std::vector<RecoveredPartition> recovered_partitions(const std::vector<RestoredTopic>& topics,
                                                     const CopiedOffsets& copied) {
  std::multimap<PartitionId, const CopiedOffset*> copies;
  for (const CopiedOffset& one : copied.known) copies.emplace(one.source, &one);
  std::vector<RecoveredPartition> partitions;
  for (const RestoredTopic& topic : topics) {
    std::vector<ArchivedEnd> ends = topic.ends;
    ends.resize(lost_partitions(topic, copied));
    for (size_t i = 0; i < ends.size(); ++i) {
      RecoveredPartition partition{{topic.name, static_cast<int32_t>(i)}, ends[i], {}};
      for (auto [at, end] = copies.equal_range(partition.id); at != end; ++at) {
        const CopiedOffset& one = *at->second;
        if (is_copy_of(one, topic) && one.copy.end.value_or(INT64_MAX) > partition.archived.offset)
          partition.copies.push_back(one.copy);
      }
      for (const std::string& cluster : copied.silent)
        partition.copies.push_back({cluster, "", std::nullopt});
      partitions.push_back(std::move(partition));
    }
  }
  return partitions;
}

std::vector<std::string> unarchived_topics(const RecoverOptions& options, const CopiedOffsets& copied,
                                           const LostTopics& topics) {
  std::set names(options.declared_topics.begin(), options.declared_topics.end());
  for (const CopiedOffset& one : copied.known) names.insert(one.source.first);
  for (const auto& [name, id] : topics.to_restore) names.erase(name);
  for (const std::string& name : topics.deleted) names.erase(name);
  return {names.begin(), names.end()};
}

void note_losses(Report& report, const Recovery& recovery, const CopiedOffsets& copied) {
  report.note(
      "the archive has nothing of a partition from its END-OFFSET on. Later records are lost, unless another "
      "cluster has copied them, or a link brings them again");
  if (std::ranges::any_of(recovery.partitions, [](const auto& one) { return !one.copies.empty(); }))
    report.note(
        "consumer groups of this cluster never get the records that only another cluster has "
        "(COPIED-BEYOND-THAT), and their copied offsets pass them. Process those records there");
  for (const RestoredTopic& topic : recovery.topics) {
    if (const size_t count = lost_partitions(topic, copied); count > topic.ends.size())
      report.note(fmt::format(
          "{0} had {1} partitions, but the archive knows only {2}. If the topic lacks the others now, "
          "'tributary topic add-partitions {0} -p {1}' adds them, empty",
          topic.name, count, topic.ends.size()));
  }
  if (!recovery.unarchived_topics.empty())
    report.note(fmt::format("the archive has nothing of these topics, so they begin empty: {}",
                            fmt::join(recovery.unarchived_topics, ", ")));
  if (!recovery.deleted_topics.empty())
    report.note(fmt::format(
        "these topics had been deleted, and do not come back: {}. 'tributary restore TOPIC' brings one back",
        fmt::join(recovery.deleted_topics, ", ")));
  report.note(
      "the archive has no links. Those of the description are back; repeat what you had done to links at run "
      "time, such as 'link create', 'alter', 'pause' or 'delete'");
}

}  // namespace

Json to_json(const RecoveredPartition& partition) {
  const TimestampMs time = partition.archived.time;
  Json json{{"topic", partition.id.first},
            {"partition", partition.id.second},
            {"end_offset", partition.archived.offset},
            {"archived_until", time > 0 ? Json(to_rfc3339(time)) : Json(nullptr)},
            {"later_copies", Json::array()}};
  for (const LaterCopy& copy : partition.copies)
    json["later_copies"].push_back({{"cluster", copy.cluster},
                                    {"topic", copy.topic.empty() ? Json(nullptr) : Json(copy.topic)},
                                    {"end_offset", or_null(copy.end)}});
  return json;
}

Json to_json(const Recovery& recovery) {
  return {{"cluster_id", recovery.cluster},
          {"topics", to_json(recovery.topics)},
          {"partitions", to_json(recovery.partitions)},
          {"deleted_topics", recovery.deleted_topics},
          {"unarchived_topics", recovery.unarchived_topics}};
}

Result<Recovery> recover(Session& session, const RecoverOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::vector<std::string>{}));
  if (here.cluster_id != options.id)
    return fail(Errc::kExists,
                fmt::format("the cluster at the address of {} has the id {}, but the description "
                            "says {}; deploy the rendered files",
                            options.name, here.cluster_id, options.id));
  const ArchiveSource source{.cluster = options.cluster.empty() ? options.id : options.cluster,
                             .names_namesakes = false};
  TRIBUTARY_TRY(check_archiving_cluster(session, source.cluster));
  TRIBUTARY_ASSIGN(const LostTopics topics, find_lost_topics(session, source.cluster));
  TRIBUTARY_ASSIGN(const bool is_done, is_recovered(session, options, source.cluster, topics));
  const bool may_have_gone_on = is_done || (source.cluster != options.id && !topics.restored.empty());
  TRIBUTARY_ASSIGN(const CopiedOffsets copied, find_copied(session, options, topics, may_have_gone_on));
  Recovery recovery{.cluster = source.cluster, .deleted_topics = topics.deleted};
  RestoreOptions all;
  all.all = all.wait = true;
  all.dry_run = options.dry_run;
  if (is_done) session.report.note("an earlier command has restored this cluster");
  TRIBUTARY_ASSIGN(recovery.topics, is_done ? recall_restores(session, source, topics.restored)
                                            : restore_chosen(session, all, source, topics.to_restore));
  session.report.pass_footnotes();
  if (!options.dry_run) TRIBUTARY_TRY(await_links(session, options));
  recovery.partitions = recovered_partitions(recovery.topics, copied);
  recovery.unarchived_topics = unarchived_topics(options, copied, topics);
  session.report.begin_footnotes();
  note_losses(session.report, recovery, copied);
  return recovery;
}

}  // namespace tributary::ops
