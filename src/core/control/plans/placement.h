// Chooses the brokers for the replicas of new partitions. A pure function.
//
// Racks come first: the replicas of a partition are spread evenly over as many racks as possible. With at
// least as many racks as replicas, each replica gets a rack of its own. Then load decides: the leader goes to
// the active broker with the fewest leaders, and each other replica to the broker with the fewest replicas,
// active brokers before fenced ones. Among equals the one with the fewest bytes is taken, then one at random.
// Each placed partition adds to the load, so the partitions of one request are spread as well.
#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "plans/operation.h"
#include "tributary/base/random.h"
#include "tributary/base/result.h"

namespace tributary::control {

struct PlacementBroker {
  NodeId id = kNoNode;
  std::optional<std::string> rack;
  bool fenced = false;
  BrokerLoad load;
  DiskUse disk;
};

// `tributary broker drain` sets this to "*".
inline constexpr std::string_view kCordonedLogDirs = "cordoned.log.dirs";
// Goes by the setting, which a broker confirms only later, and not at all while it is down.
bool is_drained(const Image& image, NodeId broker);

// Returns the registered brokers that may take replicas: all but those whose directories are all cordoned,
// and lost ones that are being replaced.
std::vector<PlacementBroker> placement_brokers(const OperationContext& context);

// Returns a sentence to append to a refusal, with the brokers that are drained. Empty if there are none.
std::string name_drained(const Image& image);

// Returns the replicas of each partition, the preferred leader first, and adds their load to `brokers` for
// the next call. Fails with kInvalidArgument and the text for the response if the replication factor cannot
// be met.
Result<std::vector<std::vector<NodeId>>> place_replicas(std::span<PlacementBroker> brokers,
                                                        int32_t partitions, int16_t replication_factor,
                                                        Random& random);

// Returns the replicas with one of them moved to a rack that has none, if two share a rack. Adds the load to
// `brokers`. Returns nothing if no active broker in another rack can take it.
std::optional<std::vector<NodeId>> spread_over_racks(std::span<PlacementBroker> brokers,
                                                     std::vector<NodeId> replicas);
// Returns whether two replicas are in the same rack. Brokers without a rack do not count.
bool share_rack(const Image& image, std::span<const NodeId> replicas);

}  // namespace tributary::control
