// Shows the problems of this node (health_problems.h) to `tributary cluster health` and to Prometheus.
#pragma once
#include <string_view>
#include <vector>

#include "shard/health_problems.h"
#include "tributary/base/ids.h"
#include "tributary/base/metrics.h"
#include "tributary/config/values.h"
#include "tributary/reports/node.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

// The problem of a listener that refuses all clients, or all of one mechanism. The node is not ready then.
inline constexpr std::string_view kAdmitsNobody = "listener_admits_nobody";

// The problem of a node that would not come back after a restart.
inline constexpr std::string_view kStartCheck = "start_check";

// Returns whether the request names this key among the settings of this node.
bool asks_for_report(const wire::DescribeConfigsRequest& request, std::string_view key, NodeId self);
// Adds an entry for each part to the settings of this node. The response gets views of `key`.
void add_report(std::string_view key, const reports::Parts& parts, NodeId self, wire::Arena& arena,
                wire::DescribeConfigsResponse& response);

// Of each kind, the first problems are listed and the others counted.
reports::Parts health_report(const HealthProblems& problems, const config::Values& values,
                             Offset metadata_offset);

void collect_health(MetricSink& sink, const HealthProblems& problems);

// Returns the text of the first problem of this kind. Empty if there is none.
std::string first_problem(const HealthProblems& problems, std::string_view kind);

// Raises the problems in `found`, and clears all others of this kind.
void replace_problems(HealthProblems& problems, std::string_view kind, std::vector<HealthProblem> found);

}  // namespace tributary::broker
