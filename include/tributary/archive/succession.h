// A leader tells the store where the epochs of its log begin, so that readers follow this log and not one
// that an unclean election has ended (archive/lineage.h). What it stores is true whoever leads by then, so it
// does no harm if it arrives late.
#pragma once
#include "tributary/archive/segment_object.h"

namespace tributary::archive {

// A log does not know what came before its first epoch: `previous` is kNoLeaderEpoch there.
Epochs epochs_of(const storage::Log& log);

// Returns those of a log's epochs that the store does not know. If `previous` is missing, it is taken from
// the object that leads up to the log; then `stored` must be the listing from offset 0 on.
Epochs unmarked_epochs(const SegmentListing& stored, const Epochs& of_log);

// A leader calls this before it stores the first records of its term.
Status mark_epochs(ObjectStore& store, const PartitionAddress& address, const Epochs& of_log);

// Lists the objects from `from` on for a new leader. Marks its epochs at once if readers would otherwise get
// records that its log does not have.
Result<SegmentListing> take_over(ObjectStore& store, const PartitionAddress& address, Offset from,
                                 const Epochs& of_log);

// Hides the records that the leader's log has or had below `until`, but not what other leaders write there.
Status delete_records(ObjectStore& store, const PartitionAddress& address, Offset until,
                      const Epochs& of_log);

}  // namespace tributary::archive
