// Tells records that the disk has damaged from a write that a power cut has interrupted.
#pragma once
#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Where the valid batches of a segment end, but not its file.
struct BrokenBatch {
  uint64_t position = 0;
  uint64_t file_size = 0;
  Offset expected = 0;           // the offset that the next batch would have
  bool is_last_segment = false;  // of the log
};

// Returns true if the batch was complete once: intact ones follow it, and it has no hole where sectors were
// never written.
Result<bool> is_damaged(const File& file, const BrokenBatch& broken);

}  // namespace tributary::storage
