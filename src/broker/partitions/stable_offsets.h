// Finds partitions whose last stable offset stands still because a transaction stays open.
#pragma once
#include <map>

#include "shard/node.h"
#include "tributary/base/mutex.h"
#include "tributary/storage/log.h"

namespace tributary::broker {

class StableOffsets {
 public:
  static constexpr int64_t kIntervalMs = 5'000;

  explicit StableOffsets(Node& node);

  void check();                       // control thread; the shards do the work
  void show(MetricSink& sink) const;  // any thread

 private:
  // Followers count the time too, so that a new leader does not begin at 0.
  struct Stall {
    storage::TopicPartition name;
    ProducerId producer;
    Offset offset;
    bool is_led, is_mirror;
    int64_t since_ms, ms = 0;
  };
  using Stalls = std::map<storage::TopicPartition, Stall>;

  void check(Shard& shard);
  std::vector<Stall> longest() const REQUIRES(mutex_);  // of those led here
  static std::string describe(const Stall& stall);

  Node& node_;
  const int64_t late_ms_;
  mutable Mutex mutex_;
  std::map<size_t, Stalls> by_shard_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
