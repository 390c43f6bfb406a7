#include "archive/archive_pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>

namespace tributary::broker {
namespace {

TEST(ArchivePool, JobThatWaits_DelaysNoOtherOne) {
  ArchivePool pool;
  std::latch other_has_run(1), done(1);
  ArchivePool::Job waiting(pool, [&] {
    other_has_run.wait();
    done.count_down();
  });
  ArchivePool::Job other(pool, [&] { other_has_run.count_down(); });
  waiting.run_now();
  other.run_after(std::chrono::milliseconds::max());
  other.run_after(std::chrono::milliseconds(5));
  pool.start();
  done.wait();
  pool.stop();
  EXPECT_TRUE(other_has_run.try_wait());
}

TEST(ArchivePool, Job_TakesAsManyThreadsAsItMayAndNoMore) {
  constexpr int kThreads = 3, kCalls = 300;
  ArchivePool pool;
  std::latch together(kThreads), done(kCalls);
  std::atomic<int> calls{0}, running{0};
  std::atomic<bool> has_exceeded{false};
  ArchivePool::Job job(
      pool,
      [&] {
        const int call = ++calls;
        if (++running > kThreads) has_exceeded = true;
        if (call < kCalls) job.run_now();
        if (call <= kThreads) together.arrive_and_wait();
        --running;
        done.count_down();
      },
      kThreads);
  pool.start();
  job.run_now();
  done.wait();
  pool.stop();
  EXPECT_FALSE(has_exceeded);
}

}  // namespace
}  // namespace tributary::broker
