// To lower the retention, and to raise it again soon, purges a topic. Every replica notes both steps in a
// small file, so that the archive learns of the purge although brokers restart or the leader changes in
// between. The file also has the retention itself, because a restart can change that.
#include "fs/segment_name.h"
#include "log/log_impl.h"

namespace tributary::storage {
namespace {

constexpr int64_t kLongestPurgeMs = 24 * 3600 * 1000;  // from lowering the retention to raising it
constexpr size_t kMostRaises = 16;
constexpr size_t kHeadNumbers = 7, kRaiseNumbers = 7;  // in the file
constexpr int64_t kNotLowered = -2;

bool is_higher(int64_t limit, int64_t other) { return other >= 0 && (limit < 0 || limit > other); }

}  // namespace

Retention Retention::of(const LogConfig& config) {
  if (config.remote_storage) return {config.total_retention_ms, config.total_retention_bytes};
  return config.delete_policy ? Retention{config.retention_ms, config.retention_bytes} : Retention{};
}

bool Retention::keeps_more_than(const Retention& other) const {
  return is_higher(ms, other.ms) || is_higher(bytes, other.bytes);
}

void Log::Impl::watch_retention(const LogConfig& next, bool must_store) {
  const Retention before = purge.stored.value_or(Retention::of(config)), after = Retention::of(next);
  const bool has_news = note_retention(before, next);
  if (purge.stored == after || !(purge.stored || has_news || must_store)) return;
  purge.stored = after;
  store_purge();
}

// Returns whether `purge` has changed.
bool Log::Impl::note_retention(const Retention& before, const LogConfig& next) {
  const Retention after = Retention::of(next);
  const bool is_raised = after.keeps_more_than(before), is_lowered = before.keeps_more_than(after);
  if (end_offset == 0 || !(is_raised || is_lowered)) return false;
  if (last_now - purge.lowered_ms > kLongestPurgeMs) purge.lowered_ms = 0;
  const bool was_lowered = is_raised && std::exchange(purge.lowered_ms, 0) > 0;
  if (is_raised && next.remote_storage && start_offset > 0) {
    if (purge.raises.size() >= kMostRaises) purge.raises.erase(purge.raises.begin());
    const TimestampMs time = std::max(last_now, purge.raises.empty() ? 0 : purge.raises.back().time + 1);
    purge.raises.push_back({time, start_offset, size_bytes(), before});
    if (was_lowered) purge.raises.back().before_lowering = purge.before_lowering;
  } else if (was_lowered && start_offset > purge.lowered_start) {
    purge.until = start_offset;
  } else if (!was_lowered && !is_lowered) {
    return false;
  }
  if (is_lowered && purge.lowered_ms == 0) {
    purge.lowered_ms = last_now;
    purge.lowered_start = start_offset;
    purge.before_lowering = before;
  }
  return true;
}

// If the disk is full, this lasts until the process ends.
void Log::Impl::store_purge() {
  std::vector<int64_t> numbers{
      purge.lowered_ms, purge.lowered_start, purge.before_lowering.ms, purge.before_lowering.bytes,
      purge.until,      purge.stored->ms,    purge.stored->bytes};
  for (const RaisedRetention& one : purge.raises) {
    const Retention earlier = one.before_lowering.value_or(Retention{kNotLowered});
    numbers.insert(numbers.end(), {one.time, one.log_start, static_cast<int64_t>(one.log_bytes),
                                   one.before.ms, one.before.bytes, earlier.ms, earlier.bytes});
  }
  (void)store_numbers(kPurgeFile, numbers);
}

Status Log::Impl::read_purge() {
  TRIBUTARY_ASSIGN(const auto numbers, read_numbers(kPurgeFile));
  if (numbers.size() < kHeadNumbers || (numbers.size() - kHeadNumbers) % kRaiseNumbers != 0) return {};
  purge = {std::max<int64_t>(numbers[0], 0), numbers[1], {numbers[2], numbers[3]}, numbers[4], {},
           Retention{numbers[5], numbers[6]}};
  for (auto rest = std::span(numbers).subspan(kHeadNumbers); !rest.empty();
       rest = rest.subspan(kRaiseNumbers)) {
    purge.raises.push_back({rest[0], rest[1], static_cast<uint64_t>(rest[2]), {rest[3], rest[4]}});
    if (rest[5] != kNotLowered) purge.raises.back().before_lowering = {rest[5], rest[6]};
  }
  return {};
}

}  // namespace tributary::storage
