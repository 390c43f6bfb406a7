#include "fs/memory_inode.h"

#include <algorithm>

namespace tributary::storage {

namespace {

void write_into(std::vector<uint8_t>& content, uint64_t position, ByteView bytes) {
  if (content.size() < position + bytes.size()) content.resize(position + bytes.size());
  std::copy(bytes.begin(), bytes.end(), content.begin() + static_cast<ptrdiff_t>(position));
}

// A sector reaches the disk whole or not at all. Real ones are larger, but small files should be torn, too.
constexpr uint64_t kTornSector = 64;

// Simulates a power cut during a write. The data is lost, complete, or there in part, or the file has the new
// size but zeros in place of the first sectors.
void tear(std::vector<uint8_t>& content, uint64_t position, ByteView bytes, Random& random) {
  switch (random.below(4)) {
    case 0:
      return;
    case 1:
      write_into(content, position, bytes);
      return;
    case 2:
      write_into(content, position, bytes.first(random.below(bytes.size() + 1)));
      return;
    default: {
      std::vector<uint8_t> part(bytes.size(), 0);
      const uint64_t cut = (position + random.below(bytes.size() + kTornSector)) / kTornSector * kTornSector;
      const auto from = static_cast<ptrdiff_t>(std::clamp(cut, position, position + bytes.size()) - position);
      std::copy(bytes.begin() + from, bytes.end(), part.begin() + from);
      write_into(content, position, part);
    }
  }
}

}  // namespace

void MemoryFileSystem::Inode::write(uint64_t position, ByteView bytes) {
  if (bytes.empty()) return;
  write_into(content, position, bytes);
  pending.push_back({false, position, {bytes.begin(), bytes.end()}});
}

void MemoryFileSystem::Inode::truncate(uint64_t size) {
  if (content.size() == size) return;
  content.resize(size);
  pending.push_back({true, size, {}});
}

void MemoryFileSystem::Inode::sync() {
  for (const Change& change : pending)
    change.is_truncation ? durable.resize(change.position)
                         : write_into(durable, change.position, change.bytes);
  pending.clear();
}

void MemoryFileSystem::Inode::crash(Random& random) {
  std::vector<uint8_t> left = durable;
  for (const Change& change : pending) {
    if (!change.is_truncation) {
      tear(left, change.position, change.bytes, random);
    } else if (random.one_in(2)) {
      left.resize(change.position);
    } else {
      break;  // if a truncation did not reach the disk, the changes after it did not
              // either, because size changes keep their order
    }
  }
  content = left;
  durable = std::move(left);
  pending.clear();
  evicted = false;
}

}  // namespace tributary::storage
