// Reads a closed segment again and compares the checksums of its batches, to find out whether the disk still
// returns what was written. What it reads from the disk does not stay in the page cache. Any thread, but one
// at a time.
#pragma once
#include <memory>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

class Segment;

class SegmentCheck {
 public:
  explicit SegmentCheck(std::shared_ptr<const Segment> segment) : segment_(std::move(segment)) {}

  // Checks some more batches and returns their size, 0 at the end of the segment. An error may also mean that
  // the log has dropped or truncated the segment in the meantime.
  Result<uint64_t> step();
  Offset base_offset() const;

 private:
  void ask_whether_cached();

  std::shared_ptr<const Segment> segment_;
  std::shared_ptr<const File> file_;
  uint64_t position_ = 0;
  uint64_t asked_up_to_ = 0;  // whether this part is cached
  bool is_cached_ = false;    // before it is read here
};

}  // namespace tributary::storage
