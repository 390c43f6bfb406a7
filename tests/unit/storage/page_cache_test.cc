// A seccomp filter may kill a process for asking about the page cache.
#include "core/storage/fs/page_cache.h"

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdio>

namespace tributary::storage {
namespace {

constexpr uint32_t kCachestatCall = 451;

void kill_for(uint32_t call) {
  std::array<sock_filter, 4> steps{{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1),
                                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
                                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}};
  const sock_fprog program{steps.size(), steps.data()};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
    std::abort();
}

// Exits with the residency of bytes that it has just written.
void ask_without(const std::vector<uint32_t>& calls) {
  for (const uint32_t call : calls) kill_for(call);
  const int file = ::fileno(std::tmpfile());
  if (::write(file, "new", 3) != 3) std::abort();
  ::_exit(static_cast<int>(residency_of(file, 0, 3)));
}

TEST(PageCacheDeathTest, CallsThatAFilterForbids_AreNotMade) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");  // a new process, which has not probed yet
  const auto says = [](Residency answer) { return testing::ExitedWithCode(static_cast<int>(answer)); };
  EXPECT_EXIT(ask_without({kCachestatCall}), says(Residency::kCached), "");
  EXPECT_EXIT(ask_without({kCachestatCall, SYS_mincore}), says(Residency::kUnknown), "");
}

}  // namespace
}  // namespace tributary::storage
