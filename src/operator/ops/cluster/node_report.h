// Asks a node for its problems, its roles and its checks, which have names like settings.
#pragma once
#include <algorithm>
#include <optional>
#include <vector>

#include "tributary/ops/client_names.h"
#include "tributary/ops/health.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {

// Node `from` cannot connect to node `to`.
struct NetworkCut {
  int32_t from = -1, to = -1;
  bool to_controller = false;  // else to its listener for other brokers
  std::string address = {};
  std::string cause = {};  // if the network carries the connection, and it fails later

  bool separates(int32_t a, int32_t b) const { return std::minmax(from, to) == std::minmax(a, b); }
};

// A recovery compares timestamps of different brokers, and allows for this difference between their clocks.
inline constexpr int64_t kClockToleranceMs = 100;

// How far a node's clock is ahead of the tool's. The request's round trip makes that a range.
struct ClockOffset {
  int64_t least_ms = 0, most_ms = 0;
};

// What a broker or a controller says about itself. Those of Apache Kafka tell
// their settings, but no problems.
struct NodeReport {
  bool is_other_node = false;  // the node that answered has another id, and has told nothing
  std::optional<bool> is_broker, is_controller;
  std::optional<size_t> default_replication_factor;
  std::optional<size_t> quorum_size;  // how many voters the cluster should have
  int64_t metadata_offset = -1;       // of the last record that it has applied
  std::vector<Problem> problems;
  std::optional<TimestampMs> clock_ms;
  std::optional<ClockOffset> clock_offset;  // set by ask_broker_report()
};

struct NodeCheck {
  NodeReport report;
  std::vector<NetworkCut> cuts;
};

// Kinds of problems. The first has a subject such as "broker 3": the node that refuses, or is refused.
inline constexpr std::string_view kPeerConnection = "peer_connection", kStartCheck = "start_check",
                                  kStartNotChecked = "start_not_checked";

// Asks a broker that the metadata lists.
Result<NodeReport> ask_broker_report(Cluster& cluster, int32_t broker);
// Asks the node at this address, which may be that of a controller.
Result<NodeReport> ask_node_report(Cluster& cluster, int32_t node, const Address& address);

// They let a node check its files and connect to the others now. That takes a second or two if there is a
// cut.
Result<NodeCheck> ask_broker_check(Cluster& cluster, int32_t broker);
Result<NodeCheck> ask_node_check(const Cluster& cluster, int32_t node, const Address& address);

// These skip entries that they do not understand. Pure.
NodeReport to_node_report(int32_t node, const wire::DescribeConfigsResponse& response);
std::vector<NetworkCut> to_cuts(int32_t node, const wire::DescribeConfigsResponse& response);

}  // namespace tributary::ops
