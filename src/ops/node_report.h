// What a broker or a controller says about itself. Those of Apache Kafka, and earlier versions of Tributary,
// tell their settings, but no problems.
#pragma once
#include <algorithm>
#include <optional>
#include <vector>

#include "tributary/ops/client_names.h"
#include "tributary/ops/health.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {

struct NodeReport {
  bool is_other_node = false;  // the node that answered has another id, and has told nothing
  std::optional<bool> is_broker, is_controller;
  std::optional<size_t> default_replication_factor;
  std::optional<size_t> quorum_size;  // how many voters the cluster should have
  std::vector<Problem> problems;
};

// Node `from` cannot connect to node `to`.
struct NetworkCut {
  int32_t from = -1, to = -1;
  bool to_controller = false;  // else to its listener for other brokers
  std::string address = {};

  bool separates(int32_t a, int32_t b) const { return std::minmax(from, to) == std::minmax(a, b); }
};

// Asks a broker that the metadata lists.
Result<NodeReport> ask_broker_report(Cluster& cluster, int32_t broker);
// Asks the node at this address, which may be that of a controller.
Result<NodeReport> ask_node_report(Cluster& cluster, int32_t node, const Address& address);

// Lets the node at this address connect to the others now. That takes a second or two if there is a cut.
Result<std::vector<NetworkCut>> ask_cuts(const Cluster& cluster, int32_t node, const Address& address);

// These skip entries that they do not understand. Pure.
NodeReport to_node_report(int32_t node, const wire::DescribeConfigsResponse& response);
std::vector<NetworkCut> to_cuts(int32_t node, const wire::DescribeConfigsResponse& response);

}  // namespace tributary::ops
