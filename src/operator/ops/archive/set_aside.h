// Clients may write to a cluster that waits for its restore. Their records are set aside in another topic
// while the restored topic takes the place of theirs, and are then put behind the restored records. Clients
// must wait as long as that other topic exists.
//
// Each step follows from what the cluster has, so both functions can be interrupted and repeated.
#pragma once
#include <set>
#include <span>

#include "archive/restores.h"

namespace tributary::ops {

// Returns those of these topics whose records are set aside, or on their way there or back.
Result<std::set<std::string>> find_set_aside(Session& session, const std::vector<std::string>& topics);

// For the orders that replace a topic in use.
Status set_aside(Session& session, std::span<RestoreOrder> orders);

// The restores must have ended.
Status put_back(Session& session, std::span<const RestoreOrder> orders);

}  // namespace tributary::ops
