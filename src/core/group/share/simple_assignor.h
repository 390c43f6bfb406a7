// The assignor of share groups. Pure function.
#pragma once
#include <span>

#include "modern/slots.h"

namespace tributary::group {

// The partitions of the topics to which the same members subscribe.
struct SharedPool {
  Slots partitions;             // at least one
  std::vector<size_t> readers;  // indexes of members; at least one
};

// Gives each partition to ceil(readers / partitions) readers of its pool. So each reader has work, and all
// partitions of a pool have as many readers. Within a pool, the readers' numbers of partitions differ by at
// most one. Apart from that, members keep what they have in `previous`, which has one entry for each.
std::vector<Slots> assign_simple(std::span<const SharedPool> pools, std::span<const Slots> previous);

}  // namespace tributary::group
