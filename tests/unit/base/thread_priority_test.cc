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

// The threads of a pool start each other.
TEST(ThreadPriority, ThreadOfALoweredThread_GetsNoLower) {
  int first = 0, second = 0;
  std::thread([&] {
    lower_thread_priority(5);
    first = ::getpriority(PRIO_PROCESS, 0);
    std::thread([&] {
      lower_thread_priority(5);
      second = ::getpriority(PRIO_PROCESS, 0);
    }).join();
  }).join();
  EXPECT_EQ(first, std::min(::getpriority(PRIO_PROCESS, 0) + 5, 19));
  EXPECT_EQ(second, first);
}

}  // namespace
}  // namespace tributary
