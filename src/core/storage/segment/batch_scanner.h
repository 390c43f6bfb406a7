// Reads the batches in a part of a file, chunk by chunk. Single-threaded; the file must outlive it.
#pragma once
#include <optional>
#include <vector>

#include "segment/batch_header.h"
#include "tributary/storage/file_system.h"

namespace tributary::storage {

class BatchScanner {
 public:
  enum class Depth {
    kHeaders,  // skips the records without reading them
    kWhole,
  };
  // How much to read at once: a small chunk to look at a few batches, a large one for a whole segment.
  static constexpr size_t kSmallChunk = 8192;
  static constexpr size_t kLargeChunk = 64 << 10;
  BatchScanner(const File& file, uint64_t position, uint64_t end, Depth depth, ReadMode mode, size_t chunk);

  struct Item {
    uint64_t position;
    BatchHeader header;
    ByteView bytes;  // whole batch if Depth::kWhole, else its header; valid until the next call
  };
  // Returns null at the end of the part, and kCorruption if there is no valid batch at position() or it goes
  // beyond the end.
  Result<std::optional<Item>> next();
  // Where the next batch begins.
  uint64_t position() const { return position_; }

 private:
  Status ensure(size_t size);  // reads until the buffer has that many bytes from position_ on

  const File& file_;
  uint64_t position_;
  uint64_t end_;
  Depth depth_;
  ReadMode mode_;
  size_t chunk_;
  std::vector<uint8_t> buffer_;
  uint64_t buffer_position_ = 0;
  size_t buffered_ = 0;
};

}  // namespace tributary::storage
