// The content of one file of a MemoryFileSystem: as it is now, as of the last sync, and the changes in
// between.
#pragma once
#include "tributary/storage/memory_file_system.h"

namespace tributary::storage {

struct MemoryFileSystem::Inode {
  struct Change {
    bool is_truncation;
    uint64_t position;  // or the new size
    std::vector<uint8_t> bytes;
  };

  uint64_t id = 0;
  std::vector<uint8_t> content;
  std::vector<uint8_t> durable;
  std::vector<Change> pending;
  bool evicted = false;
  uint64_t cached_bytes = 0;  // at its beginning, although it is evicted

  void write(uint64_t position, ByteView bytes);
  void truncate(uint64_t size);
  void sync();
  // Simulates a power cut, which may lose or tear what was not synced.
  void crash(Random& random);
};

}  // namespace tributary::storage
