#include "tributary/replica/compaction_guard.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/own_tags.h"

namespace tributary::replica {

namespace {

// A copy must come to its end even if delete.retention.ms is 0.
constexpr int64_t kLongestPauseMs = 60'000;
constexpr size_t kCopyBytes = 4 * sizeof(int64_t);

}  // namespace

std::optional<Offset> first_missing_offset(ByteView batches, Offset from) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    if (batch->last_offset() < from) continue;
    if (batch->base_offset() > from || !wire::is_whole(*batch)) return from;
    from = std::max(from, batch->next_offset());  // damaged offsets can wrap around
  }
  return std::nullopt;
}

TombstoneNote::Encoded TombstoneNote::encode() const {
  Encoded bytes{};
  store_be(bytes.data(), removed.below);
  store_be(bytes.data() + 8, removed.times);
  store_be(bytes.data() + 16, kept_from);
  store_be(bytes.data() + 24, unarchived_removals_below);
  return bytes;
}

std::optional<TombstoneNote> TombstoneNote::find(const wire::FetchResponse::PartitionData& answer) {
  const auto bytes = wire::find_own_tag(answer.unknown_tags, wire::kTombstonesTag);
  if (!bytes || bytes->size() < sizeof(Encoded)) return std::nullopt;
  const uint8_t* at = bytes->data();
  return TombstoneNote{
      {load_be<int64_t>(at), load_be<int64_t>(at + 8)}, load_be<int64_t>(at + 16), load_be<int64_t>(at + 24)};
}

std::vector<uint8_t> CopyNote::encode() const {
  std::vector<uint8_t> bytes(copies.size() * kCopyBytes + sizeof delete_retention_ms);
  uint8_t* at = bytes.data();
  for (const storage::CopyPosition& one : copies) {
    for (const int64_t number : {one.copy, one.offset, one.missed_below, one.unknown_below})
      store_be(std::exchange(at, at + sizeof number), number);
  }
  store_be(at, delete_retention_ms);
  return bytes;
}

CopyNote CopyNote::find(const wire::FetchResponse::PartitionData& answer) {
  CopyNote note;
  ByteView rest = wire::find_own_tag(answer.unknown_tags, wire::kCopyTag).value_or(ByteView());
  if (rest.size() % kCopyBytes != sizeof note.delete_retention_ms) return note;
  const auto number = [&](size_t index) { return load_be<int64_t>(rest.data() + index * sizeof(int64_t)); };
  for (; rest.size() > kCopyBytes; rest = rest.subspan(kCopyBytes))
    note.copies.push_back({number(0), number(1), number(2), number(3)});
  note.delete_retention_ms = number(0);
  return note;
}

// Half of the time is left for the length of a pass, and for the difference between the source's clocks.
bool CompactionGuard::was_complete_lately() const {
  const auto complete_at = log_.complete_at();
  return complete_at && times_.answered_ms - *complete_at < log_.config().delete_retention_ms / 2;
}

bool CompactionGuard::continues_first_run(const Removed& removed) {
  if (!first_run_) return false;
  const int64_t pause_ms = times_.answered_ms - std::exchange(first_run_->answered_ms, times_.answered_ms);
  if (removed != first_run_->removed || (!removed && pause_ms > kLongestPauseMs)) first_run_.reset();
  return first_run_.has_value();
}

std::optional<std::string> CompactionGuard::check(const wire::FetchResponse::PartitionData& answer,
                                                  Offset next) {
  has_caught_up_ = false;
  const auto note = TombstoneNote::find(answer);
  const Removed removed = note ? Removed(note->removed) : std::nullopt;
  if (std::max(log_.start_offset(), answer.log_start_offset) >= log_.end_offset()) {
    first_run_ = {removed, times_.answered_ms};
    goal_ = {};
    return std::nullopt;
  }
  // A cleaner stays below the high watermark. So a replica that is in sync never begins anew.
  const Offset safe_from = std::min(answer.high_watermark, removed ? removed->below : INT64_MAX);
  if (continues_first_run(removed) || next >= safe_from) return std::nullopt;
  if (!removed && was_complete_lately()) return std::nullopt;
  const auto missing = first_missing_offset(answer.records.value_or(ByteView{}), next);
  if (!missing || *missing >= safe_from) return std::nullopt;
  return fmt::format(
      "compaction may have removed tombstones or transaction markers from offset {} on, before "
      "they were copied",
      *missing);
}

void CompactionGuard::on_appended(const wire::FetchResponse::PartitionData& answer, Offset next) {
  has_caught_up_ = next >= answer.high_watermark;
  if (has_caught_up_) goal_ = {};
  goal_.aim_at(answer.high_watermark, times_.asked_ms);
  if (const auto time = goal_.reach(next)) log_.set_complete_at(time);
  if (has_caught_up_) first_run_.reset();
}

// The tombstones that the copy lacks were written after its newest record. So if that is young, the source
// still has them.
Offset CompactionGuard::missed_below(const wire::FetchResponse::PartitionData& answer) const {
  const CopyNote told = CopyNote::find(answer);
  if (!told.copies.empty() && told.copies.front().missed_below > 0) return told.copies.front().missed_below;
  const TimestampMs newest = log_.max_timestamp_so_far();
  const bool is_young = newest > 0 && newest <= times_.answered_ms &&
                        times_.answered_ms - newest < log_.config().delete_retention_ms / 2;
  if (is_young) return 0;
  return told.copies.empty() ? answer.high_watermark : told.copies.front().unknown_below;
}

void CompactionGuard::on_no_news(TimestampMs asked_ms) {
  if (has_caught_up_) log_.set_complete_at(asked_ms);
}

}  // namespace tributary::replica
