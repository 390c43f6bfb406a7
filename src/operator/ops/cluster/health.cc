#include "tributary/ops/health.h"

#include <algorithm>
#include <set>

#include "tributary/placement/racks.h"

namespace tributary::ops {
namespace {

// Returns how many racks the partition can lose if those with the most in-sync replicas fail first.
int spare_racks(const PartitionInfo& partition, size_t needed, const placement::Racks& racks) {
  size_t left = partition.isr.size();
  int spare = 0;
  for (const size_t count : racks.count(partition.isr)) {
    if (left < count + needed) break;
    left -= count;
    ++spare;
  }
  return spare;
}

}  // namespace

std::string_view name_of(PartitionState state) {
  switch (state) {
    case PartitionState::kHealthy:
      return "HEALTHY";
    case PartitionState::kUnderReplicated:
      return "UNDER-REPLICATED";
    case PartitionState::kUnderMinIsr:
      return "UNDER-MIN-ISR";
    case PartitionState::kLeaderless:
      return "LEADERLESS";
  }
  return "";
}

LogDir to_log_dir(int32_t broker, const wire::DescribeLogDirsResponse::DescribeLogDirsResult& result) {
  return {broker, std::string(result.log_dir), result.error_code == wire::ErrorCode::kNone,
          result.total_bytes, result.usable_bytes};
}

size_t needed_by(const TopicInfo& topic, const MinInsyncReplicas& needed) {
  const auto found = needed.find(topic.name);
  return found == needed.end() ? 1 : found->second;
}

PartitionState state_of(const PartitionInfo& partition, size_t needed) {
  if (partition.leader < 0) return PartitionState::kLeaderless;
  if (partition.isr.size() < std::min(needed, partition.replicas.size())) return PartitionState::kUnderMinIsr;
  return partition.isr.size() < partition.replicas.size() ? PartitionState::kUnderReplicated
                                                          : PartitionState::kHealthy;
}

std::vector<PartitionHealth> check_partitions(const Metadata& metadata, const MinInsyncReplicas& needed) {
  std::vector<PartitionHealth> faults;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      const PartitionState state = state_of(partition, needed_by(topic, needed));
      if (state != PartitionState::kHealthy) faults.push_back({topic.name, partition.index, state});
    }
  }
  return faults;
}

Racks check_racks(const Metadata& metadata, const std::vector<RegisteredBroker>& brokers,
                  const MinInsyncReplicas& needed) {
  Racks result;
  placement::Racks racks;
  std::set<std::string> alive, all;
  for (const RegisteredBroker& broker : brokers) {
    racks.add(broker.id, broker.rack);
    if (broker.rack.empty()) continue;
    all.insert(broker.rack);
    if (broker.alive) alive.insert(broker.rack);
  }
  std::ranges::set_difference(all, alive, std::back_inserter(result.lost));
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      const size_t at_least = std::max<size_t>(needed_by(topic, needed), 1);
      if (partition.replicas.size() <= at_least) continue;
      const int spare = spare_racks(partition, at_least, racks);
      result.spare = std::min(result.spare.value_or(spare), spare);
    }
  }
  return result;
}

}  // namespace tributary::ops
