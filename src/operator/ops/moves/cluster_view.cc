#include "moves/cluster_view.h"

#include <fmt/format.h>

#include "cluster/brokers.h"
#include "cluster/imbalance.h"
#include "cluster/replica_logs.h"

namespace tributary::ops {

Result<ClusterView> read_brokers(Cluster& cluster, const Metadata& targets) {
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, targets));
  // If they cannot be read, the controller refuses moves to them.
  const std::vector<int32_t> drained = drained_brokers(cluster, targets).value_or(std::vector<int32_t>());
  return ClusterView{targets, to_placement(brokers, drained)};
}

Result<ClusterView> read_view(Cluster& cluster, const Metadata& targets) {
  TRIBUTARY_ASSIGN(ClusterView view, read_brokers(cluster, targets));
  Cluster impatient = cluster.with_timeout(kSizesTimeout);
  for (placement::Broker& broker : view.brokers) {
    if (!broker.is_running) continue;
    std::vector<LogDir> log_dirs;
    const auto logs = ask_replica_logs(impatient, broker.id, std::nullopt, &log_dirs);
    if (!logs) {
      view.why_no_sizes =
          fmt::format("broker {} did not report the sizes of its logs: {}", broker.id, logs.error().message);
      continue;
    }
    broker.space = space_of(broker.id, log_dirs);
    for (const ReplicaLog& log : *logs)
      view.sizes[log.partition] = std::max(view.sizes[log.partition], log.bytes);
  }
  return view;
}

}  // namespace tributary::ops
