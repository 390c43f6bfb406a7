#include "archive/restore.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "archive/group_restore.h"
#include "archive/recovery_orders.h"
#include "archive/restore_wait.h"
#include "archive/restored_settings.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/time_text.h"
#include "tributary/control/topic_names.h"
#include "tributary/ops/archive_hold.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/topics.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

using RestoreOrders = std::vector<RestoreOrder>;

// Returns the archived topic if it still exists here.
Result<std::optional<Metadata>> find_original(Session& session, const ArchivedTopic& archived) {
  TRIBUTARY_ASSIGN(Metadata here, session.cluster().metadata(std::vector{archived.name}));
  const TopicInfo* topic = here.find(archived.name);
  if (topic == nullptr || topic->id.to_string() != archived.id) return std::nullopt;
  return here;
}

// A topic that is restored because its leaders are lost must not wait for them.
OffsetList list_at_once(Session& session, const Metadata& topics, TimestampMs time) {
  Cluster impatient = session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(2));
  return list_offsets(impatient, topics, time).value_or(OffsetList{});
}

// The topic may have records that came after its last upload.
void note_later_records(Session& session, const ArchiveSource& source, const ArchivedTopic& archived,
                        const Metadata& here) {
  OffsetList starts = list_at_once(session, here, source.from > 0 ? source.from : kEarliest);
  OffsetList cuts = source.until < INT64_MAX ? list_at_once(session, here, source.until) : OffsetList{};
  int64_t later = 0;
  for (const auto& [id, end] : list_at_once(session, here, kLatest)) {
    const auto index = static_cast<size_t>(id.second);
    const Offset archived_end = index < archived.ends.size() ? archived.ends[index] : 0;
    const Offset last = cuts.contains(id) && cuts[id].offset >= 0 ? cuts[id].offset : end.offset;
    if (starts[id].offset >= 0)
      later += std::max<int64_t>(last - std::max(archived_end, starts[id].offset), 0);
  }
  if (later > 0)
    session.report.warn(
        fmt::format("{}: {} later offsets are not in the archive, and are not restored; see 'archive status'",
                    archived.name, later));
}

// Leaders tell the archive of DeleteRecords a moment later, or when the store works again.
Status await_trim_marks(Session& session, ArchiveSource source, const Metadata& here,
                        ArchivedTopic& archived) {
  const OffsetList starts = list_at_once(session, here, kEarliest);
  const auto is_unmarked = [&](const auto& one) {
    const auto index = static_cast<size_t>(one.first.second);
    return index < archived.ends.size() && archived.ends[index] > 0 &&
           std::min(one.second.deleted_until, one.second.offset) > archived.trimmed_until[index];
  };
  source.names_namesakes = false;
  for (const Deadline end = session.cluster().deadline(); std::ranges::any_of(starts, is_unmarked);) {
    if (!Cluster::pause(end))
      return fail(
          Errc::kBusy,
          fmt::format(
              "{} was trimmed or purged, but the archive has no note of that yet; see 'archive status', or "
              "restore the trimmed records too with --include-deleted",
              archived.name));
    TRIBUTARY_ASSIGN(archived, find_archived_topic(session, source, archived.name, archived.id));
  }
  return {};
}

// The last uploads of a deleted topic also note its trims. They may still be failing when the store is back.
Status await_end_marks(Session& session, ArchiveSource source, ArchivedTopic& archived) {
  if (archived.open_ends.empty() && !source.has_span()) return {};
  const auto is_uploading = [&] {
    const auto status = read_archive_status(session);
    return status && status->cluster_id == source.cluster && status->last_uploads > 0;
  };
  if (!is_uploading()) return {};
  const Deadline end = session.cluster().deadline();
  bool is_late = false;
  while (!is_late && is_uploading()) is_late = !Cluster::pause(end);
  if (is_late && !source.includes_deleted)
    return fail(
        Errc::kBusy,
        fmt::format("the brokers cannot finish the archive of deleted topics, so it may lack the last "
                    "records and the trims of {}; see 'archive status', or restore what it has with "
                    "--include-deleted",
                    archived.name));
  source.names_namesakes = false;
  TRIBUTARY_ASSIGN(archived, find_archived_topic(session, source, archived.name, archived.id));
  if (is_late && archived.deleted == 0)
    archived.deleted = session.now();  // so that an unknown end is reported
  return {};
}

