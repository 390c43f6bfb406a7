// Reads that must not end early.
#pragma once
#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Fills the buffer. The page cache may end at any byte, so only a blocking read can find a file too short.
inline Status read_exactly(const File& file, uint64_t position, MutableBytes buffer, ReadMode mode) {
  TRIBUTARY_ASSIGN(const size_t got, file.read_at(position, buffer, mode));
  if (got == buffer.size()) return {};
  return mode == ReadMode::kCached ? fail(Errc::kWouldBlock, "not in the page cache")
                                   : fail(Errc::kCorruption, "the file is shorter than its recorded size");
}

}  // namespace tributary::storage
