// Writes the segments that replace a group, under their *.cleaned names. There is one, or several if the
// rewritten data has grown beyond the size of a segment. Single-threaded.
#pragma once
#include <memory>
#include <vector>

#include "segment/active_segment.h"
#include "segment/compacted_segments.h"
#include "segment/transaction_index.h"

namespace tributary::storage {

// Where the segments are written, and their limits.
struct CleanedPlace {
  FileSystem& fs;
  std::shared_ptr<const std::string> directory;
  int32_t index_interval_bytes;
  uint64_t longest_segment;
  size_t most_offset_entries;
  size_t most_time_entries;
};

class CleanedOutput {
 public:
  CleanedOutput(CleanedPlace place, Offset base) : place_(std::move(place)), base_(base) {}

  // The caller appends batches to this buffer and calls note_batch() after each. flush() writes the buffer.
  std::vector<uint8_t>& buffer() { return buffer_; }
  size_t buffered() const { return buffer_.size(); }
  // A batch was appended to the buffer and begins at `at`.
  Status note_batch(size_t at);
  Status note_aborted(const AbortedEntry& entry);
  Status flush();
  // Call this after the last batch. Everything is synced on return.
  Status finish();

  // The base offsets of the segments, ascending, and the segments in their sealed form, for use once they
  // have their final names.
  std::vector<Offset> bases() const;
  // Call it before the swap. `next` is the base offset of the segment that follows them.
  Result<CompactedSegments> describe(Offset next) const;
  std::vector<std::shared_ptr<const Segment>> seal() const;

 private:
  Status begin_segment(Offset base);
  bool is_full(const BatchHeader& next) const;
  Status finish_segment();

  CleanedPlace place_;
  Offset base_;  // of the first segment
  std::vector<uint8_t> buffer_;
  std::vector<std::unique_ptr<ActiveSegment>> segments_;
  std::vector<Offset> ends_;  // of each of them: the offset after its last batch
  uint64_t written_ = 0;      // how much of the last segment is written; the rest is in the buffer
  uint64_t synced_ = 0;
};

}  // namespace tributary::storage
