#include "fs/page_cache.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace tributary::storage {

namespace {

constexpr long kCachestat = 451;  // since Linux 6.5; older C libraries have no name for it

struct CachestatRange {
  uint64_t position;
  uint64_t size;
};
struct Cachestat {
  uint64_t cached_pages;
  uint64_t others[4];
};

long cachestat(int descriptor, const CachestatRange& range, Cachestat& result) {
  return ::syscall(kCachestat, descriptor, &range, &result, 0);
}

bool try_cachestat() {
  Cachestat result;
  return cachestat(-1, {0, 0}, result) < 0 && errno == EBADF;
}

bool try_mincore() {
  unsigned char resident = 0;
  return ::mincore(nullptr, 0, &resident) == 0;
}

// A seccomp filter that does not allow a call may kill the process. So a child process tries it first.
bool works(bool (*attempt)()) {
  const pid_t child = ::fork();
  if (child == 0) {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::_exit(attempt() ? 0 : 1);
  }
  int status = 1;
  while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return child > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

struct Calls {
  bool cachestat, mincore;
};

const Calls& usable() {
  static const Calls calls{works(try_cachestat), works(try_mincore)};
  return calls;
}

struct Pages {
  uint64_t position;  // where the first one begins
  uint64_t size;
  uint64_t count;
};

Pages pages_of(uint64_t position, uint64_t size) {
  static const auto page = static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
  const uint64_t first = position / page * page;
  const uint64_t count = (position + size - first + page - 1) / page;
  return {first, count * page, count};
}

Residency ask_mincore(int descriptor, const Pages& pages) {
  if (!usable().mincore) return Residency::kUnknown;
  void* mapped =
      ::mmap(nullptr, pages.size, PROT_READ, MAP_SHARED, descriptor, static_cast<off_t>(pages.position));
  if (mapped == MAP_FAILED) return Residency::kUnknown;
  std::vector<unsigned char> resident(pages.count);
  const int asked = ::mincore(mapped, pages.size, resident.data());
  ::munmap(mapped, pages.size);
  if (asked != 0) return Residency::kUnknown;
  const bool all = std::ranges::all_of(resident, [](unsigned char page) { return (page & 1) != 0; });
  return all ? Residency::kCached : Residency::kNotCached;
}

Residency ask_kernel(int descriptor, const Pages& pages) {
  Cachestat result;
  // On overlayfs, cachestat never sees a page.
  if (!usable().cachestat || cachestat(descriptor, {pages.position, pages.size}, result) != 0 ||
      result.cached_pages == 0)
    return ask_mincore(descriptor, pages);
  return result.cached_pages == pages.count ? Residency::kCached : Residency::kNotCached;
}

// cachestat also counts pages that the kernel's readahead still waits for, and mincore counts all pages of a
// file that the process may not write.
bool is_read(int descriptor, uint64_t position) {
  char byte;
  const iovec piece{&byte, 1};
  return ::preadv2(descriptor, &piece, 1, static_cast<off_t>(position), RWF_NOWAIT) >= 0 || errno != EAGAIN;
}

}  // namespace

void probe_page_cache() { usable(); }

Residency residency_of(int descriptor, uint64_t position, uint64_t size) {
  const Residency said = ask_kernel(descriptor, pages_of(position, size));
  if (said != Residency::kCached) return said;
  const bool all = is_read(descriptor, position) && is_read(descriptor, position + size - 1);
  return all ? Residency::kCached : Residency::kNotCached;
}

void drop_pages(int descriptor, uint64_t position, uint64_t size) {
  const uint64_t first = pages_of(position, size).position;
  ::posix_fadvise(descriptor, static_cast<off_t>(first), static_cast<off_t>(position + size - first),
                  POSIX_FADV_DONTNEED);
}

}  // namespace tributary::storage
