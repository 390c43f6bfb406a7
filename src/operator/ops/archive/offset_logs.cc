// An archived log of offsets is restored into a topic with another name, and read from there.
#include "archive/offset_logs.h"

#include "archive/restore_wait.h"
#include "archive/restores.h"
#include "topics/declared_facts.h"
#include "tributary/archive/offsets_copy.h"
#include "tributary/control/image.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/links.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::ops {
namespace {

struct OffsetsTopic {
  std::string_view name;
  std::chrono::milliseconds span;  // has all offsets that count
  void (*begin_log)(ReadOffsets&, TimestampMs complete_ms);
  Status (*take)(ReadOffsets&, const wire::BatchView&);
};
constexpr OffsetsTopic kOffsetsTopics[] = {
    {kGroupOffsetsTopic, std::chrono::days(7),
     [](ReadOffsets& read, TimestampMs complete_ms) { read.offsets.begin_log(complete_ms); },
     [](ReadOffsets& read, const wire::BatchView& batch) {
       return read.offsets.take(batch).and_then([&] { return read.starts.take_groups(batch); });
     }},
    {control::kShareStateTopic, 6 * archive::kShareStateRefresh, [](ReadOffsets&, TimestampMs) {},
     [](ReadOffsets& read, const wire::BatchView& batch) { return read.starts.take_states(batch); }}};

Status read_offsets_topic(Cluster& cluster, const OffsetsTopic& kind, const Metadata& log, TimestampMs since,
                          ReadOffsets& read) {
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(cluster, log, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(cluster, log, kLatest));
  const TopicInfo& topic = log.topics.front();
  const auto unreadable = [&](wire::ErrorCode error) {
    return fail(error == wire::ErrorCode::kUnknownTopicOrPartition ? Errc::kNotFound : Errc::kBusy,
                fmt::format("cannot read {}: {}", topic.name, wire::error_name(error)));
  };
  if (topic.partitions.empty()) return unreadable(topic.error);
  for (const PartitionInfo& partition : topic.partitions) {
    const PartitionId id{topic.name, partition.index};
    for (const wire::ErrorCode error : {starts.at(id).error, ends.at(id).error}) {
      if (error != wire::ErrorCode::kNone) return unreadable(error);
    }
    TRIBUTARY_TRY(read_batches(cluster, {id, partition.leader, starts.at(id).offset, ends.at(id).offset},
                               [&](const wire::BatchView& batch) {
                                 if (batch.max_timestamp() < since) return Status{};
                                 read.has_records = true;
                                 return kind.take(read, batch);
                               }));
  }
  return {};
}

// Also one that an interrupted command has left behind. The brokers learn of the deletion a moment later.
Status delete_offsets_copy(Session& session, const std::string& name) {
  const auto has_copy = [&] {
    return session.cluster().metadata(std::vector{name}).map([&](const Metadata& found) {
      return found.find(name) != nullptr && found.find(name)->error == wire::ErrorCode::kNone;
    });
  };
  TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), name));
  if (record.is_null()) return {};
  TRIBUTARY_TRY(topic_delete(session, {.topics = {{name}}, .if_exists = true}));
  TRIBUTARY_TRY(change_records(session, name, {{ConfigOperation::kDelete, mirror_key(name), {}}}));
  const Deadline end = session.cluster().deadline();
  while (has_copy().value_or(false) && Cluster::pause(end)) {
  }
  return {};
}

