#include "activity/partition_walk.h"

namespace tributary::broker {
namespace {

class PartitionWalk : public std::enable_shared_from_this<PartitionWalk> {
 public:
  PartitionWalk(std::vector<PartitionRange> ranges, VisitPartition visit, std::function<void()> done)
      : ranges_(std::move(ranges)), visit_(std::move(visit)), done_(std::move(done)) {}

  void resume_later(Shard& shard) {
    shard.post([&shard, self = shared_from_this()] { self->resume(shard); });
  }

 private:
  void resume(Shard& shard) {
    constexpr int kStepsPerTurn = 256;
    for (int step = 0; step < kStepsPerTurn && range_ < ranges_.size(); ++step) take_step(shard);
    if (range_ < ranges_.size()) return resume_later(shard);
    const auto& shards = shard.node().shards;
    if (shard.index() + 1 == shards.size()) return done_();
    range_ = 0;
    resume_later(*shards[shard.index() + 1]);
  }

  void take_step(Shard& shard) {
    const PartitionRange& range = ranges_[range_];
    const int32_t index = range.from + passed_++;
    if (index >= range.until) {
      ++range_;
      passed_ = 0;
    } else if (replica::Partition* partition = shard.find_partition(range.topic, index)) {
      visit_(shard, range_, *partition);
    }
  }

  const std::vector<PartitionRange> ranges_;
  const VisitPartition visit_;
  const std::function<void()> done_;
  size_t range_ = 0;
  int32_t passed_ = 0;  // partitions of that range
};

}  // namespace

void walk_partitions(Node& node, std::vector<PartitionRange> ranges, VisitPartition visit,
                     std::function<void()> done) {
  std::make_shared<PartitionWalk>(std::move(ranges), std::move(visit), std::move(done))
      ->resume_later(*node.shards.front());
}

}  // namespace tributary::broker
