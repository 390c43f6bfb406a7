#include "archive/restore_wait.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/link/hold.h"
#include "tributary/ops/archive_watch.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/links.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

// A broker may still have the record of an earlier topic with this name.
Result<bool> is_writable(Cluster& cluster, const RestoreOrder& order) {
  TRIBUTARY_ASSIGN(const Json record, read_restore_record(cluster, order.into));
  return !record.is_null() && text_in(record, "state") == "promoted" &&
         (order.id.is_zero() || text_in(record, "restored_id") == order.id.to_string());
}

// Somebody has deleted the link, or the topic with its record.
bool is_cancelled(Cluster& cluster, const RestoreOrder& order) {
  const auto record = read_restore_record(cluster, order.into);
  return record && record->is_null();
}

void report_notes(Report& report, const PartitionId& id, const wire::ArchiveNotes& notes) {
  constexpr size_t kShown = 10;
  const std::string partition = fmt::format("{} partition {}", id.first, id.second);
  if (notes.unended > 0)
    report.note(
        fmt::format("{}: transactions that were still open where the restored records end are aborted: {}",
                    partition, notes.unended));
  if (notes.untimed > 0)
    report.warn(fmt::format(
        "{}: {} records have no timestamp; they are restored because they may be of this time range",
        partition, notes.untimed));
  if (notes.in_doubt.empty()) return;
  const auto shown = std::span(notes.in_doubt).first(std::min(notes.in_doubt.size(), kShown));
  report.failure(
      partition,
      fmt::format("the archive lacks the end of the transactions that begin at these offsets: {}{}. "
                  "They may have been committed, but are restored as aborted; 'tributary consume' "
                  "without --read-committed shows their records",
                  fmt::join(shown, ", "), shown.size() < notes.in_doubt.size() ? " and more" : ""));
}

}  // namespace

RestoreProgress progress_of(const std::vector<LinkStatus>& links, std::span<const RestoreOrder> orders) {
  std::set<std::string_view> topics;
  int64_t partitions = 0, copying = 0, damaged = 0, reported = 0, left = 0;
  for (const RestoreOrder& order : orders) {
    topics.insert(order.into);
    partitions += order.archived.partitions;
  }
  std::string reason;
  for (const LinkStatus& link : links) {
    for (const LinkPartition& one : link.partitions) {
      if (link.name != "@archive" || !topics.contains(one.topic) || one.state.starts_with("clos")) continue;
      const bool has_fault = one.state == "stalled" || one.state == "failed";
      ++reported;
      copying += one.state == "restoring" || has_fault;
      damaged += one.state == "failed";
      left += one.lag.value_or(0);
      if (has_fault || reason.empty()) reason = one.reason;
    }
  }
  if (reported == 0) return {"waiting for the partition leaders"};
  if (copying == 0 && reported == partitions)
    return {"the copy has finished; the topics will become writable next"};
  const std::string text = fmt::format("restoring {} of {} partitions{}{}", copying, partitions,
                                       left > 0 ? fmt::format(", offsets left: {}", left) : "",
                                       reason.empty() ? "" : "; " + reason);
  const bool is_stuck = damaged > 0 && damaged == copying;
  return {is_stuck ? reason : text, is_stuck};
}

// The restore goes on while brokers or the store fail, and so does this.
Status wait_until_restored(Session& session, std::span<const RestoreOrder> orders, Deadline end) {
  WaitNotes notes(session.report);
  RestoreProgress progress;
  auto waiting = orders.begin();
  // A broker learns of a new record a moment later.
  constexpr std::chrono::seconds kRecordWait{10};
  auto last_seen = std::chrono::steady_clock::now();
  do {
    while (waiting != orders.end() && is_writable(session.cluster(), *waiting).value_or(false)) ++waiting;
    if (waiting == orders.end()) return {};
    if (!is_cancelled(session.cluster(), *waiting)) last_seen = std::chrono::steady_clock::now();
    if (std::chrono::steady_clock::now() > last_seen + kRecordWait) {
      session.report.close_with("");
      return fail(
          Errc::kNotFound,
          fmt::format("the restore of {} was canceled; delete the topic if it exists, and repeat the command",
                      waiting->into));
    }
    const auto links = read_links(session);
    if (!links && is_final(links.error())) return tl::unexpected<Error>(links.error());
    progress = links ? progress_of(*links, orders) : RestoreProgress{links.error().message};
    if (progress.is_stuck)
      return fail(Errc::kCorruption,
                  progress.text + ". Put the object back, or delete it to continue without its records");
    notes.say(progress.text);
  } while (Cluster::pause(end));
  return fail(Errc::kBusy, "the restore did not finish in time: " + progress.text);
}

Result<RestoredRecords> count_restored(Session& session, RestoreOrder& order) {
  TRIBUTARY_ASSIGN(const Metadata topic, visible_topics(session.cluster(), {order.into}));
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(session.cluster(), topic, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), topic, kLatest));
  // Another recovery deletes this one's temporary topics when it finishes first.
  const auto is_unknown = [](const auto& one) {
    return one.second.error == wire::ErrorCode::kUnknownTopicOrPartition;
  };
  if (ends.empty() || (order.into.starts_with(link::kSideTopicPrefix) &&
                       (std::ranges::any_of(starts, is_unknown) || std::ranges::any_of(ends, is_unknown))))
    return fail(Errc::kNotFound, fmt::format("{} was deleted during its restore", order.into));
  RestoredRecords records;
  for (const auto& [id, end] : ends) {
    const ListedOffset& start = starts.at(id);
    if (const ListedOffset& worse = end.error != wire::ErrorCode::kNone ? end : start;
        worse.error != wire::ErrorCode::kNone) {
      session.report.failure(fmt::format("cannot count the records of {} partition {}", id.first, id.second),
                             worse.error, worse.notes.fault);
      continue;
    }
    for (const auto& gap : end.notes.gaps)
      if (order.archived.gaps[id.second].insert(gap).second)
        report_gap(session.report, {order.archived.name, id.second}, gap);
    const auto index = static_cast<size_t>(id.second);
    const Offset planned = index < order.archived.ends.size() ? order.archived.ends[index] : 0;
    if (end.offset < planned && !order.archived.gaps.contains(id.second))
      session.report.failure(fmt::format("{}-{}", id.first, id.second),
                             fmt::format("the restore ended at offset {} instead of {}; see 'archive status'",
                                         end.offset, planned));
    report_notes(session.report, id, end.notes);
    records.last_commit_ms = std::max(records.last_commit_ms, end.notes.last_commit_ms);
    records.transactions_in_doubt += std::ssize(end.notes.in_doubt);
    const bool is_counted = end.notes.restored_records >= 0;
    records.count += is_counted ? end.notes.restored_records : end.offset - start.offset;
    records.is_exact &= is_counted || end.offset == start.offset;
  }
  return records;
}

}  // namespace tributary::ops
