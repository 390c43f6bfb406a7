#include "tributary/base/thread_priority.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <thread>

namespace tributary {
namespace {

TEST(ThreadPriority, OnlyTheCallingThreadGetsNicer) {
  constexpr int kNicest = 19;
  const int before = ::getpriority(PRIO_PROCESS, 0);
  std::thread([&] {
    lower_thread_priority(3);
    EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), std::min(before + 3, kNicest));
    lower_thread_priority(kNicest - before);
    EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), kNicest);
  }).join();
  EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), before);
}

}  // namespace
}  // namespace tributary
