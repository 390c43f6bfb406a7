// Counts the records that a change would delete, and finds the groups that have not read them. Counts go by
// offsets, so compaction and the markers of transactions make them too high.
#pragma once
#include <map>

#include "tributary/ops/topics.h"

namespace tributary::ops {

struct DoomedOffsets {
  Offset start = 0, end = 0;
  Offset latest_end = end;  // if `end` is an estimate
};
using DoomedRecords = std::map<PartitionId, DoomedOffsets>;

// Adds a footnote for each group that still has to read some of them. Nothing here makes the report fail:
// what cannot be found out is said to be unknown.
void note_unread_records(Session& session, const DoomedRecords& doomed);

// The settings that let brokers delete records.
struct Retention {
  int64_t ms = -1, bytes = -1;  // negative: no limit
  bool deletes = true, compacts = false;
};
struct RetentionChange {
  Retention before, after;

  bool keeps_less() const;
};
// Says how many records each of these topics would lose. It is silent about changes that keep as much as
// before.
void note_retention_losses(Session& session, Metadata topics,
                           const std::map<std::string, RetentionChange>& changes);

}  // namespace tributary::ops
