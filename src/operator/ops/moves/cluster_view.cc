#include "moves/cluster_view.h"

#include <fmt/format.h>

#include <set>

#include "cluster/brokers.h"
#include "cluster/replica_logs.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kViewTimeout{5};

ClusterView view_of(const Metadata& targets, const std::vector<RegisteredBroker>& brokers,
                    const std::vector<int32_t>& drained) {
  ClusterView view{targets, {}};
  for (const RegisteredBroker& broker : brokers)
    view.brokers.push_back(
        {broker.id, broker.rack, broker.alive, std::ranges::count(drained, broker.id) > 0});
  return view;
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

// No move helps a disk that other programs have filled.
bool has_filled_its_disks(Cluster& cluster, int32_t broker, const placement::Space& space) {
  if (!space.is_fuller_than(placement::kOverfull)) return false;
  Cluster impatient = cluster.with_timeout(kViewTimeout);
  const auto logs = ask_replica_logs(impatient, broker, std::nullopt);
  if (!logs) return true;
  int64_t bytes = 0;
  for (const ReplicaLog& log : *logs) bytes += log.bytes;
  return !space.is_fuller_than(placement::kFullAfterBalancing, -bytes);
}

// Returns the running brokers that have no replica, but would get one.
std::set<int32_t> find_empty_brokers(const Survey& survey) {
  const ClusterView view = view_of(survey.metadata, survey.brokers, survey.drained);
  std::set<int32_t> empty, wanted;
  for (const placement::Broker& broker : view.brokers)
    if (broker.is_running && !broker.is_drained) empty.insert(broker.id);
  for (const TopicInfo& topic : survey.metadata.topics)
    for (const PartitionInfo& partition : topic.partitions)
      for (const int32_t id : partition.replicas) empty.erase(id);
  if (empty.empty()) return {};
  const auto moves = plan_balance(view, survey.metadata, 0, placement::Planner::Goal::kCounts);
  for (const ReplicaMove& move : moves.value_or(std::vector<ReplicaMove>()))
    for (const int32_t id : move.to)
      if (empty.contains(id)) wanted.insert(id);
  return wanted;
}

}  // namespace

Result<ClusterView> read_brokers(Cluster& cluster, const Metadata& targets) {
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, targets));
  // If they cannot be read, the controller refuses moves to them.
  return view_of(targets, brokers, drained_brokers(cluster, targets).value_or(std::vector<int32_t>()));
}

Result<ClusterView> read_view(Cluster& cluster, const Metadata& targets) {
  TRIBUTARY_ASSIGN(ClusterView view, read_brokers(cluster, targets));
  Cluster impatient = cluster.with_timeout(kViewTimeout);
  for (placement::Broker& broker : view.brokers) {
    if (!broker.is_running) continue;
    std::vector<LogDir> log_dirs;
    const auto logs = ask_replica_logs(impatient, broker.id, std::nullopt, &log_dirs);
    if (!logs) {
      view.why_no_sizes =
          fmt::format("broker {} has not told the sizes of its logs: {}", broker.id, logs.error().message);
      continue;
    }
    broker.space = space_of(broker.id, log_dirs);
    for (const ReplicaLog& log : *logs)
      view.sizes[log.partition] = std::max(view.sizes[log.partition], log.bytes);
  }
  return view;
}

std::vector<Problem> find_imbalance(Cluster& cluster, const Survey& survey) {
  std::vector<Problem> problems;
  for (const int32_t id : find_empty_brokers(survey)) {
    problems.push_back(
        {id, "broker_empty", Severity::kWarning,
         fmt::format("broker {} has no replicas. To give it its share, run: tributary topic reassign --all",
                     id)});
  }
  for (const RegisteredBroker& broker : survey.brokers) {
    const placement::Space space = space_of(broker.id, survey.log_dirs);
    if (!has_filled_its_disks(cluster, broker.id, space)) continue;
    problems.push_back(
        {broker.id, "broker_overfull", Severity::kWarning,
         fmt::format("the disks of broker {} are {}% full. If no other broker of its rack has room, add one. "
                     "Then run: tributary topic reassign --all",
                     broker.id, 100 - space.free / std::max<int64_t>(space.capacity / 100, 1))});
  }
  return problems;
}

}  // namespace tributary::ops