// `log` is the archive's entry for it. Returns false if a broker has refused.
Result<bool> read_archived_log(Session& session, const OffsetLogs& logs, const OffsetsTopic& kind,
                               const std::string& cluster, const StoredTopic& log, ReadOffsets& read) {
  const TimestampMs last = log.stored_until;
  if (last == 0) return true;
  const TimestampMs end = std::min({logs.end, session.now(), last > 0 ? last : INT64_MAX});
  const ArchiveSource source{
      .cluster = cluster, .from = logs.since.value_or(end - kind.span.count()), .names_namesakes = false};
  RestoreOptions copy;
  copy.topic_id = log.id;
  copy.into = logs.copy;
  copy.configs = {"cleanup.policy=delete", "retention.ms=-1"};
  TRIBUTARY_TRY(delete_offsets_copy(session, logs.copy));
  TRIBUTARY_ASSIGN(auto order, plan_restore(session, copy, source, std::string(kind.name)));
  if (!order) return false;
  order->archived.open_ends.clear();  // it was not deleted, but lost with its cluster
  report_findings(session.report, order->archived);
  if (!order->archived.is_known_to_be_empty()) {
    TRIBUTARY_ASSIGN(const bool begun, begin_restore(session, copy, source, *order));
    if (!begun) return false;
    TRIBUTARY_TRY(wait_until_restored(session, {&*order, 1},
                                      logs.is_patient ? Deadline::max() : session.cluster().deadline()));
    TRIBUTARY_TRY(count_restored(session, *order));
    TRIBUTARY_ASSIGN(const Metadata restored, session.cluster().metadata(std::vector{logs.copy}));
    TRIBUTARY_TRY(read_offsets_topic(session.cluster(), kind, restored, 0, read));
    TRIBUTARY_TRY(delete_offsets_copy(session, logs.copy));
  }
  read.has_gaps |= !order->archived.gaps.empty();
  return true;
}

// Returns false if a broker has refused.
Result<bool> read_logs_of(Session& session, const OffsetLogs& logs, const OffsetsTopic& kind,
                          ReadOffsets& read) {
  const std::string name(kind.name);
  std::string last_id;
  for (const std::string& cluster : logs.clusters) {
    TRIBUTARY_ASSIGN(const auto found,
                     read_archive_contents<StoredTopic>(session, fmt::format("{}/{}", cluster, name)));
    for (const StoredTopic& log : found) {
      read.is_archived = true;
      kind.begin_log(read, logs.complete_ms);
      last_id = log.id;
      TRIBUTARY_ASSIGN(const bool is_read, read_archived_log(session, logs, kind, cluster, log, read));
      if (!is_read) return false;
    }
  }
  if (!logs.with_own_log) return true;
  TRIBUTARY_ASSIGN(const Metadata own, visible_topics(session.cluster(), {name}));
  const TopicInfo* topic = own.find(name);
  if (topic == nullptr || topic->error != wire::ErrorCode::kNone) return true;
  if (topic->id.to_string() != last_id) kind.begin_log(read, INT64_MAX);
  TRIBUTARY_TRY(read_offsets_topic(session.cluster(), kind, own, logs.since.value_or(0), read));
  return true;
}

}  // namespace

Result<std::optional<ReadOffsets>> read_offset_logs(Session& session, const OffsetLogs& logs) {
  ReadOffsets read;
  for (const OffsetsTopic& kind : kOffsetsTopics) {
    TRIBUTARY_ASSIGN(const bool is_read, read_logs_of(session, logs, kind, read));
    if (!is_read) return std::nullopt;
  }
  return read;
}

Result<std::optional<ReadOffsets>> read_offset_logs_apart(Session& session, const OffsetLogs& logs) {
  const auto read_own_copy = [&] {
    OffsetLogs own = logs;
    own.copy += fmt::format("_{}", session.now());
    return read_offset_logs(session, own);
  };
  auto read = read_own_copy();
  // The other command has ended first, and has deleted this one's copy.
  if (!read && read.error().code == Errc::kNotFound) read = read_own_copy();
  if (!read) return read;
  TRIBUTARY_ASSIGN(const control::ConfigMap settings, read_broker_defaults(session));
  for (const auto& [key, value] : settings) {
    if (key.starts_with(mirror_key(logs.copy)))
      TRIBUTARY_TRY(delete_offsets_copy(session, key.substr(mirror_key("").size())));
  }
  return read;
}

}  // namespace tributary::ops
