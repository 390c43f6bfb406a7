// A leader tells the store where the epochs of its log begin. Readers then follow this log, and not one that
// an unclean election has ended (archive/lineage.h). The start of an epoch never changes, so a mark does no
// harm if it arrives when another broker leads.
#pragma once
#include "tributary/archive/segment_object.h"

namespace tributary::archive {

// A log does not know what came before its first epoch: `previous` is kNoLeaderEpoch there.
Epochs epochs_of(const storage::Log& log);

// Returns those of a log's epochs that the store does not know. A missing `previous` is taken from the object
// that leads up to the log; for that, `stored` must be the listing from offset 0 on.
Epochs unmarked_epochs(const SegmentListing& stored, const Epochs& of_log);

// A leader calls this before it uploads the first records of its term. `marks` is what list_marks() returned.
Status mark_epochs(ObjectStore& store, const PartitionAddress& address, const SegmentListing& marks,
                   const Epochs& of_log);

// Lists the objects from `from` on for a new leader. Marks the leader's epochs at once if readers might
// otherwise get records that its log does not have.
Result<SegmentListing> list_for_successor(ObjectStore& store, const PartitionAddress& address, Offset from,
                                          const Epochs& of_log);

// Hides the records that the leader's log has or had below `until`, but not what other leaders write there.
Status delete_records(ObjectStore& store, const PartitionAddress& address, Offset until,
                      const Epochs& of_log);

}  // namespace tributary::archive
