// A failback has cut records off a partition, and others will take their offsets. This lowers the offsets of
// groups that have read them, so that the groups skip nothing. Groups must be ready. One thread.
#pragma once
#include "fencing.h"
#include "share_offsets.h"

namespace tributary::group {

class CutOffsets {
 public:
  CutOffsets(Groups& groups, Fencing& fencing, ShareOffsets& shares)
      : groups_(groups), fencing_(fencing), shares_(shares) {}

  // See Coordinator::lower_offsets().
  void lower(Group& group, const std::vector<std::string>& topics, bool fences,
             const Coordinator::Lowered& done);

 private:
  std::optional<Offset> cut_below(const std::vector<std::string>& topics, const TopicPartition& key,
                                  Offset offset) const;
  void lower_share_group(Group& group, const std::vector<std::string>& topics,
                         const Coordinator::Lowered& done);
  void reset_share_group(Group& group, const StateSteps& summaries, const Coordinator::Lowered& done);

  Groups& groups_;
  Fencing& fencing_;
  ShareOffsets& shares_;
};

// Lowers a new commit if it is the position in records that were cut off.
void lower_late_commit(const PartitionCut& cut, const RequestInfo& info,
                       const wire::OffsetCommitRequest& request, CommittedOffset& commit);

}  // namespace tributary::group
