#include "archive/loss_report.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/base/time_text.h"
#include "tributary/link/definition.h"
#include "tributary/link/hold.h"
#include "tributary/ops/links.h"
#include "tributary/reports/report.h"

namespace tributary::ops {
namespace {

struct StoredCopy {
  std::string topic, topic_id, cluster, into;
  int32_t partition = 0;
  Offset end = -1;  // not known

  void cells(auto& f) { f.cells(topic, partition, topic_id, cluster, into, end); }
};
struct StoredLosses {
  std::string cluster;
  TimestampMs complete_ms = INT64_MAX;
  std::vector<StoredCopy> copies = {};
  std::vector<std::string> silent = {};

  void fields(auto& f) {
    f("cluster_id", cluster, "complete_ms", complete_ms, "copies", copies, "silent", silent);
  }
};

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
                                           const Recovery& recovery) {
  std::set names(options.declared_topics.begin(), options.declared_topics.end());
  for (const CopiedOffset& one : copied.known) names.insert(one.source.first);
  for (const RestoredTopic& topic : recovery.topics) names.erase(topic.name);
  for (const std::string& name : recovery.deleted_topics) names.erase(name);
  return {names.begin(), names.end()};
}

void report_torn_transactions(Report& report, const Recovery& recovery, TimestampMs complete_ms) {
  std::vector<std::string> topics;
  for (const RestoredTopic& topic : recovery.topics)
    if (topic.records && topic.records->last_commit_ms > complete_ms) topics.push_back(topic.name);
  if (topics.empty()) return;
  report.failure(fmt::format("transactions in doubt in {}", fmt::join(topics, ", ")),
                 fmt::format("they committed after {}, and the archive is complete for all partitions only "
                             "up to that time. Their records in other partitions may be lost",
                             to_rfc3339(complete_ms)));
}

void note_missing_parts(Report& report, const Recovery& recovery, const CopiedOffsets& copied) {
  for (const RestoredTopic& topic : recovery.topics) {
    if (const size_t count = lost_partitions(topic, copied); count > topic.ends.size())
      report.note(fmt::format(
          "{0} had {1} partitions, but the archive has only {2}. If the other partitions are missing now, "
          "'tributary topic add-partitions {0} -p {1}' adds them as empty partitions",
          topic.name, count, topic.ends.size()));
  }
  if (!recovery.unarchived_topics.empty())
    report.note(fmt::format("the archive has no data for these topics, so they start empty: {}",
                            fmt::join(recovery.unarchived_topics, ", ")));
  if (!recovery.deleted_topics.empty())
    report.note(
        fmt::format("these topics had been deleted, and are not restored: {}. To restore one, run 'tributary "
                    "restore TOPIC'",
                    fmt::join(recovery.deleted_topics, ", ")));
}

std::string summary_of(const Report& report, const RecoverOptions& options, const Recovery& recovery) {
  RestoredRecords all;
  for (const RestoredTopic& topic : recovery.topics) {
    all.count += topic.records.value_or(RestoredRecords{}).count;
    all.is_exact &= topic.records.value_or(RestoredRecords{}).is_exact;
  }
  const std::string topics =
      fmt::format("{} topic{}", recovery.topics.size(), recovery.topics.size() == 1 ? "" : "s");
  const std::string back =
      options.dry_run ? "would be restored: " + topics
                      : fmt::format("restored: {} with {}{} record{}", topics, all.is_exact ? "" : "up to ",
                                    all.count, all.count == 1 ? "" : "s");
  const bool has_copies = std::ranges::any_of(recovery.partitions, [](const RecoveredPartition& one) {
    return std::ranges::any_of(one.copies, [](const LaterCopy& copy) { return copy.end.has_value(); });
  });
  const bool has_sources = std::ranges::any_of(options.neighbours, &Neighbour::is_source);
  const std::string lost = fmt::format("lost: what was written after each partition's END-OFFSET{}",
                                       has_sources ? ", unless a link copies it again" : "");
  std::vector<std::string> next;
  if (options.dry_run) next.emplace_back("run the command without --dry-run");
  if (!options.dry_run && report.failed()) next.emplace_back("resolve the errors above");
  if (has_copies)
    next.push_back(
        fmt::format("review the records in the column COPIED-BEYOND-THAT, which only other clusters still "
                    "have ('tributary platform leftovers PLATFORM-FILE {}' prints them)",
                    options.name));
  if (!options.dry_run)
    next.emplace_back("start the consumers and transactional producers, and run 'tributary platform verify'");
  return fmt::format("{}; {}; next: {}", back, lost, fmt::join(next, ", then "));
}

}  // namespace

// If the offsets do not fit, a repeated command says that it does not know them.
Status store_loss_report(Session& session, const LossReport& report) {
  StoredLosses stored{report.cluster, report.complete_ms, {}, report.copied.silent};
  for (const CopiedOffset& one : report.copied.known)
    stored.copies.push_back({one.source.first, one.source_id, one.copy.cluster, one.copy.topic,
                             one.source.second, one.copy.end.value_or(-1)});
  if (reports::to_text(stored).size() > link::kLongestConfigValue) {
    for (const StoredCopy& one : std::exchange(stored.copies, {}))
      if (std::ranges::count(stored.silent, one.cluster) == 0) stored.silent.push_back(one.cluster);
  }
  return change_records(session, "the data loss report",
                        {{ConfigOperation::kSet, std::string(link::kRecoveredKey), reports::to_text(stored)}})
      .map([](bool) {});
}

Result<std::optional<LossReport>> read_loss_report(Session& session) {
  TRIBUTARY_ASSIGN(const std::string text, read_config(session.cluster(), {ConfigResource::Type::kBroker, ""},
                                                       std::string(link::kRecoveredKey)));
  const auto stored = reports::understood<StoredLosses>(text);
  if (stored.cluster.empty()) return std::nullopt;
  LossReport report{stored.cluster, stored.complete_ms, {{}, stored.silent}};
  for (const StoredCopy& one : stored.copies)
    report.copied.known.push_back(
        {{one.topic, one.partition},
         one.topic_id,
         {one.cluster, one.into, one.end < 0 ? std::nullopt : std::optional(one.end)}});
  return report;
}

void conclude_recovery(Report& report, const RecoverOptions& options, const LossReport& losses,
                       Recovery& recovery) {
  recovery.partitions = recovered_partitions(recovery.topics, losses.copied);
  recovery.unarchived_topics = unarchived_topics(options, losses.copied, recovery);
  report.begin_footnotes();
  report_torn_transactions(report, recovery, losses.complete_ms);
  note_missing_parts(report, recovery, losses.copied);
  report.close_with(summary_of(report, options, recovery));
}

}  // namespace tributary::ops
