#include "tributary/base/freed_memory.h"

#include <malloc.h>

#include <atomic>
#include <cstdlib>

namespace tributary {
namespace {

constexpr int kKept = 16 << 20, kKeptInBackground = 1 << 20;
std::atomic<bool> keeps_memory = false, has_gaps = false;

// malloc_trim() does this only for the main thread. For the others it takes a free() of at least 64 KiB,
// which obeys the threshold of the whole process.
void shrink_own_heap() {
  void* volatile block = std::malloc(64 << 10);
  ::mallopt(M_TRIM_THRESHOLD, kKeptInBackground);
  std::free(block);
  ::mallopt(M_TRIM_THRESHOLD, kKept);
}

}  // namespace

void keep_freed_memory() {
  ::mallopt(M_MMAP_THRESHOLD, kKept);
  ::mallopt(M_TRIM_THRESHOLD, kKept);
  keeps_memory = true;
}

void release_freed_memory() {
  if (!keeps_memory) return;
  shrink_own_heap();
  has_gaps = true;
}

void release_gaps_in_heaps() {
  if (has_gaps.exchange(false)) ::malloc_trim(0);
}

}  // namespace tributary
