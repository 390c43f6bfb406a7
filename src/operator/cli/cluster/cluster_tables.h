// Prints the results of `tributary cluster` and `tributary quorum` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/quorum_verbs.h"

namespace tributary::cli {

void print_cluster_info(Output& out, const ClusterInfo& info, const ClusterInfoOptions& options);
void print_health(Output& out, const HealthCheck& health, const ClusterHealthOptions& options);
void print_quorum(Output& out, const QuorumState& quorum, const QuorumDescribeOptions& options);

}  // namespace tributary::cli
