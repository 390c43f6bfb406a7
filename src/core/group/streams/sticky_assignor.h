// The assignor of streams groups. Every task is active in one member, and its standbys are in other
// processes, as far as there are any. Up to a fair share, tasks go to members that have their state. Pure
// function.
#pragma once
#include <span>

#include "modern/modern_member.h"

namespace tributary::group {

struct TaskSet {
  Uuid subtopology;
  int32_t tasks;
  int32_t standbys;  // of each task
};

// Returns the targets in the order of the members, of which there must be one.
std::vector<Slots> assign_tasks(std::span<const TaskSet> sets, std::span<ModernMember* const> members);

}  // namespace tributary::group
