// Collects the traffic of all shards into a SampleRing. A timer of the control thread begins each sample,
// which then goes from shard to shard.
#pragma once
#include <optional>
#include "tributary/net/timer.h"

#include "activity/producer_table.h"
#include "activity/sample_ring.h"
#include "activity/traffic.h"
#include "shard/shard.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class TrafficSampler {
 public:
  TrafficSampler(Node& node, size_t shards)
      : node_(node), traffic_(shards), producers_(shards), timer_(node.control) {}

  void start();                                                            // control thread
  ShardTraffic& traffic_of(size_t shard) { return traffic_[shard]; }       // only that shard uses it
  ProducerTable& producers_of(size_t shard) { return producers_[shard]; }  // the same

  // These run on any thread.
  std::vector<TrafficSample> samples_after(TimestampMs time) const;
  int64_t connections() const;
  // Tells the bytes of all replicas on this broker, as of a few seconds ago at most. `done` runs at once, or
  // on a shard.
  void ask_size(const control::Image& image, std::function<void(uint64_t)> done);

 private:
  struct Reading;
  struct Size {
    uint64_t bytes;
    int64_t measured_ns;
  };

  void wait();
  void read_shard(size_t index, std::shared_ptr<Reading> reading);
  void finish(Reading& reading);

  Node& node_;
  std::vector<ShardTraffic> traffic_;
  std::vector<ProducerTable> producers_;
  net::Timer timer_;
  // Control thread:
  uint64_t requests_ = 0;  // at the last sample
  int64_t sampled_ns_ = 0;

  mutable Mutex mutex_;
  SampleRing ring_ GUARDED_BY(mutex_);
  std::optional<Size> size_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
