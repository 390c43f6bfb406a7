// Reads the segments of all logs again, slowly, so that a disk that returns wrong bytes is noticed
// while other replicas are good. It has a thread of its own with low priority. The first pass begins at the
// start, the next a day after the one before has ended.
#pragma once
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "partitions/partitions_context.h"
#include "tributary/base/metrics.h"
#include "tributary/replica/partition.h"
#include "tributary/storage/segment_check.h"

namespace tributary::broker {

class LogScrubber {
 public:
  // Called on the partition's shard, with an offset of the damaged segment.
  using OnDamage = std::function<void(Shard&, replica::Partition&, Offset, const Error&)>;

  struct Place {
    size_t shard;
    Uuid topic_id;
    int32_t partition;
    Offset end;  // when the pass began: a log may grow faster than it is checked
  };

  LogScrubber(PartitionsContext& context, OnDamage on_damage)
      : context_(context), on_damage_(std::move(on_damage)) {}

  // To be called when all logs are open.
  void start(int64_t bytes_per_second);
  void set_rate(int64_t bytes_per_second);  // 0: pause
  // Checks this log before the next one of the pass, or at once between passes. Any thread.
  void check_soon(const Place& place);
  // To be called while the shards still run.
  void stop() { thread_ = {}; }
  uint64_t checked_bytes() const { return checked_bytes_.value(); }  // any thread

 private:
  void run(const std::stop_token& stop);
  void check_urgent(const std::stop_token& stop);
  std::vector<Place> partitions();
  std::optional<storage::SegmentCheck> segment_from(const Place& place, Offset offset);
  void check(const Place& place, const std::stop_token& stop);
  std::optional<Error> find_damage(storage::SegmentCheck& segment, const std::stop_token& stop);
  void report(const Place& place, Offset base, const Error& error);
  // Waits as long as the rate demands after reading so much.
  void wait_after(uint64_t bytes, const std::stop_token& stop);

  PartitionsContext& context_;
  const OnDamage on_damage_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  int64_t rate_ = 0;           // guarded by the mutex
  std::vector<Place> urgent_;  // guarded by the mutex
  Counter checked_bytes_;
  std::jthread thread_;
};

}  // namespace tributary::broker
