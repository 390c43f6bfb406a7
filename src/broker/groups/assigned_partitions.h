// Finds the partitions that the members of a stored group read, in groups of all types. Pure.
#pragma once
#include "tributary/control/image.h"
#include "tributary/group/stored_group.h"

namespace tributary::broker {

// They come in no order, may repeat, and need not exist. An assignment that cannot be decoded is left out.
std::vector<group::TopicPartition> assigned_partitions(const group::StoredGroup& group,
                                                       const control::Image& image);
// Returns those for which a share group has a state. None for other groups.
std::vector<group::TopicPartition> share_partitions(const group::StoredGroup& group,
                                                    const control::Image& image);

}  // namespace tributary::broker
