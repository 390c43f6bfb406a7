// Submits the orders of failbacks and hand-overs (link/failback.h), and watches them.
#pragma once
#include "tributary/link/failback.h"
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

using OrderIds = std::map<std::string, TimestampMs>;  // by topic

// Gives each topic an order like `model`, unless it has one in progress. Returns null if a broker has
// refused.
Result<std::optional<OrderIds>> submit_orders(Session& session, const std::vector<std::string>& topics,
                                              const link::FailbackOrder& model);

// Returns the cuts of those orders that have come so far, and reports the others.
Result<std::map<std::string, link::Cut>> await_cuts(Session& session, OrderIds orders,
                                                    const LinkFailbackOptions& options);

}  // namespace tributary::ops
