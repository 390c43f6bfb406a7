// Declares the verbs of `tributary cluster`.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/health.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct ClusterInfoOptions {};
struct ClusterInfo {
  Metadata metadata;
  int32_t controller = -1;
  std::vector<Feature> features;

  size_t partitions() const;
};
Json to_json(const ClusterInfo& info);
Result<ClusterInfo> cluster_info(Session& session, const ClusterInfoOptions& options);

// Fails the run (exit code 1) if a partition has no leader or a replica out of sync, a log directory is
// full or offline, a voter does not work, or there is another problem that is more than a warning.
struct ClusterHealthOptions {
  std::string wait;           // how long the cluster may take to become healthy
  bool brokers_only = false;  // Severity::kAttention is a warning
};
struct VoterHealth {
  int32_t id = -1;
  bool is_working = true;
};
struct HealthCheck {
  bool is_healthy = false;
  size_t brokers = 0;  // that run
  std::optional<int32_t> controller;
  std::vector<int32_t> offline_brokers, failed_coordinators;
  Racks racks;
  std::vector<PartitionHealth> partitions;  // only those that are not healthy
  std::vector<LogDir> log_dirs;
  std::vector<VoterHealth> voters;
  std::vector<Problem> problems;
  std::map<int32_t, std::string> unresponsive_brokers = {};  // with the cause
};
Json to_json(const HealthCheck& health);
Result<HealthCheck> cluster_health(Session& session, const ClusterHealthOptions& options);

std::string_view severity_of(const Problem& problem);
std::string text_of(const Problem& problem);  // names the node, too
std::string_view state_of(const LogDir& log_dir);

// The same check, in short.
struct HealthSummary {
  Metadata metadata;
  std::optional<int> spare_racks;
  std::string fault;  // empty if the cluster is healthy
  std::vector<std::string> warnings = {};
  std::vector<std::string> differing_passwords = {};  // some of the warnings
};
Result<HealthSummary> summarize_health(Session& session);

}  // namespace tributary::ops
