// What a broker or a controller says about itself. Those of Apache Kafka, and earlier versions of Tributary,
// tell their settings, but no problems.
#pragma once
#include <optional>
#include <vector>

#include "cluster.h"
#include "health.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::cli {

struct NodeReport {
  bool is_other_node = false;  // the node that answered has another id, and has told nothing
  std::optional<bool> is_broker, is_controller;
  std::optional<size_t> default_replication_factor;
  std::optional<size_t> quorum_size;  // how many voters the cluster should have
  std::vector<Problem> problems;
};

// Asks a broker that the metadata lists.
Result<NodeReport> ask_broker_report(Cluster& cluster, int32_t broker);
// Asks the node at this address, which may be that of a controller.
Result<NodeReport> ask_node_report(Cluster& cluster, int32_t node, const Address& address);

// Skips entries that it does not understand. Pure.
NodeReport to_node_report(int32_t node, const wire::DescribeConfigsResponse& response);

}  // namespace tributary::cli
