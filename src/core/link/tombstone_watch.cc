#include "tributary/link/tombstone_watch.h"

#include <algorithm>

#include "tributary/replica/compaction_guard.h"
#include "tributary/wire/own_tags.h"

namespace tributary::link {
namespace {

// A flow must be able to begin even if delete.retention.ms is 0.
constexpr int64_t kLeastPatienceMs = 60'000;

// A source that knows the flow ends its tag with its own delete.retention.ms.
int64_t retention_in(const wire::FetchResponse::PartitionData& answer) {
  return load_be<int64_t>(
      wire::find_own_tag(answer.unknown_tags, wire::kCopyTag)->last(sizeof(int64_t)).data());
}

}  // namespace

void TombstoneWatch::note_progress(Offset next) {
  if (!goal_ || next < goal_->end) return;
  complete_at_ = goal_->asked_ms;
  goal_.reset();
}

void TombstoneWatch::on_no_news(TimestampMs asked_ms, Offset next) {
  note_progress(next);
  if (next >= source_end_) complete_at_ = asked_ms;
}

bool TombstoneWatch::has_missed(const wire::FetchResponse::PartitionData& answer, Offset next,
                                int64_t delete_retention_ms) {
  note_progress(next);
  if (complete_at_ == 0) complete_at_ = times_.asked_ms;
  source_end_ = answer.last_stable_offset;
  if (!goal_) goal_ = {source_end_, times_.asked_ms};
  const auto told = replica::find_copies(answer);
  if (!told.empty() && told.front().missed_below > next) return true;
  if (!told.empty()) delete_retention_ms = retention_in(answer);
  if (times_.answered_ms - complete_at_ <= std::max(delete_retention_ms, kLeastPatienceMs)) return false;
  const auto note = replica::TombstoneNote::find(answer);
  const Offset unknown_below = !told.empty() ? told.front().unknown_below
                               : note        ? note->removed.below
                                             : INT64_MAX;
  const auto missing = replica::first_missing_offset(answer.records.value_or(ByteView{}), next);
  return missing && *missing < unknown_below;
}

}  // namespace tributary::link
