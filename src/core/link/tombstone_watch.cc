#include "tributary/link/tombstone_watch.h"

#include <algorithm>

namespace tributary::link {
namespace {

// A flow must be able to begin even if delete.retention.ms is 0. A Tributary source waits so long anyway.
constexpr int64_t kLeastPatienceMs = 60'000;

}  // namespace

void TombstoneWatch::note_progress(Offset next) {
  complete_at_ = goal_.reach(next).value_or(complete_at_);
  if (next >= source_end_) is_beginning_ = false;
}

void TombstoneWatch::on_no_news(TimestampMs asked_ms, Offset next) {
  note_progress(next);
  if (next >= source_end_) complete_at_ = asked_ms;
}

bool TombstoneWatch::has_missed(const wire::FetchResponse::PartitionData& answer, Offset next,
                                int64_t delete_retention_ms) {
  note_progress(next);
  is_beginning_ |= complete_at_ == 0;
  if (complete_at_ == 0) complete_at_ = times_.asked_ms;
  source_end_ = answer.last_stable_offset;
  goal_.aim_at(source_end_, times_.asked_ms);
  const auto [told, told_retention_ms] = replica::CopyNote::find(answer);
  if (!told.empty() && told.front().missed_below > next) return true;
  if (!told.empty()) delete_retention_ms = told_retention_ms;
  const auto note = replica::TombstoneNote::find(answer);
  const int64_t least_ms = is_beginning_ || note || !told.empty() ? kLeastPatienceMs : 0;
  if (times_.answered_ms - complete_at_ <= std::max(delete_retention_ms, least_ms)) return false;
  const Offset unknown_below = !told.empty() ? told.front().unknown_below
                               : note        ? note->removed.below
                                             : INT64_MAX;
  const auto missing = replica::first_missing_offset(answer.records.value_or(ByteView{}), next);
  return missing && *missing < unknown_below;
}

}  // namespace tributary::link
