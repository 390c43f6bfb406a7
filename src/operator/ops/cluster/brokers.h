// The brokers of the cluster, also those that do not run.
#pragma once
#include <vector>

#include "tributary/ops/configs.h"
#include "tributary/ops/health.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

// The controller places no replicas in these directories of a broker.
inline constexpr const char* kCordonedDirs = "cordoned.log.dirs";

// By id. Servers without DescribeCluster still name offline brokers as replicas.
Result<std::vector<RegisteredBroker>> registered_brokers(Cluster& cluster, const Metadata& metadata);

Result<RegisteredBroker> find_broker(Cluster& cluster, const Metadata& metadata, int32_t id);

// Sets or deletes the cordon of all log directories of a broker. New replicas stay away from such a broker.
Status set_cordon(Cluster& cluster, const RegisteredBroker& broker, ConfigOperation operation,
                  Commitment commitment = Commitment::kReally);
bool is_drained(Cluster& cluster, int32_t broker);
// Returns those that `broker drain` has drained.
// `silent` gets those that have not answered, and why.
Result<std::vector<int32_t>> drained_brokers(Cluster& cluster, const Metadata& metadata,
                                             std::map<int32_t, std::string>* silent = nullptr);

}  // namespace tributary::ops
