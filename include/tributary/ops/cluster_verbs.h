// Declares the verbs of `tributary cluster`.
#pragma once
#include <string>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct ClusterInfoOptions {};
Status cluster_info(Session& session, const ClusterInfoOptions& options);

// Fails the run (exit code 1) if a partition has no leader or a replica out of sync, a log directory is
// full or offline, a voter does not work, or there is another problem that is more than a warning.
struct ClusterHealthOptions {
  std::string wait;  // how long the cluster may take to become healthy
};
Status cluster_health(Session& session, const ClusterHealthOptions& options);

// The same check, in short.
struct HealthSummary {
  Metadata metadata;
  std::optional<int> spare_racks;
  std::string fault;  // empty if the cluster is healthy
  std::vector<std::string> warnings = {};
};
Result<HealthSummary> summarize_health(Session& session);

}  // namespace tributary::ops