Status compare_with_original(Session& session, const ArchiveSource& source, RestoreOrder& order) {
  TRIBUTARY_ASSIGN(const auto original, find_original(session, order.archived));
  if (!original) return await_end_marks(session, source, order.archived);
  if (!source.includes_deleted) TRIBUTARY_TRY(await_trim_marks(session, source, *original, order.archived));
  note_later_records(session, source, order.archived, *original);
  return {};
}

// With --all, topics keep their retention, although the archive may have older records.
void note_expiry(Session& session, const RestoreOrder& order) {
  const auto own = order.configs.find("retention.ms");
  const auto policy = order.configs.find("cleanup.policy");
  if (own == order.configs.end() || (policy != order.configs.end() && policy->second == "compact")) return;
  const int64_t kept_ms = parse_number<int64_t>(own->second).value_or(-1);
  if (kept_ms < 0 || order.archived.newest_record <= 0 ||
      session.now() - order.archived.newest_record <= kept_ms)
    return;
  session.report.warn(
      fmt::format("{}: its newest records are older than its retention.ms, so they are deleted immediately; "
                  "-c retention.ms=-1 keeps them",
                  order.into));
}

// A restore right after the deletion of a topic would miss the records that the brokers are still uploading.
Status await_last_uploads(Session& session, const ArchiveSource& source) {
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::vector<std::string>{}));
  if (here.cluster_id != source.cluster) return {};
  WaitNotes notes(session.report);
  Deadline end = session.cluster().deadline();
  int64_t left = INT64_MAX;
  do {
    // The restore names a partition whose upload fails, and a broker that does not answer uploads nothing.
    const auto status = read_archive_status(session);
    if (!status || status->last_uploads == 0 ||
        std::ranges::count(status->faults, "upload", &ArchiveFault::kind) > 0)
      return {};
    if (std::exchange(left, status->last_uploads) > status->last_uploads) end = session.cluster().deadline();
    notes.say(fmt::format("waiting for the last uploads of {} deleted partitions", status->last_uploads));
  } while (Cluster::pause(end));
  return fail(Errc::kBusy,
              "the brokers are still uploading the last records of deleted topics; repeat the command");
}

// Whoever restores single topics after a rollback wants these records. A recovery promises the last state.
void report_rollback(Report& report, const ArchivedTopic& topic) {
  for (const auto& [partition, offset] : topic.diverged)
    report.failure(
        fmt::format("{} partition {}", topic.name, partition),
        fmt::format("the lost cluster had been rolled back to a snapshot, and had archived nothing since. "
                    "From offset {} onward, the partition gets the records from before the rollback. Records "
                    "written after the rollback are lost, unless another cluster has them; see \"A cluster "
                    "that was rolled back\" in docs/guides/archive.md",
                    offset));
}

