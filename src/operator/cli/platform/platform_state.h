// Asks all clusters of a platform for their state, and compares it with the description.
#pragma once
#include "platform/platform_sessions.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/described.h"

namespace tributary::cli {

struct ClusterState {
  const platform::Cluster* described;
  std::optional<HealthSummary> health = {};  // null if the cluster is out of reach
  std::string archive = "-";
  std::vector<LinkStatus> links = {};
  Comparison comparison = {};  // without mirrors if the cluster could not be compared
  std::vector<std::string> faults = {};

  std::string word() const {
    if (!health) return "unreachable";
    return faults.empty() ? "healthy" : "unhealthy";
  }
};

// Returns the states in the order of the description.
std::vector<ClusterState> read_platform(const GlobalOptions& options,
                                        const platform::Description& description,
                                        const std::vector<Login>& logins);

}  // namespace tributary::cli
