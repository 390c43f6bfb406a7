// What every replica does for the positions of links (link/position.h): they must outlast deletions and power
// failures, and must not make records outlast their retention.
#include <algorithm>

#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "tributary/wire/control_record.h"

namespace tributary::storage {
namespace {

// Returns the number of records that the batch describes, or null if it is no position.
std::optional<int32_t> records_described_by(const StagedBatch& batch) {
  if (!batch.header.is_control()) return std::nullopt;
  return wire::records_of_position(*wire::BatchView::parse(batch.bytes));
}

}  // namespace

void Log::Impl::note_positions(size_t first, size_t count) {
  for (const StagedBatch& batch : std::span(staged).subspan(first, count)) {
    const auto records = records_described_by(batch);
    (records ? positions.end : positions.end_of_others) = batch.header.last_offset + 1;
    if (records == 0) positions.written = batch.header.base_offset;
    if (records && !positions.is_noted) positions.is_noted = store_offset(kPositionsFile, 1).has_value();
  }
}

// A link repeats its positions with the present time, so that they do not expire. A segment expires by its
// newest timestamp.
bool Log::Impl::would_delay_retention(const StagedBatch& next) const {
  return next.header.is_control() && config.delete_policy && config.retention_ms >= 0 &&
         positions.end_of_others > active->base && active->size > 0 &&
         next.header.max_timestamp > active->max_timestamp && records_described_by(next) == 0;
}

Offset Log::Impl::deletable_until(Offset wanted) {
  const Offset safe = std::max(positions.synced, start_offset);
  if (positions.written < recovery_point || wanted <= safe) return wanted;
  positions.hold_up_deletion = true;
  return safe;
}

void Log::Impl::forget_positions_above_end() {
  positions.end = std::min(positions.end, end_offset);
  positions.end_of_others = std::min(positions.end_of_others, end_offset);
  positions.written = std::min(positions.written, end_offset - 1);
  if (positions.synced >= end_offset) positions.synced = -1;
}

}  // namespace tributary::storage