// Asks everything before anything is changed. A span without records must not look like a restored topic.
Result<RestoreOrders> plan_restores(Session& session, const RestoreOptions& options,
                                    const ArchiveSource& source, const TopicChoice& topics, bool is_held,
                                    size_t& refused) {
  std::vector<std::string> names;
  for (const auto& [topic, id] : topics) names.push_back(topic);
  TRIBUTARY_ASSIGN(const auto closed, options.all ? find_closed(session, names) : std::set<std::string>{});
  using Ids = std::map<std::string, std::string>;
  TRIBUTARY_ASSIGN(const Ids ordered, options.all || !options.into.empty() ? Ids{} : find_ordered(session));
  RestoreOrders orders;
  RestoreOptions one = options;
  for (const auto& [topic, id] : topics) {
    one.topic_id = ordered.contains(topic) ? ordered.at(topic) : id;
    one.sets_aside = is_held || closed.contains(topic) || ordered.contains(topic);
    TRIBUTARY_ASSIGN(auto order, plan_restore(session, one, source, topic));
    if (!order) {
      ++refused;
      continue;
    }
    const Uuid replaced = order->replaces ? order->replaces->topics.front().id : Uuid{};
    TRIBUTARY_TRY(session.preview.require("topic " + topic,
                                          {order->archived.id, replaced.to_string(), order->sets_aside},
                                          "has been recreated"));
    TRIBUTARY_TRY(compare_with_original(session, source, *order));
    const ArchivedTopic& archived = order->archived;
    report_findings(session.report, archived);
    if (archived.trimmed > 0 && !options.is_recovery)
      session.report.warn(
          fmt::format("{}: {} offsets had been deleted from the topic, and are left out; "
                      "--include-deleted restores those that the archive has",
                      topic, archived.trimmed));
    options.is_recovery ? report_rollback(session.report, archived) : note_expiry(session, *order);
    if (!archived.is_known_to_be_empty() || options.is_recovery) {
      orders.push_back(std::move(*order));
    } else if (!source.has_span() && (options.all || archived.gaps.empty())) {
      session.report.warn(
          fmt::format("{}: the archive has no records of this topic, so it stays empty", topic));
      orders.push_back(std::move(*order));
    } else if (options.all) {
      session.report.warn(
          fmt::format("{}: not restored, because it has no records in this time range", topic));
    } else {
      const std::string newest = to_rfc3339(archived.newest_record);
      session.report.failure(
          topic, fmt::format("not restored, because the archive has no records of this topic{}{}",
                             source.has_span() ? " in this time range" : "",
                             archived.newest_record > 0 ? "; it has records up to " + newest : ""));
    }
  }
  if (orders.empty() && source.has_span() && !session.report.failed())
    return fail(Errc::kNotFound, "nothing is restored, because no topic has records in this time range");
  return orders;
}

void note_deletion(Session& session, const RestoreOptions& options, const RestoreOrder& order) {
  const ArchivedTopic& topic = order.archived;
  if (!options.all || !options.includes_deleted || (topic.deleted == 0 && !topic.is_replaced)) return;
  session.report.warn(
      fmt::format("{0}: this topic had been deleted{1}, and {2} restored with the others; if you do not want "
                  "it, run 'tributary topic delete {0}'",
                  topic.name, topic.deleted > 0 ? " by " + to_rfc3339(topic.deleted) : "",
                  options.dry_run ? "would be" : "is"));
}

// The offsets must wait for the records, because no group gets one beyond the end of a partition.
void note_groups(Session& session, const std::vector<std::string>& archived, const std::string& cluster) {
  if (std::ranges::find(archived, "__consumer_offsets") == archived.end())
    return session.report.note("the archive has no consumer group offsets; set them with 'group seek'");
  session.report.note(fmt::format(
      "consumer group offsets are restored only with --wait. To restore them separately, wait until all "
      "records are restored and, before consumers start, run 'tributary group restore --cluster {}'",
      cluster));
}

std::string time_or_empty(TimestampMs time) { return time > 0 ? to_rfc3339(time) : ""; }

Json gaps_as_json(const PartitionGaps& all) {
  Json list = Json::array();
  for (const auto& [partition, gaps] : all) {
    for (const auto& gap : gaps)
      list.push_back({{"partition", partition}, {"start_offset", gap.from}, {"end_offset", gap.until}});
  }
  return list;
}

// `counts` is empty unless the command has waited.
std::vector<RestoredTopic> describe_restores(const RestoreOptions& options, const ArchiveSource& source,
                                             const RestoreOrders& orders,
                                             const std::vector<RestoredRecords>& counts) {
  std::vector<RestoredTopic> topics;
  for (size_t i = 0; i < orders.size(); ++i) {
    const ArchivedTopic& topic = orders[i].archived;
    const bool is_done = !counts.empty() || orders[i].stage == RestoreOrder::Stage::kDone;
    topics.push_back({.name = orders[i].into,
                      .partitions = topic.partitions,
                      .cluster = source.cluster,
                      .source_topic = topic.name,
                      .source_topic_id = topic.id,
                      .records_until = time_or_empty(std::min(topic.newest_record, source.until)),
                      .deleted = time_or_empty(topic.deleted),
                      .status = is_done           ? "RESTORED"
                                : options.dry_run ? "VALID"
                                                  : "RESTORING",
                      .gaps = topic.gaps,
                      .records = counts.empty() ? std::nullopt : std::optional(counts[i]),
                      .ends = {}});
    for (size_t partition = 0; partition < topic.ends.size(); ++partition)
      topics.back().ends.push_back({topic.ends[partition], topic.end_times[partition]});
  }
  return topics;
}

