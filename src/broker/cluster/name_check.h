// Finds out whether the other brokers reach this one under its advertised name. After a move to another
// address, caches of DNS go on answering with the old one. The broker could still copy its replicas, but
// nobody could follow it, and the partitions that it leads would take no records.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "cluster/cluster_service.h"

namespace tributary::broker {

// The problem of a starting broker that others do not reach.
inline constexpr std::string_view kUnreached = "unreached";
inline constexpr std::string_view kOutdatedPeers = "outdated_peers";  // it also keeps a broker from serving

// True if other brokers depend on DNS to reach this one. Any thread.
bool advertises_a_name(const ClusterService& cluster);

// Asks all running brokers, and waits for them. Returns who does not reach this one; empty if none says so.
// Brokers that are silent or do not know the question have no say. Not on the control thread.
std::string why_unreached(ClusterService& cluster);

// Connects to the broker with this id. `done` gets the answer on the control thread. Any thread.
void try_to_reach(ClusterService& cluster, std::string_view broker_id,
                  std::function<void(std::vector<std::string>)> done);

}  // namespace tributary::broker
