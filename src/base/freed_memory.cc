#include "tributary/base/freed_memory.h"

#include <malloc.h>

#include <atomic>
#include <cstdlib>

namespace tributary {
namespace {

constexpr int kKept = 16 << 20, kKeptInBackground = 1 << 20;
std::atomic<bool> keeps_memory = false;

}  // namespace

void keep_freed_memory() {
  ::mallopt(M_MMAP_THRESHOLD, kKept);
  ::mallopt(M_TRIM_THRESHOLD, kKept);
  keeps_memory = true;
}

// malloc_trim() does not shrink the heaps of other threads than the main one. Only the free() of at least
// 64 KiB does, and it obeys the threshold of the whole process.
void release_freed_memory() {
  if (!keeps_memory) return;
  void* volatile block = std::malloc(64 << 10);
  ::mallopt(M_TRIM_THRESHOLD, kKeptInBackground);
  std::free(block);
  ::mallopt(M_TRIM_THRESHOLD, kKept);
}

}  // namespace tributary