// The summary is the last line of the command.
Result<std::vector<RestoredRecords>> count_restores(Session& session, RestoreOrders& orders) {
  int64_t missing = 0;
  std::vector<RestoredRecords> counts;
  RestoredRecords all;
  for (RestoreOrder& order : orders) {
    TRIBUTARY_ASSIGN(counts.emplace_back(), count_restored(session, order));
    all = {all.count + counts.back().count, all.is_exact && counts.back().is_exact,
           all.transactions_in_doubt + counts.back().transactions_in_doubt};
    for (const auto& [partition, gaps] : order.archived.gaps)
      for (const auto& gap : gaps) missing += gap.until - gap.from;
  }
  std::string summary = fmt::format("restored {}{} records", all.is_exact ? "" : "up to ", all.count);
  if (missing > 0) summary += fmt::format("; {} offsets are missing from the archive", missing);
  if (all.transactions_in_doubt > 0)
    summary += fmt::format("; transactions in doubt: {}", all.transactions_in_doubt);
  session.report.close_with(summary);
  return counts;
}

// A topic that cannot be restored holds up no other one. It is taken out of `orders`.
Status await_records(Session& session, RestoreOrders& orders) {
  RestoreOrders plain, ordered;
  for (const RestoreOrder& order : orders) (order.sets_aside ? ordered : plain).push_back(order);
  TRIBUTARY_ASSIGN(const auto unrestored, await_orders(session, ordered));
  std::erase_if(orders, [&](const RestoreOrder& order) { return unrestored.contains(order.into); });
  return wait_until_restored(session, plain, Deadline::max());
}

Result<std::vector<RestoredRecords>> await_restores(Session& session, const RestoreOptions& options,
                                                    const ArchiveSource& source, RestoreOrders& orders) {
  int64_t offsets = 0;
  for (const RestoreOrder& order : orders) offsets += order.archived.offsets;
  session.report.note(fmt::format("waiting for the brokers to restore up to {} records", offsets));
  session.report.close_with(
      options.all ? "the brokers continue in the background; repeat the command to finish the restore"
                  : "the brokers continue in the background; 'link describe @archive' shows the progress");
  TRIBUTARY_TRY(await_records(session, orders));
  session.report.close_with("");
  TRIBUTARY_ASSIGN(auto counts, count_restores(session, orders));
  const std::string summary = session.report.summary();
  session.report.close_with(
      summary + (options.all ? "; repeat the command to finish the restore"
                             : "; 'tributary group restore' restores the consumer group offsets"));
  TRIBUTARY_TRY(restore_groups(session, source, orders));
  session.report.close_with(summary);
  return counts;
}

void note_next_steps(Session& session, const RestoreOptions& options, const RestoreOrders& orders) {
  const auto is_running = [](const RestoreOrder& order) { return order.stage != RestoreOrder::Stage::kDone; };
  if (options.is_recovery) return;  // it has a summary
  if (std::ranges::none_of(orders, is_running))
    return session.report.note("this was already restored by an earlier command");
  if (!options.wait)
    session.report.note(
        "clients can write when all records are restored; 'link describe @archive' shows the progress");
  const bool has_retention = std::ranges::any_of(
      options.configs, [](const std::string& config) { return config.starts_with("retention."); });
  if (!options.all && !has_retention)
    session.report.warn("the records do not expire; set retention.ms when you know how long to keep them");
  if (options.all && !has_retention)
    session.report.warn(
        "the topics get their original retention settings, so restored records that exceed the retention are "
        "deleted");
}

