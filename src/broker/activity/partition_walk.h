// Visits many partitions without holding up their clients: a shard serves those after every few partitions.
#pragma once
#include "shard/shard.h"

namespace tributary::broker {

struct PartitionRange {
  Uuid topic;
  int32_t from = 0, until = 0;  // exclusive

  static PartitionRange all_of(const control::TopicImage& topic) {
    return {topic.id, 0, static_cast<int32_t>(topic.partitions.size())};
  }
};

// `range` is the place of the partition's range in the list.
using VisitPartition = std::function<void(Shard& shard, size_t range, replica::Partition& partition)>;

// Visits those that are open on this broker. The shards take turns, so `visit` needs no lock. `done` runs on
// the last shard. Any thread.
void walk_partitions(Node& node, std::vector<PartitionRange> ranges, VisitPartition visit,
                     std::function<void()> done);

}  // namespace tributary::broker
