// A sealed segment, to which nothing is appended any more. The log shares it with running reads, which may be
// on any thread. Only its file handles change once it is in a list. Files are opened when first needed.
#pragma once
#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

enum class SegmentPart { kLog, kOffsetIndex, kTimeIndex, kTxnIndex };
inline constexpr size_t kSegmentParts = 4;
std::string_view suffix_of(SegmentPart part);

class Segment {
 public:
  Segment(FileSystem& fs, std::shared_ptr<const std::string> directory, Offset base_offset)
      : base(base_offset), fs_(&fs), directory_(std::move(directory)) {}

  const Offset base;
  uint64_t size = 0;
  TimestampMs max_timestamp = kNoTimestamp;
  Offset max_timestamp_offset = -1;  // last offset of the batch with that timestamp
  size_t aborted_count = 0;          // entries of the transaction index

  // What the rest of the log says about its batches. Only set in the copy that a SegmentCheck gets.
  struct Bounds {
    Offset end = INT64_MAX;
    LeaderEpoch first_epoch = kNoLeaderEpoch;
    LeaderEpoch last_epoch = kNoLeaderEpoch;
  } bounds;

  // Returns kWouldBlock in kCached mode if the file is not open yet, and kNotFound if the segment has left
  // the log.
  Result<std::shared_ptr<File>> open(SegmentPart part, ReadMode mode) const;
  // Closes the files, except for running reads, which keep theirs. Does nothing while the segment is held.
  void release_files() const;
  std::string path(SegmentPart part) const;

  // The cleaner uses these, so that reads of this segment can continue when files with other content take its
  // names. hold() keeps open files open until let_go(), and open_all() opens the others. After retire() no
  // file is opened by name any more. let_go() undoes all of that and closes the files.
  void hold() const { held_.store(true, std::memory_order_release); }
  Status open_all() const;
  void retire() const { retired_.store(true, std::memory_order_release); }
  void let_go() const;

  // Returns the largest timestamp of the first batch. The first call reads it from the file.
  Result<TimestampMs> first_timestamp() const;

 private:
  FileSystem* fs_;
  std::shared_ptr<const std::string> directory_;
  // Reads of one segment may run on several threads; none of them waits while another opens a file.
  mutable std::array<std::atomic<std::shared_ptr<File>>, kSegmentParts> files_;
  mutable std::atomic<bool> held_ = false;
  mutable std::atomic<bool> retired_ = false;
  mutable std::atomic<TimestampMs> first_timestamp_ = INT64_MIN;  // not known yet
};

// Sealed segments, ordered by base offset. Any change replaces the whole list, so that a read plan keeps the
// one it has seen.
using SegmentList = std::vector<std::shared_ptr<const Segment>>;

// Returns the index of the last segment with base <= offset, or -1 if there is none.
ptrdiff_t floor_segment(const SegmentList& list, Offset offset);

}  // namespace tributary::storage
