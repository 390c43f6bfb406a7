// Small objects come from lists that all threads share, since only one of them runs. The C library keeps
// lists for each thread, which cost a tenth of a run's time here.
#include "heap.h"

#include <sys/mman.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <utility>

#include "real.h"
#include "tributary/base/assert.h"

namespace tributary::sim::os {
namespace {

constexpr size_t kStep = 16, kLargest = 1024, kChunk = 32 << 10, kChunks = 1 << 19;

struct Shelf {
  void* freed = nullptr;  // each one holds the next
  char *next = nullptr, *end = nullptr;
};

char* arena = nullptr;
size_t chunks_taken = 0;
std::array<uint8_t, kChunks> shelf_of_chunk;
std::array<Shelf, kLargest / kStep> shelves;

[[maybe_unused]] void* take(size_t size) {
  if (arena == nullptr || size - 1 >= kLargest) return std::malloc(size);
  const size_t index = (size - 1) / kStep, rounded = (index + 1) * kStep;
  Shelf& shelf = shelves[index];
  if (shelf.freed != nullptr) return std::exchange(shelf.freed, *static_cast<void**>(shelf.freed));
  if (static_cast<size_t>(shelf.end - shelf.next) < rounded) {
    TRIBUTARY_ASSERT(chunks_taken < kChunks, "the run has no memory left");
    shelf_of_chunk[chunks_taken] = static_cast<uint8_t>(index);
    shelf.next = arena + kChunk * chunks_taken++;
    shelf.end = shelf.next + kChunk;
  }
  return std::exchange(shelf.next, shelf.next + rounded);
}

size_t chunk_of(const void* object) {
  return (reinterpret_cast<uintptr_t>(object) - reinterpret_cast<uintptr_t>(arena)) / kChunk;
}

[[maybe_unused]] size_t size_of(void* object) {
  static const auto of_library = real<size_t(void*)>("malloc_usable_size");
  const size_t chunk = chunk_of(object);
  return chunk < chunks_taken ? (shelf_of_chunk[chunk] + 1U) * kStep : of_library(object);
}

// If it is inlined, GCC takes its free() for a mismatch with operator new.
[[maybe_unused, gnu::noinline]] void give_back(void* object) {
  const size_t chunk = chunk_of(object);
  if (chunk >= chunks_taken) return std::free(object);
  *static_cast<void**>(object) = std::exchange(shelves[shelf_of_chunk[chunk]].freed, object);
}

}  // namespace

void use_shared_heap() {
  void* space = mmap(nullptr, kChunk * kChunks, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (space != MAP_FAILED) arena = static_cast<char*>(space);
}

}  // namespace tributary::sim::os

#if !__has_feature(address_sanitizer)
void* operator new(size_t size) {
  void* object = tributary::sim::os::take(size);
  return object != nullptr ? object : throw std::bad_alloc();
}
void operator delete(void* object) noexcept { tributary::sim::os::give_back(object); }
void operator delete(void* object, size_t) noexcept { tributary::sim::os::give_back(object); }
// RocksDB asks this about what it has got from `new`.
extern "C" size_t malloc_usable_size(void* object) { return tributary::sim::os::size_of(object); }
#endif
