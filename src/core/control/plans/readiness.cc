#include "tributary/control/readiness.h"

#include "plans/partition_changes.h"
#include "tributary/control/successors.h"

namespace tributary::control {
namespace {

template <typename Counts>
size_t count_own_replicas(const Image& image, NodeId self, Counts counts) {
  size_t count = 0;
  for_each_partition(image, [&](const TopicImage&, size_t, const PartitionImage& partition) {
    count +=
        contains(partition.replicas, self) && !contains(partition.adding_replicas, self) && counts(partition);
  });
  return count;
}

// No other broker can ever take such a partition over.
bool has_lost_its_only_copy(const PartitionImage& partition) {
  return partition.leader == kNoNode && partition.replicas.size() - partition.adding_replicas.size() == 1;
}

}  // namespace

bool has_own_replica(const Image& image, NodeId self) {
  return count_own_replicas(image, self, [](const PartitionImage&) { return true; }) > 0;
}

bool may_stand_in(const Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  const auto had_address = [&](const auto& other) {
    return other.first != self && other.second->endpoints == own->endpoints;
  };
  return !has_own_replica(image, self) && (!own || std::ranges::any_of(image.brokers(), had_address));
}

// A new controller takes some seconds to fence a broker at whose address another process answers.
NodeId broker_to_replace(const Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  NodeId at_address = kNoNode, in_rack = kNoNode;
  if (!own) return kNoNode;
  for_each_partition(image, [&](const TopicImage&, size_t, const PartitionImage& partition) {
    if (has_lost_its_only_copy(partition) || contains(partition.isr, self)) return;
    for (const NodeId replica : partition.replicas) {
      const auto broker = image.find_broker(replica);
      if (replica == self || !broker) continue;
      if (broker->endpoints == own->endpoints) at_address = replica;
      if (broker->fenced && broker->rack == own->rack) in_rack = replica;
    }
  });
  return at_address == kNoNode ? in_rack : at_address;
}

std::string missing_replicas(const Image& image, NodeId self, bool is_controller, int64_t waited_ms) {
  constexpr int64_t kLongestWithoutLeaderMs = 300'000;
  // A broker that is down may be started only when this one is ready. But a controller is never started first
  // and alone: it would find no majority.
  const auto starts_later = [&](NodeId node) {
    const auto broker = image.find_broker(node);
    return !is_controller && broker && broker->fenced && broker_in_place_of(image, *broker) == kNoNode;
  };
  const size_t leaderless = count_own_replicas(image, self, [&](const PartitionImage& partition) {
    return partition.leader == kNoNode && !has_lost_its_only_copy(partition) &&
           std::ranges::none_of(partition.replicas, starts_later);
  });
  if (leaderless > 0 && waited_ms < kLongestWithoutLeaderMs)
    return fmt::format("{} of its partitions have no leader; see: tributary cluster health", leaderless);
  const size_t behind = count_own_replicas(image, self, [&](const PartitionImage& partition) {
    return partition.leader != kNoNode && !contains(partition.isr, self);
  });
  return behind == 0 ? "" : fmt::format("{} replica(s) not in sync yet", behind);
}

}  // namespace tributary::control
