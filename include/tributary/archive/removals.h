// The archive keeps records that have left their topic. A leader marks those that must not come back:
//
//   - DeleteRecords has removed them, or a retention that was lowered and soon raised again, which is the
//     other way to purge a topic. Restores, replays and consumers leave them out (mark_trimmed()).
//   - The retention of a tiered topic had expired them before it was raised. Consumers do not get them again
//     (TieringMark), but restores do.
#pragma once
#include <optional>
#include <vector>

#include "tributary/archive/segment_object.h"

namespace tributary::archive {

using storage::RaisedRetention;
using storage::Retention;

// What the store has not been told yet.
struct Removals {
  Offset trimmed = 0;     // 0: nothing new
  Offset superseded = 0;  // what this leader has marked before
  std::vector<RaisedRetention> raises = {};

  bool empty() const { return trimmed == 0 && raises.empty(); }
};
// `marks` need not be complete. Waits for the store.
Status store_removals(ObjectStore& store, const PartitionAddress& address, LeaderEpoch epoch,
                      const SegmentListing& marks, const Removals& removals);

// Collects the Removals of one term as leader. It does no IO.
class RemovalWatch {
 public:
  void trim(Offset until) { trimmed_ = std::max(trimmed_, until); }
  // To be called when the term begins, and after each change of the log's settings.
  void on_config(const storage::Log& log, TimestampMs now);
  void on_stored(const Removals& removals);

  Offset trimmed() const { return trimmed_; }
  bool has_pending() const { return trimmed_ > marked_ || !raises_.empty(); }
  Removals pending() const { return {trimmed_ > marked_ ? trimmed_ : 0, marked_, raises_}; }

 private:
  TimestampMs last_raise_ = 0;  // that this term has taken from the log
  Offset trimmed_ = 0, marked_ = 0;
  std::vector<RaisedRetention> raises_;
};

}  // namespace tributary::archive