void note_written_topics(Session& session, const RestoreOptions& options, const RestoreOrders& orders) {
  Metadata replaced;
  for (const RestoreOrder& order : orders) {
    if (!order.sets_aside || !order.replaces) continue;
    replaced.brokers = order.replaces->brokers;
    replaced.topics.push_back(order.replaces->topics.front());
  }
  if (replaced.topics.empty()) return;
  // The brokers may be replacing them already.
  std::set<std::string> written;
  for (const auto& [id, end] : list_at_once(session, replaced, kLatest))
    if (end.offset > 0) written.insert(id.first);
  if (!written.empty())
    session.report.warn(fmt::format(
        "clients have written to {} since the {}; those records {} the restored records, with new offsets",
        fmt::join(written, ", "), options.all ? "loss" : "deletion",
        options.dry_run ? "would follow" : "follow"));
}

// Returns the orders that the brokers have accepted.
Result<RestoreOrders> begin_restores(Session& session, const RestoreOptions& options,
                                     const ArchiveSource& source, RestoreOrders planned) {
  const std::string summary = session.report.summary();
  session.report.close_with("repeat the command to restore the rest");
  note_written_topics(session, options, planned);
  RestoreOrders orders;
  for (RestoreOrder& order : planned) {
    TRIBUTARY_ASSIGN(const bool begun, begin_restore(session, options, source, order));
    if (!begun) continue;
    note_deletion(session, options, order);
    orders.push_back(std::move(order));
  }
  session.report.close_with(summary);
  return orders;
}

// Links would take a topic that is not restored for a new one.
Status end_hold_after(Session& session, const RestoreOptions& options, size_t refused) {
  if (refused > 0)
    return fail(Errc::kExists,
                "the cluster is still awaiting recovery, because some topics were not restored. Fix the "
                "cause and repeat the command, or continue without them: 'tributary archive resume'");
  TRIBUTARY_ASSIGN(const bool has_ended, end_hold(session, options.dry_run));
  if (!has_ended) return fail(Errc::kBusy, "the cluster is still awaiting recovery; repeat the command");
  session.report.note(options.dry_run
                          ? "the cluster would no longer be awaiting recovery"
                          : "the cluster is no longer awaiting recovery, so links and uploads resume");
  return {};
}

// A topic that an earlier command has restored keeps its source.
Result<TopicChoice> choose_undeleted(Session& session, const ArchiveSource& source, const TopicChoice& all) {
  TopicChoice chosen;
  std::vector<std::string> deleted;
  for (const auto& [name, id] : all) {
    TRIBUTARY_ASSIGN(const auto found,
                     read_archive_contents<StoredTopic>(session, fmt::format("{}/{}", source.cluster, name)));
    const auto living = id.empty() && !found.empty() ? last_living(found, source.until) : id;
    if (!living) {
      deleted.push_back(name);
    } else if (found.empty() || (id.empty() && *living == choose_archived(found).id)) {
      chosen.emplace_back(name, id);
    } else {
      TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), name));
      chosen.emplace_back(name, text_in(record, "cluster_id") == source.cluster ? id : *living);
    }
  }
  const std::string text = fmt::format(
      "these topics had been deleted, and are not restored unless you name them or add --include-deleted: {}",
      fmt::join(deleted, ", "));
  if (chosen.empty() && !deleted.empty()) session.report.failure("nothing is restored", text);
  if (!chosen.empty() && !deleted.empty()) session.report.warn(text);
  return chosen;
}

Result<std::vector<RestoredTopic>> restore_topics(Session& session, const RestoreOptions& options) {
  TRIBUTARY_ASSIGN(const ArchiveSource source, find_source(session, options));
  TRIBUTARY_TRY(await_last_uploads(session, source));
  TRIBUTARY_ASSIGN(const auto names,
                   options.all ? list_archived_topics(session, source.cluster) : options.topics);
  TopicChoice topics;
  for (const std::string& name : names) {
    // Internal topics belong to each cluster.
    if (!options.all || !name.starts_with("__")) topics.emplace_back(name, options.topic_id);
  }
  if (options.all && !options.includes_deleted) {
    TRIBUTARY_ASSIGN(topics, choose_undeleted(session, source, topics));
  }
  TRIBUTARY_ASSIGN(const bool is_held, options.all ? awaits_restore(session) : false);
  TRIBUTARY_ASSIGN(auto restored, restore_chosen(session, options, source, topics, is_held));
  if (is_held && !options.dry_run) TRIBUTARY_TRY(settle_kept_records(session, false));
  if (options.all && !options.wait && !restored.empty() && !restored.front().records)
    note_groups(session, names, source.cluster);
  return restored;
}

}  // namespace

