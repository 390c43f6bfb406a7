#include "tributary/base/freed_memory.h"

#include <malloc.h>

#include <atomic>
#include <chrono>
#include <cstdlib>

namespace tributary {
namespace {

constexpr int kKept = 16 << 20, kKeptInBackground = 1 << 20;
std::atomic<bool> keeps_memory = false;

// malloc_trim() does this only for the main thread. For the others it takes a free() of at least 64 KiB,
// which obeys the threshold of the whole process.
void shrink_own_heap() {
  void* volatile block = std::malloc(64 << 10);
  ::mallopt(M_TRIM_THRESHOLD, kKeptInBackground);
  std::free(block);
  ::mallopt(M_TRIM_THRESHOLD, kKept);
}

// This locks the heaps of all threads in turn, so it must be rare.
void release_gaps_in_all_heaps() {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::seconds kInterval{10};
  static std::atomic<Clock::time_point> next;
  const Clock::time_point now = Clock::now();
  if (Clock::time_point due = next; due <= now && next.compare_exchange_strong(due, now + kInterval))
    ::malloc_trim(0);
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
  release_gaps_in_all_heaps();
}

}  // namespace tributary
