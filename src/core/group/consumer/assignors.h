// The assignors of consumer groups. Each gives every partition to one member that subscribes to its topic,
// and returns the targets in the order of the members. Pure functions.
#pragma once
#include <vector>

#include "modern/modern_member.h"

namespace tributary::group {

// Members with the same subscription form an audience. Most groups have only one.
struct Subscriptions {
  struct Topic {
    Uuid id;
    int32_t partitions = 0;
    std::vector<size_t> audiences;  // ascending; at least one
  };
  struct Subscriber {
    const ModernMember* member;
    size_t audience;
  };
  std::vector<Topic> topics;
  std::vector<Subscriber> members;
  size_t audiences = 0;
};

// Evens out the numbers of partitions, and otherwise leaves them where they are.
std::vector<Slots> assign_uniform(const Subscriptions& group);
// Splits each topic into ranges, so that topics of equal size are split alike.
std::vector<Slots> assign_ranges(const Subscriptions& group);

}  // namespace tributary::group
