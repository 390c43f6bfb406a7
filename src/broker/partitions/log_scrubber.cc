#include "partitions/log_scrubber.h"

#include <algorithm>
#include <random>

#include "partitions/partition_manager.h"
#include "shard/ask_shard.h"
#include "tributary/base/random.h"
#include "tributary/storage/segment_files.h"

namespace tributary::broker {

using storage::SegmentCheck;

namespace {

constexpr std::chrono::hours kBetweenPasses{24};
constexpr std::chrono::milliseconds kShortestPause{10};
constexpr int kMostSteps = 16;  // stop() waits for them

}  // namespace

void LogScrubber::set_rate(int64_t bytes_per_second) {
  rate_ = bytes_per_second;
  job_.run_now();
}

void LogScrubber::check_soon(const Place& place) {
  const Lock lock(mutex_);
  urgent_.push_back(place);
  job_.run_now();
}

// Reads until the rate demands a pause that is worth a timer.
void LogScrubber::run() {
  using std::chrono::milliseconds;
  const int64_t rate = rate_;
  if (rate <= 0) return;
  std::chrono::duration<double> pause{};
  for (int steps = 0; steps < kMostSteps && pause < kShortestPause; ++steps) {
    if (!reading_) {
      const auto place = next_place();
      if (!place) return job_.run_after(ceil<milliseconds>(*next_pass_ - std::chrono::steady_clock::now()));
      reading_ = Reading{*place};
    }
    const auto bytes = step(*reading_);
    if (!bytes) reading_.reset();
    pause +=
        std::chrono::duration<double>(static_cast<double>(bytes.value_or(0)) / static_cast<double>(rate));
  }
  job_.run_after(ceil<milliseconds>(pause));
}

std::optional<LogScrubber::Place> LogScrubber::next_place() {
  const auto now = std::chrono::steady_clock::now();
  if (next_pass_ && now >= *next_pass_) {
    pass_ = partitions();
    next_pass_.reset();
  }
  if (pass_.empty() && !next_pass_) next_pass_ = now + kBetweenPasses;
  const Lock lock(mutex_);
  std::vector<Place>& places = urgent_.empty() ? pass_ : urgent_;
  if (places.empty()) return std::nullopt;
  const Place place = places.back();
  places.pop_back();
  return place;
}

std::vector<LogScrubber::Place> LogScrubber::partitions() {
  std::vector<Place> all;
  for (auto& shard : node_.shards) {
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
  return ask_shard(*node_.shards[place.shard], [&](Shard& here) -> std::optional<SegmentCheck> {
    const auto* partition = here.find_partition(place.topic_id, place.partition);
    if (partition == nullptr) return std::nullopt;
    if (auto closed = partition->log().closed_segment_from(offset)) return closed;
    auto active = storage::check_of_active_segment(partition->log(), service_.manager->file_system());
    return active && active->base_offset() >= offset ? active : std::nullopt;
  });
}

// The log may truncate or replace a segment during its check, so damage counts when it is found twice.
std::optional<uint64_t> LogScrubber::step(Reading& reading) {
  auto& [place, from, suspect, segment] = reading;
  if (!segment) segment = segment_from(place, from);
  if (!segment || segment->base_offset() >= place.end) return std::nullopt;
  from = segment->base_offset();
  const Result<uint64_t> checked = segment->step();
  checked_bytes_.add(checked.value_or(0));
  if (checked.value_or(0) > 0) return *checked;
  segment.reset();
  const bool is_damaged = !checked && checked.error().code == Errc::kCorruption;
  if (is_damaged && std::exchange(suspect, from) != from) return 0;
  if (is_damaged) report(place, from, checked.error());
  ++from;
  return 0;
}

void LogScrubber::report(const Place& place, Offset base, const Error& error) {
  Shard& shard = *node_.shards[place.shard];
  shard.probe().log.corrupt_batches.add();
  shard.post([&shard, on_damage = on_damage_, place, base, error] {
    if (auto* partition = shard.find_partition(place.topic_id, place.partition))
      on_damage(shard, *partition, base, error);
  });
}

}  // namespace tributary::broker
