#include "plans/own_moves.h"

#include <fmt/format.h>

#include "plans/archive_readers.h"
#include "plans/partition_changes.h"
#include "plans/placement.h"
#include "plans/reassign_partitions.h"
#include "tributary/control/racks.h"

namespace tributary::control {
namespace {

constexpr size_t kMostMoving = 10;  // partitions at a time, so that the others stay fast

bool is_moving(const PartitionImage& partition) {
  return !partition.adding_replicas.empty() || !partition.removing_replicas.empty();
}

bool stays_on(const PartitionImage& partition, NodeId broker) {
  return contains(partition.replicas, broker) && !contains(partition.removing_replicas, broker);
}

std::vector<int32_t> target_of(const PartitionImage& partition) {
  std::vector<int32_t> target = raw_ids(partition.replicas);
  std::erase_if(target, [&](int32_t id) { return contains(partition.removing_replicas, NodeId{id}); });
  return target;
}

// Heartbeats have only the bytes of whole brokers. So a partition counts as an average one of its leader.
int64_t estimate_bytes(const OperationContext& context, const PartitionImage& partition) {
  const auto disk = context.disks.find(partition.leader);
  if (disk == context.disks.end()) return 0;
  return disk->second.bytes / std::max<int64_t>(context.image.load(partition.leader).replicas, 1);
}

// A plan for the topics that have a partition to move.
class OwnPlan {
 public:
  template <typename Wants>
  OwnPlan(const OperationContext& context, Wants wants) : context_(context) {
    context.image.for_each_topic([&](const TopicPtr& topic) {
      if (std::ranges::none_of(topic->partitions, wants)) return;
      const bool is_tiered = needs_archive(context.image.find_config(ResourceType::kTopic, topic->name));
      const uint32_t number = partitions_.empty() ? 0 : partitions_.back().topic + 1;
      for (size_t i = 0; i < topic->partitions.size(); ++i) {
        const PartitionImage& one = topic->partitions[i];
        if (wants(one)) wanted_.push_back({topic, i, partitions_.size()});
        partitions_.push_back({number, target_of(one), estimate_bytes(context, one),
                               raw_ids(one.adding_replicas), raw_ids(one.removing_replicas), is_tiered});
      }
    });
  }

  // change(planner, index) returns why it cannot plan that partition. `moving` partitions are under way
  // already.
  template <typename Change>
  MoveStep step(size_t moving, Change change) const {
    MoveStep step;
    std::vector<OwnMove> moves;
    placement::Planner planner(other_loads(), partitions_);
    for (const auto& [topic, partition, index] : wanted_) {
      if (moving + moves.size() >= kMostMoving) break;
      const Status changed = topic->partitions[partition].leader == kNoNode
                                 ? fail(Errc::kBusy, "it has no leader to copy from")
                                 : change(planner, index);
      if (changed) {
        moves.push_back({topic, partition, planner.replicas_of(index)});
      } else if (step.obstacle.empty()) {
        step.obstacle = fmt::format("{}-{}: {}", topic->name, partition, changed.error().message);
      }
    }
    step.records = begin_moves(context_, moves);
    step.goes_on = moving > 0 || !step.records.empty();
    return step;
  }

 private:
  struct Wanted {
    TopicPtr topic;
    size_t partition, index;
  };

  // The loads of brokers without those of `partitions_`.
  std::vector<placement::Broker> other_loads() const {
    std::vector<placement::Broker> brokers = all_brokers(context_);
    const auto subtract = [&](int32_t id, int64_t bytes) {
      const auto broker = std::ranges::lower_bound(brokers, id, {}, &placement::Broker::id);
      if (broker == brokers.end() || broker->id != id) return;
      --broker->load.replicas;
      broker->load.bytes -= bytes;
    };
    for (const placement::Partition& one : partitions_) {
      for (const int32_t id : one.replicas)
        subtract(id, std::ranges::count(one.adding, id) > 0 ? 0 : one.bytes);
      for (const int32_t id : one.removing) subtract(id, one.bytes);
    }
    return brokers;
  }

  const OperationContext& context_;
  std::vector<placement::Partition> partitions_;
  std::vector<Wanted> wanted_;
};

// Counts the moves that can make progress. The others must not hold up all further ones.
template <typename Counts>
size_t count_moves(const Image& image, Counts counts) {
  const auto runs = [&](NodeId id) {
    const auto broker = image.find_broker(id);
    return broker && broker->active();
  };
  size_t moving = 0;
  for_each_partition(image, [&](const TopicImage&, size_t, const PartitionImage& partition) {
    if (is_moving(partition) && partition.leader != kNoNode && counts(partition) &&
        std::ranges::all_of(partition.adding_replicas, runs))
      ++moving;
  });
  return moving;
}

}  // namespace

RecordList move_replicas(const OperationContext& context, NodeId from, NodeId to) {
  std::vector<OwnMove> moves;
  context.image.for_each_topic([&](const TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      if (!stays_on(topic->partitions[i], from) || contains(topic->partitions[i].replicas, to)) continue;
      moves.push_back({topic, i, target_of(topic->partitions[i])});
      std::ranges::replace(moves.back().target, raw(from), raw(to));
    }
  });
  return begin_moves(context, moves);
}

MoveStep spread_replicas(const OperationContext& context) {
  const placement::Racks racks = racks_of(context.image);
  const OwnPlan plan(context, [&](const PartitionImage& partition) {
    return partition.may_spread && !is_moving(partition) && racks.can_spread(raw_ids(partition.replicas));
  });
  const size_t moving =
      count_moves(context.image, [](const PartitionImage& partition) { return partition.may_spread; });
  return plan.step(moving, [](placement::Planner& planner, size_t index) {
    return planner.spread(index) ? Status{} : fail(Errc::kBusy, "no broker in another rack can take it");
  });
}

MoveStep heal_replicas(const OperationContext& context, const BrokerImage& lost) {
  const OwnPlan plan(context, [&](const PartitionImage& partition) { return stays_on(partition, lost.id); });
  const size_t moving = count_moves(context.image, [&](const PartitionImage& partition) {
    return contains(partition.removing_replicas, lost.id);
  });
  return plan.step(moving, [&](placement::Planner& planner, size_t index) {
    return planner.vacate(index, raw(lost.id), placement::Planner::Reach::kSameRack);
  });
}

}  // namespace tributary::control
