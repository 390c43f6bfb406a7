// What clients and links have moved through a shard since the last sample. The partitions count for
// themselves, too, but a sample must not cost more on a broker with many partitions.
#pragma once
#include <memory>

#include "tributary/base/metrics.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

// No two shards write to the same cache line.
struct alignas(64) ShardTraffic {
  uint64_t records_in = 0, bytes_in = 0, bytes_out = 0;
  std::unique_ptr<Histogram> produce_us = std::make_unique<Histogram>();
};

// Passes on what a partition takes in. It leaves out what the partition leaves out, such as duplicates.
class Intake {
 public:
  explicit Intake(replica::Partition& partition)
      : counters_(&partition.counters()),
        records_(counters_->messages_in.value()),
        bytes_(counters_->bytes_in.value()) {}

  // Adds what has come since the last call, or since this object was made.
  void add_to(ShardTraffic& traffic) {
    const uint64_t records = counters_->messages_in.value(), bytes = counters_->bytes_in.value();
    traffic.records_in += records - std::exchange(records_, records);
    traffic.bytes_in += bytes - std::exchange(bytes_, bytes);
  }

 private:
  const replica::PartitionCounters* counters_;
  uint64_t records_, bytes_;
};

}  // namespace tributary::broker
