// Finds out how many bytes each broker should have.
#pragma once
#include "layout.h"

namespace tributary::placement {

// The brokers of a zone get the same level, unless their disks are too small for it. Zones get the same level
// as far as the replicas of `movable` can change their zones. Brokers that take no replicas keep what they
// have.
std::vector<double> find_levels(Layout& layout, const std::vector<Layout::Part*>& movable);

}  // namespace tributary::placement
