// Follows one group from round to round: when its offsets last changed, and for how long it has stood still
// in the partition with its oldest unread record. A partition that is stuck sooner or later has that record,
// so one partition for each group is enough. It does no IO.
#pragma once
#include "groups/lag_offsets.h"
#include "tributary/link/partition_lag.h"
#include "tributary/reports/activity.h"

namespace tributary::broker {

class ProgressWatch {
 public:
  // Begins a round. `before` is the watch of the previous one, if there is one; it must live during this one.
  ProgressWatch(const ProgressWatch* before, TimestampMs now);
  void add(const std::string& topic, const LagOffsets::Committed& offset,
           const std::optional<link::PartitionLag::Lag>& lag);
  void end_round();

  TimestampMs moved() const { return moved_; }  // -1: it was not seen to move
  const std::optional<reports::Standstill>& standstill() const { return standstill_; }

 private:
  const ProgressWatch* before_;
  TimestampMs now_, moved_ = -1;
  uint64_t sum_ = 0;    // of the offsets
  int64_t age_ms_ = 0;  // of the standstill's record; the most if the previous round had it, too
  std::optional<reports::Standstill> standstill_;
};

}  // namespace tributary::broker
