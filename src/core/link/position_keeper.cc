#include "tributary/link/position_keeper.h"

#include <algorithm>

namespace tributary::link {
namespace {

constexpr int64_t kWhileReadMs = 5'000;
constexpr int64_t kLeastMs = 1'000;
constexpr uint64_t kMostBytes = 64 << 20;  // read from the sources, or written to this log
constexpr uint64_t kLeastBytes = 1 << 20;
constexpr uint64_t kBytesForEach = 16 << 10;  // for each source; its entry takes less than 1% of this

}  // namespace

PositionKeeper::PositionKeeper(replica::Partition& partition, const PositionTable& table)
    : partition_(partition), table_(table) {
  partition.block_deletion_from(partition.log().start_offset());
}

PositionKeeper::~PositionKeeper() { partition_.block_deletion_from(INT64_MAX); }

void PositionKeeper::begin() {
  at_once_ = !table_.empty();  // so that the next leader need not read as far back as this one
  is_first_ = table_.empty();
  if (is_first_) partition_.block_deletion_from(INT64_MAX);
}

// If retention deletes records soon, the positions are written more often.
uint64_t PositionKeeper::bytes_between() const {
  const storage::LogConfig& config = partition_.log().config();
  const uint64_t wanted = std::clamp(table_.size() * kBytesForEach, kLeastBytes, kMostBytes);
  const bool forgets = config.delete_policy && config.retention_bytes >= 0;
  return forgets ? std::min(wanted, static_cast<uint64_t>(config.retention_bytes) / 2) : wanted;
}

int64_t PositionKeeper::ms_between() const {
  const storage::LogConfig& config = partition_.log().config();
  const bool forgets = config.delete_policy && config.retention_ms >= 0;
  return forgets ? std::max(config.retention_ms / 2, kLeastMs) : INT64_MAX;
}

bool PositionKeeper::is_asked_for_by_log() const {
  return !table_.empty() && (last_ < partition_.asked_log_start() ||
                             partition_.visible_bytes() - visible_bytes_ >= bytes_between());
}

bool PositionKeeper::is_asked_for() const {
  const bool deletion_waits = partition_.asked_log_start() > partition_.log().start_offset();
  return has_newer() || is_asked_for_by_log() || (deletion_waits && partition_.log().awaits_sync());
}

bool PositionKeeper::is_due(TimestampMs now) const {
  return at_once_ || is_asked_for_by_log() || read_ >= kMostBytes || now >= wake_time() ||
         (now < written_at_ && !table_.empty());
}

TimestampMs PositionKeeper::wake_time() const {
  if (at_once_) return not_before_;
  const int64_t wait = read_ > 0 ? std::min(kWhileReadMs, ms_between()) : ms_between();
  if (table_.empty() || wait == INT64_MAX) return INT64_MAX;
  return std::max(written_at_ + wait, not_before_);
}

TimestampMs PositionKeeper::timestamp(TimestampMs now) const {
  const TimestampMs newest = partition_.log().max_timestamp_so_far();
  return newest >= 0 && now - newest > ms_between() ? now : newest;
}

void PositionKeeper::written(TimestampMs now) {
  at_once_ = false;
  read_ = 0;
  visible_bytes_ = partition_.visible_bytes();
  written_at_ = now;
  not_before_ = 0;
  last_ = partition_.log().end_offset() - 1;
  if (std::exchange(is_first_, false))
    block_deletion_from(last_);  // until the next batch of positions is committed, this is the only one
  keep();
}

void PositionKeeper::failed(TimestampMs now) { not_before_ = now + kLeastMs; }

void PositionKeeper::keep() {
  if (has_newer()) block_deletion_from(last_);
}

void PositionKeeper::block_deletion_from(Offset offset) {
  kept_ = offset;
  partition_.block_deletion_from(offset);
}

}  // namespace tributary::link