Result<std::vector<RestoredTopic>> restore_chosen(Session& session, RestoreOptions options,
                                                  const ArchiveSource& source, const TopicChoice& topics,
                                                  bool is_held) {
  size_t refused = 0;
  TRIBUTARY_ASSIGN(RestoreOrders planned, plan_restores(session, options, source, topics, is_held, refused));
  const bool sets_aside = std::ranges::any_of(planned, &RestoreOrder::sets_aside);
  options.wait |= is_held || (options.all && sets_aside);
  // Before the topics, whose retention may depend on them.
  if (options.all && (is_held || !options.is_recovery))
    TRIBUTARY_TRY(restore_settings(session, options, source.cluster, is_held));
  if (!options.all && !options.dry_run && !planned.empty())
    TRIBUTARY_TRY(restore_notes_for_some(session, source.cluster));
  const size_t wanted = planned.size();
  TRIBUTARY_ASSIGN(RestoreOrders orders, begin_restores(session, options, source, std::move(planned)));
  const bool has_begun = !options.dry_run && !orders.empty();
  std::vector<RestoredRecords> counts;
  if (has_begun && options.wait) {
    TRIBUTARY_ASSIGN(counts, await_restores(session, options, source, orders));
    if (sets_aside && !options.all) TRIBUTARY_TRY(settle_kept_records(session, false));
  }
  if (is_held) TRIBUTARY_TRY(end_hold_after(session, options, refused + wanted - orders.size()));
  session.report.begin_footnotes();
  if (has_begun) note_next_steps(session, options, orders);
  return describe_restores(options, source, orders, counts);
}

Result<std::vector<RestoredTopic>> recall_restores(Session& session, const ArchiveSource& source,
                                                   const TopicChoice& topics) {
  RestoreOrders orders;
  for (const auto& [name, id] : topics) {
    TRIBUTARY_ASSIGN(ArchivedTopic archived, find_archived_topic(session, source, name, id));
    report_findings(session.report, archived);
    report_rollback(session.report, archived);
    orders.push_back({.archived = std::move(archived), .into = name, .stage = RestoreOrder::Stage::kDone});
  }
  TRIBUTARY_ASSIGN(const auto counts, count_restores(session, orders));
  return describe_restores({}, source, orders, counts);
}

Json to_json(const RestoredTopic& topic) {
  const auto time = [](const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); };
  Json json{{"topic", topic.name},
            {"partitions", topic.partitions},
            {"cluster_id", topic.cluster},
            {"source_topic", topic.source_topic},
            {"source_topic_id", topic.source_topic_id},
            {"records_until", time(topic.records_until)},
            {"deleted", time(topic.deleted)},
            {"status", topic.status},
            {"gaps", gaps_as_json(topic.gaps)}};
  if (!topic.records) return json;
  json["records"] = topic.records->count;
  json["records_exact"] = topic.records->is_exact;
  json["transactions_in_doubt"] = topic.records->transactions_in_doubt;
  return json;
}

Result<std::vector<RestoredTopic>> restore(Session& session, const RestoreOptions& options) {
  if (options.topics.empty() != options.all)
    return fail(Errc::kInvalidArgument, "specify topics, or use --all");
  if (!options.into.empty() && options.topics.size() != 1)
    return fail(Errc::kInvalidArgument, "--into needs exactly one topic");
  if (const auto fault = control::target_name_fault(options.into); fault && !options.into.empty())
    return fail(Errc::kInvalidArgument, "--into: " + *fault);
  if (std::set(options.topics.begin(), options.topics.end()).size() < options.topics.size())
    return fail(Errc::kInvalidArgument, "specify each topic only once");
  RestoreOptions plain = options;
  if (!options.all && options.into == options.topics.front()) plain.into.clear();
  return restore_topics(session, plain);
}

}  // namespace tributary::ops
