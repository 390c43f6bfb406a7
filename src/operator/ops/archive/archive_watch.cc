#include "tributary/ops/archive_watch.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::ops {

void report_gap(Report& report, const PartitionId& id, const wire::ArchiveNotes::Gap& gap) {
  report.failure(fmt::format("{} partition {}", id.first, id.second),
                 fmt::format("the archive has a gap: {} are missing", to_string(gap)));
}

ArchiveWatch::ArchiveWatch(Session& session, Metadata topics, const Spans& spans)
    : session_(session), topics_(std::move(topics)), wait_notes_(session.report) {
  for (const auto& [id, entry] : spans)
    if (entry.has_old_records) partitions_.emplace(id, Watched{entry.notes});
  for (TopicInfo& topic : topics_.topics) {
    std::erase_if(topic.partitions,
                  [&](const PartitionInfo& one) { return !partitions_.contains({topic.name, one.index}); });
  }
}

void ArchiveWatch::expect(const PartitionId& id, Offset first, Offset next, Offset until) {
  const auto at = partitions_.find(id);
  if (at == partitions_.end()) return;
  at->second.first = first;
  at->second.next = next;
  at->second.until = until;
  report_passed_gaps(id, at->second);
}

void ArchiveWatch::advance(const PartitionId& id, Offset offset, bool is_end) {
  const auto at = partitions_.find(id);
  if (at == partitions_.end()) return;
  Watched& watched = at->second;
  if (watched.first < 0) watched.first = offset;
  watched.is_at_end |= is_end;
  if (std::exchange(watched.next, is_end ? offset : offset + 1) < offset) report_passed_gaps(id, watched);
}

void ArchiveWatch::report_passed_gaps(const PartitionId& id, Watched& watched) {
  for (const wire::ArchiveNotes::Gap& gap : watched.notes.gaps) {
    const bool is_passed = gap.until > watched.first && gap.from < std::min(watched.next, watched.until);
    if (is_passed && watched.reported.insert(gap.until).second) report_gap(session_.report, id, gap);
  }
}

bool ArchiveWatch::is_waiting() const {
  return std::ranges::any_of(partitions_, [](const auto& one) { return one.second.is_waiting(); });
}

// The reading goes on while leaders cannot be reached, and so does this.
void ArchiveWatch::ask_leaders() {
  const auto starts = list_offsets(session_.cluster(), topics_, kEarliest);
  asked_ = Clock::now();
  for (const auto& [id, start] : starts.value_or(OffsetList{})) {
    Watched& watched = partitions_.at(id);
    if (start.error == wire::ErrorCode::kNone) watched.notes.gaps = start.notes.gaps;
    watched.notes.fault = start.notes.fault;
    watched.notes.is_damaged = start.notes.is_damaged;
    report_passed_gaps(id, watched);
  }
}

bool ArchiveWatch::check() {
  if (!is_waiting() || Clock::now() < asked_ + kAskEvery) return true;
  ask_leaders();
  const std::chrono::milliseconds timeout{session_.cluster().timeout_ms()};
  for (auto& [id, watched] : partitions_) {
    const bool has_moved = std::exchange(watched.checked_next, watched.next) != watched.next;
    if (has_moved) watched.stuck_since = asked_;
    if (has_moved || !watched.is_waiting() || watched.notes.fault.empty()) continue;
    if (watched.notes.is_damaged || asked_ >= watched.stuck_since + timeout) {
      session_.report.failure(fmt::format("{} partition {}", id.first, id.second), watched.notes.fault);
      return false;
    }
    wait_notes_.say("waiting, because the broker " + watched.notes.fault);
  }
  return true;
}

void ArchiveWatch::finish() {
  if (!partitions_.empty()) ask_leaders();
}

}  // namespace tributary::ops
