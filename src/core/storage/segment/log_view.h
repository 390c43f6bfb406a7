// What a read needs to know about a log at one moment: its sealed segments and how far the active one
// reached. Read plans hold it on any thread; nothing in it changes.
#pragma once
#include <memory>
#include <vector>

#include "segment/active_segment.h"
#include "segment/batch_header.h"
#include "segment/segment.h"
#include "segment/transaction_index.h"

namespace tributary::storage {

struct LogView {
  std::shared_ptr<const SegmentList> sealed;
  std::shared_ptr<File> active_log;
  std::shared_ptr<File> active_txn_index;  // null if it has no entries
  size_t active_aborted_count = 0;
  Offset active_base = 0;
  uint64_t active_end = 0;  // bytes that may be read

  bool is_active(size_t i) const { return i == sealed->size(); }
  size_t segment_count() const { return sealed->size() + 1; }
  size_t find(Offset offset) const;  // index of the segment that would hold it
  Result<std::shared_ptr<File>> log_file(size_t i, ReadMode mode) const;
  uint64_t end_of(size_t i) const;
  Offset base_of(size_t i) const;
  // Returns where to start searching for `offset` in sealed segment i according to its index, or 0 if the
  // index is unusable.
  Result<uint64_t> search_start(size_t i, Offset offset, ReadMode mode) const;
  // Returns the last known boundary of sealed segment i that is not above `position`.
  Result<BatchBoundary> boundary_below(size_t i, uint64_t position, ReadMode mode) const;
  // Returns the aborted transactions that overlap [from, upto), ordered by first offset. Begins at segment i.
  Result<std::vector<AbortedEntry>> aborted(size_t i, Offset from, Offset upto, ReadMode mode) const;
};

// Returns the first batch from `position` on whose last offset is not below `offset`, or null if there is
// none up to `end`.
Result<std::optional<BatchPlace>> find_batch(const File& log, uint64_t position, uint64_t end, Offset offset,
                                             ReadMode mode);

}  // namespace tributary::storage
