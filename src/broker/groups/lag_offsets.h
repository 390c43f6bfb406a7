// Reads the committed offsets and the assigned partitions of the groups that this broker coordinates, for
// GroupLag. For share groups it asks the share coordinators.
#pragma once
#include "groups/group_service.h"

namespace tributary::broker {

struct LagOffsets {
  static constexpr Offset kUnknown = INT64_MAX;  // like any offset beyond the end, it has no lag

  struct Committed {
    int32_t partition;
    Offset offset;           // or kUnknown, or PartitionLag::kNoCommit
    bool is_unread = false;  // the group's members read other partitions, but not this one
    int64_t finished = 0;    // records behind the start offset of a share group
    bool is_share = false, is_assigned = false;
  };
  std::map<std::pair<std::string, std::string>, std::vector<Committed>> by_group_and_topic;
  size_t incomplete = 0;  // partitions of __consumer_offsets with groups that are left out
};

// Reads from the view, so no group is loaded into its coordinator. `limit` is the number of offsets after
// which a partition's other groups are left out. Calls `done` on the control thread.
void read_lag_offsets(GroupService& service, size_t limit, std::function<void(LagOffsets)> done);

}  // namespace tributary::broker
