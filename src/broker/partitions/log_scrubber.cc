#include "partitions/log_scrubber.h"

#include <sys/resource.h>

#include <algorithm>
#include <random>

#include "shard/ask_shard.h"
#include "tributary/base/random.h"

namespace tributary::broker {

using storage::SegmentCheck;

namespace {

constexpr std::chrono::hours kBetweenPasses{24};
constexpr int kScrubberNiceness = 10;

}  // namespace

void LogScrubber::start(int64_t bytes_per_second) {
  set_rate(bytes_per_second);
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

void LogScrubber::set_rate(int64_t bytes_per_second) {
  const std::lock_guard lock(mutex_);
  rate_ = bytes_per_second;
  changed_.notify_all();
}

void LogScrubber::run(const std::stop_token& stop) {
  ::setpriority(PRIO_PROCESS, 0, kScrubberNiceness);
  while (!stop.stop_requested()) {
    for (const Place& place : partitions()) check(place, stop);
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, stop, kBetweenPasses, [] { return false; });
  }
}

std::vector<LogScrubber::Place> LogScrubber::partitions() {
  std::vector<Place> all;
  for (auto& shard : context_.shards) {
    const auto here = ask_shard(*shard, [](Shard& asked) {
      std::vector<Place> places;
      asked.for_each_partition([&](const replica::Partition& partition) {
        if (partition.log().segment_count() > 1)
          places.push_back({asked.index(), partition.topic_id(), partition.name().partition,
                            partition.log().end_offset()});
      });
      return places;
    });
    all.insert(all.end(), here.begin(), here.end());
  }
  // Otherwise frequent restarts would always leave the same partitions unchecked.
  std::ranges::shuffle(all, std::mt19937_64(Random::from_system().next()));
  return all;
}

std::optional<SegmentCheck> LogScrubber::closed_segment_from(const Place& place, Offset offset) {
  return ask_shard(*context_.shards[place.shard], [&](Shard& here) {
    const auto* partition = here.find_partition(place.topic_id, place.partition);
    return partition == nullptr ? std::nullopt : partition->log().closed_segment_from(offset);
  });
}

// It holds one segment at a time, because a segment that is held keeps its disk space when it is deleted.
void LogScrubber::check(const Place& place, const std::stop_token& stop) {
  for (Offset from = 0; !stop.stop_requested();) {
    auto segment = closed_segment_from(place, from);
    if (!segment || segment->base_offset() >= place.end) return;
    from = segment->base_offset() + 1;
    Result<uint64_t> checked = 0;
    do {
      wait_after(*checked, stop);
      if (stop.stop_requested()) return;
      checked = segment->step();
      checked_bytes_.add(checked.value_or(0));
    } while (checked && *checked > 0);
    if (!checked && checked.error().code == Errc::kCorruption) report(place, *segment, checked.error());
  }
}

void LogScrubber::report(const Place& place, const SegmentCheck& segment, const Error& error) {
  const auto now = closed_segment_from(place, segment.base_offset());
  if (!now || !now->is_same(segment)) return;
  Shard& shard = *context_.shards[place.shard];
  shard.probe().log.corrupt_batches.add();
  shard.post([&shard, place, base = segment.base_offset(), error] {
    const auto* partition = shard.find_partition(place.topic_id, place.partition);
    if (partition == nullptr) return;
    spdlog::error(
        "segment {} in {} is damaged: {}. The disk returned data that differs from what was written. See "
        "docs/operations.md for how to replace the replica",
        base, partition->log().directory(), error.message);
  });
}

void LogScrubber::wait_after(uint64_t bytes, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, stop, [this] { return rate_ > 0; });
  if (bytes == 0 || stop.stop_requested()) return;
  const std::chrono::duration<double> pause(static_cast<double>(bytes) / static_cast<double>(rate_));
  changed_.wait_for(lock, stop, pause, [] { return false; });
}

}  // namespace tributary::broker
