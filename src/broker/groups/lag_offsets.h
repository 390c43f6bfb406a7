// Reads the committed offsets and the assigned partitions of the groups that this broker coordinates, for
// GroupLag.
#pragma once
#include "groups/group_service.h"

namespace tributary::broker {

struct LagOffsets {
  struct Committed {
    int32_t partition;
    Offset offset;           // or PartitionLag::kNoCommit
    bool is_unread = false;  // the group's members read other partitions, but not this one
  };
  std::map<std::pair<std::string, std::string>, std::vector<Committed>> by_group_and_topic;
  size_t incomplete = 0;  // partitions of __consumer_offsets with groups that are left out
};

// Reads from the view, so no group is loaded into its coordinator. `limit` is the number of offsets after
// which a partition's other groups are left out. Calls `done` on the control thread.
void read_lag_offsets(GroupService& service, size_t limit, std::function<void(LagOffsets)> done);

}  // namespace tributary::broker
