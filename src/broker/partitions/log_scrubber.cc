#include "partitions/log_scrubber.h"

#include <algorithm>
#include <random>

#include "partitions/partition_manager.h"
#include "shard/ask_shard.h"
#include "tributary/base/random.h"
#include "tributary/base/thread_priority.h"
#include "tributary/storage/segment_files.h"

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
  lower_thread_priority(kScrubberNiceness);
  while (!stop.stop_requested()) {
    for (const Place& place : partitions()) {
      check_urgent(stop);
      check(place, stop);
    }
    const auto next_pass = std::chrono::steady_clock::now() + kBetweenPasses;
    for (bool is_asked = true; is_asked && !stop.stop_requested();) {
      check_urgent(stop);
      std::unique_lock lock(mutex_);
      is_asked = changed_.wait_until(lock, stop, next_pass, [this] { return !urgent_.empty(); });
    }
  }
}

void LogScrubber::check_soon(const Place& place) {
  const std::lock_guard lock(mutex_);
  urgent_.push_back(place);
  changed_.notify_all();
}

void LogScrubber::check_urgent(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const std::vector<Place> places = std::exchange(urgent_, {});
  lock.unlock();
  for (const Place& place : places) check(place, stop);
}

std::vector<LogScrubber::Place> LogScrubber::partitions() {
  std::vector<Place> all;
  for (auto& shard : context_.shards) {
    const auto here = ask_shard(*shard, [](Shard& asked) {
      std::vector<Place> places;
      asked.for_each_partition([&](const replica::Partition& partition) {
        if (partition.log().start_offset() < partition.log().end_offset())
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

std::optional<SegmentCheck> LogScrubber::segment_from(const Place& place, Offset offset) {
  return ask_shard(*context_.shards[place.shard], [&](Shard& here) -> std::optional<SegmentCheck> {
    const auto* partition = here.find_partition(place.topic_id, place.partition);
    if (partition == nullptr) return std::nullopt;
    if (auto closed = partition->log().closed_segment_from(offset)) return closed;
    auto active = storage::check_of_active_segment(partition->log(), context_.partitions->file_system());
    return active && active->base_offset() >= offset ? active : std::nullopt;
  });
}

// It holds one segment at a time, because a segment that is held keeps its disk space when it is deleted.
// The log may truncate or replace a segment during its check, so damage counts when it is found twice.
void LogScrubber::check(const Place& place, const std::stop_token& stop) {
  Offset suspect = -1;
  for (Offset from = 0; !stop.stop_requested();) {
    auto segment = segment_from(place, from);
    if (!segment || segment->base_offset() >= place.end) return;
    from = segment->base_offset();
    const auto damage = find_damage(*segment, stop);
    if (damage && std::exchange(suspect, from) != from) continue;
    if (damage) report(place, from, *damage);
    ++from;
  }
}

std::optional<Error> LogScrubber::find_damage(SegmentCheck& segment, const std::stop_token& stop) {
  Result<uint64_t> checked = 0;
  do {
    wait_after(*checked, stop);
    if (stop.stop_requested()) return std::nullopt;
    checked = segment.step();
    checked_bytes_.add(checked.value_or(0));
  } while (checked && *checked > 0);
  return !checked && checked.error().code == Errc::kCorruption ? std::optional(checked.error())
                                                               : std::nullopt;
}

void LogScrubber::report(const Place& place, Offset base, const Error& error) {
  Shard& shard = *context_.shards[place.shard];
  shard.probe().log.corrupt_batches.add();
  shard.post([&shard, on_damage = on_damage_, place, base, error] {
    if (auto* partition = shard.find_partition(place.topic_id, place.partition))
      on_damage(shard, *partition, base, error);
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
