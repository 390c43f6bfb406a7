// A member may have read further than it has committed. If its position has lost its meaning, it must join
// again, and then begins at the group's offset. Groups must be ready. One thread.
#pragma once
#include "modern_membership.h"

namespace tributary::group {

class Fencing {
 public:
  Fencing(Groups& groups, ModernMembership& modern) : groups_(groups), modern_(modern) {}

  // Removes all members, if the group reads one of the topics.
  void fence_readers(Group& group, const std::vector<std::string>& topics, std::string_view cause);

  // A consumer that has not noticed the deletion of a topic keeps its position in a new one of that name, and
  // skips records. So the group is fenced if such a topic appears before its members have given up the old
  // one.
  void note_deleted(Group& group, const std::vector<std::string>& topics);
  void fence_if_recreated(Group& group);

 private:
  bool holds_deleted_topic(const Group& group) const;

  Groups& groups_;
  ModernMembership& modern_;
};

}  // namespace tributary::group
