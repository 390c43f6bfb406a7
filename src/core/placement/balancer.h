// Evens out the loads of brokers. Three goals stand in this order: bytes, the replicas of each topic, and all
// replicas. A move serves one goal and harms none before it, so the search ends. No move takes a replica to a
// rack with more replicas of its partition.
#pragma once
#include "layout.h"

namespace tributary::placement {

// Loads that differ by less are equal.
inline constexpr int64_t kNegligibleBytes = 64 << 10;

void even_out(Layout& layout, const std::vector<Layout::Part*>& movable, Planner::Goal goal);

}  // namespace tributary::placement
