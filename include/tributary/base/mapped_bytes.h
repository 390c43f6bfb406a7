// Memory that goes back to the kernel when it is freed, for large buffers of work that seldom runs. The heap
// would keep the largest such buffer for each thread that ever had one.
#pragma once
#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <new>

namespace tributary {

struct Unmap {
  size_t size = 0;
  void operator()(uint8_t* bytes) const { ::munmap(bytes, size); }
};
using MappedBytes = std::unique_ptr<uint8_t[], Unmap>;

inline MappedBytes map_bytes(size_t size) {
  size = std::max<size_t>(size, 1);
  void* bytes = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (bytes == MAP_FAILED) throw std::bad_alloc();
  ::madvise(bytes, size, MADV_HUGEPAGE);  // faults of small pages cost half a CPU second for each GB
  return {static_cast<uint8_t*>(bytes), Unmap{size}};
}

}  // namespace tributary
