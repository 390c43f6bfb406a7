// Shows the planner (placement/planner.h) the brokers of an image, and places new partitions with it.
#pragma once
#include <span>
#include <string>
#include <vector>

#include "plans/operation.h"
#include "tributary/placement/planner.h"

namespace tributary::control {

// `tributary broker drain` sets this to "*".
inline constexpr std::string_view kCordonedLogDirs = "cordoned.log.dirs";
// Goes by the setting, which a broker confirms only later, and not at all while it is down.
bool is_drained(const Image& image, NodeId broker);

// Returns all registered brokers with their loads. Those count as drained whose directories are all cordoned,
// and lost ones that are being replaced.
std::vector<placement::Broker> all_brokers(const OperationContext& context);
// Returns only those that are not drained.
std::vector<placement::Broker> placement_brokers(const OperationContext& context);

// Returns a sentence to append to a refusal, with the brokers that are drained. Empty if there are none.
std::string name_drained(const Image& image);

// Returns the replicas of each new partition, the preferred leader first, and adds their load to `brokers`
// for the next call. `existing` are the partitions that the topic has already. Fails with kInvalidArgument
// and the text for the response if the replication factor cannot be met.
Result<std::vector<std::vector<NodeId>>> place_replicas(std::span<placement::Broker> brokers,
                                                        int32_t partitions, int16_t replication_factor,
                                                        Random& random,
                                                        std::span<const PartitionImage> existing = {});

}  // namespace tributary::control
