// Shows brokers and disks as the planner sees them, and finds those that need a reassignment.
#pragma once
#include "cluster/survey.h"
#include "tributary/placement/planner.h"

namespace tributary::ops {

inline constexpr std::chrono::seconds kSizesTimeout{5};  // for the sizes of all logs of a broker

std::vector<placement::Broker> to_placement(const std::vector<RegisteredBroker>& brokers,
                                            const std::vector<int32_t>& drained);
placement::Space space_of(int32_t broker, const std::vector<LogDir>& log_dirs);

// Returns warnings for brokers that are empty, or whose disks are filling up.
std::vector<Problem> find_imbalance(Cluster& cluster, const Survey& survey);

}  // namespace tributary::ops
