#include "tributary/storage/copy_positions.h"

#include <algorithm>

#include "tributary/base/bytes.h"

namespace tributary::storage {

int64_t copy_id(const Uuid& topic, int32_t partition) {
  return static_cast<int64_t>(
      (load_be<uint64_t>(topic.bytes.data()) ^ static_cast<uint64_t>(partition)) << 1 | 1);
}

const CopyPosition* CopyPositions::find(int64_t copy) const {
  const auto known = std::ranges::find(all_, copy, &CopyPosition::copy);
  return known == all_.end() ? nullptr : &*known;
}

bool CopyPositions::make_room() {
  if (all_.size() < kMost) return true;
  const auto overdue = std::ranges::find_if(all_, &CopyPosition::is_overdue);
  if (overdue == all_.end()) return false;
  all_.erase(overdue);
  return true;
}

bool CopyPositions::note(const CopyPosition& reported) {
  const bool is_new = find(reported.copy) == nullptr;
  if (is_new && !make_room()) return false;
  if (is_new) all_.push_back({reported.copy, reported.offset});
  CopyPosition& known = *std::ranges::find(all_, reported.copy, &CopyPosition::copy);
  const CopyPosition before = known;
  const auto ahead = [&](Offset limit) { return limit > reported.offset ? limit : 0; };
  if (known.offset != reported.offset) known.awaited_since = 0;
  known.offset = reported.offset;
  known.missed_below = ahead(std::max(before.missed_below, reported.missed_below));
  known.unknown_below = ahead(std::max(before.unknown_below, reported.unknown_below));
  return is_new || known.awaited_since != before.awaited_since || known.missed_below != before.missed_below ||
         known.unknown_below != before.unknown_below;
}

bool CopyPositions::await(Offset end, TimestampMs now, int64_t delete_retention_ms) {
  const std::vector<CopyPosition> before = all_;
  for (CopyPosition& one : all_) {
    one.is_overdue = one.awaited_since != 0 && (now - one.awaited_since) / kPatience >= delete_retention_ms;
    if (one.offset < end && one.awaited_since == 0) one.awaited_since = now;
  }
  return all_ != before;
}

// An overdue copy may have come back during the pass. One that the pass has never known is in no danger,
// because earlier passes had removed the deleted values.
bool CopyPositions::note_removed_tombstones(Offset below) {
  const std::vector<CopyPosition> before = all_;
  for (CopyPosition& one : all_)
    if (one.is_overdue && one.offset < below) one.missed_below = std::max(one.missed_below, below);
  return all_ != before;
}

Offset CopyPositions::needed_from() const {
  Offset first = INT64_MAX;
  for (const CopyPosition& one : all_)
    if (!one.is_overdue) first = std::min(first, one.offset);
  return first;
}

std::vector<int64_t> CopyPositions::to_numbers() const {
  std::vector<int64_t> numbers;
  for (const CopyPosition& one : all_)
    numbers.insert(numbers.end(), {one.copy, one.offset, one.missed_below, one.unknown_below,
                                   one.awaited_since, int64_t{one.is_overdue}});
  return numbers;
}

CopyPositions CopyPositions::from_numbers(std::span<const int64_t> numbers) {
  constexpr size_t kEach = 6;
  CopyPositions read;
  for (; numbers.size() >= kEach && read.all_.size() < kMost; numbers = numbers.subspan(kEach))
    read.all_.push_back(
        {numbers[0], numbers[1], numbers[2], numbers[3], std::max<int64_t>(numbers[4], 0), numbers[5] != 0});
  return read;
}

}  // namespace tributary::storage
