#include "cluster/imbalance.h"

#include <fmt/format.h>

#include <numeric>
#include <set>

#include "cluster/replica_logs.h"

namespace tributary::ops {
namespace {

// If other programs have filled the disks of all brokers, no move helps.
bool is_overfull(Cluster& cluster, const Survey& survey, int32_t broker, const placement::Space& space) {
  if (!space.is_fuller_than(placement::kOverfull) || survey.silent_brokers.contains(broker)) return false;
  const auto has_room = [&](const RegisteredBroker& other) {
    const placement::Space theirs = space_of(other.id, survey.log_dirs);
    return theirs.capacity > 0 && !theirs.is_fuller_than(placement::kFullAfterBalancing);
  };
  if (std::ranges::any_of(survey.brokers, has_room)) return true;
  Cluster impatient = cluster.with_timeout(kSizesTimeout);
  const auto logs = ask_replica_logs(impatient, broker, std::nullopt);
  if (!logs) return true;
  int64_t bytes = 0;
  for (const ReplicaLog& log : *logs) bytes += log.bytes;
  return !space.is_fuller_than(placement::kFullAfterBalancing, -bytes);
}

// Returns the running brokers that have no replica, but would get one.
std::set<int32_t> find_empty_brokers(const Survey& survey) {
  const std::vector<placement::Broker> brokers = to_placement(survey.brokers, survey.drained);
  std::set<int32_t> empty;
  for (const placement::Broker& broker : brokers)
    if (broker.is_running && !broker.is_drained) empty.insert(broker.id);
  std::vector<placement::Partition> partitions;
  for (uint32_t number = 0; const TopicInfo& topic : survey.metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      partitions.push_back({number, partition.replicas});
      for (const int32_t id : partition.replicas) empty.erase(id);
    }
    ++number;
  }
  if (empty.empty()) return {};
  std::vector<size_t> all(partitions.size());
  std::iota(all.begin(), all.end(), 0);
  placement::Planner planner(brokers, partitions);
  planner.balance(all, placement::Planner::Goal::kCounts);
  std::erase_if(empty, [&](int32_t id) { return planner.load_of(id).replicas == 0; });
  return empty;
}

}  // namespace

std::vector<placement::Broker> to_placement(const std::vector<RegisteredBroker>& brokers,
                                            const std::vector<int32_t>& drained) {
  std::vector<placement::Broker> all;
  all.reserve(brokers.size());
  for (const RegisteredBroker& broker : brokers)
    all.push_back({broker.id, broker.rack, broker.alive, std::ranges::count(drained, broker.id) > 0});
  return all;
}

placement::Space space_of(int32_t broker, const std::vector<LogDir>& log_dirs) {
  placement::Space space;
  for (const LogDir& one : log_dirs) {
    if (one.broker != broker || !one.online || one.total_bytes <= 0 || one.usable_bytes < 0) continue;
    space.capacity += one.total_bytes;
    space.free += one.usable_bytes;
  }
  return space;
}

std::vector<Problem> find_imbalance(Cluster& cluster, const Survey& survey) {
  std::vector<Problem> problems;
  for (const int32_t id : find_empty_brokers(survey)) {
    problems.push_back(
        {id, "broker_empty", Severity::kWarning,
         fmt::format("broker {} has no replicas. To move replicas to it, run: tributary topic reassign --all",
                     id)});
  }
  for (const RegisteredBroker& broker : survey.brokers) {
    const placement::Space space = space_of(broker.id, survey.log_dirs);
    if (!is_overfull(cluster, survey, broker.id, space)) continue;
    const std::string_view remedy = survey.brokers.size() == 1
                                        ? "Lower the retention, or add a disk"
                                        : "If no other broker in its rack has free space, add a broker. Then "
                                          "run: tributary topic reassign --all";
    problems.push_back(
        {broker.id, "broker_overfull", Severity::kWarning,
         fmt::format("the disks of broker {} are {}% full. {}", broker.id, space.percent_used(), remedy)});
  }
  return problems;
}

}  // namespace tributary::ops
