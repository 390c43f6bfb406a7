#include "shard/job_pool.h"

#include <gtest/gtest.h>
#include <malloc.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <latch>

#include "running_broker.h"
#include "tributary/base/freed_memory.h"

namespace tributary::broker {
namespace {

TEST(JobPool, JobThatWaits_DelaysNoOtherOne) {
  JobPool pool;
  std::latch other_has_run(1), done(1);
  JobPool::Job waiting(pool, [&] {
    other_has_run.wait();
    done.count_down();
  });
  JobPool::Job other(pool, [&] { other_has_run.count_down(); });
  waiting.run_now();
  other.run_after(std::chrono::milliseconds::max());
  other.run_after(std::chrono::milliseconds(5));
  pool.start();
  done.wait();
  pool.stop();
  EXPECT_TRUE(other_has_run.try_wait());
}

TEST(JobPool, Stop_WaitsForTheCallAndAllowsNoOther) {
  JobPool pool;
  std::latch has_begun(1), may_end(1), other_has_run(1);
  std::atomic<int> calls{0};
  JobPool::Job job(pool, [&] {
    has_begun.count_down();
    may_end.wait();
    ++calls;
  });
  JobPool::Job other(pool, [&] { other_has_run.count_down(); });
  pool.start();
  job.run_now();
  has_begun.wait();
  may_end.count_down();
  job.stop();
  EXPECT_EQ(calls, 1);
  job.run_now();
  other.run_after(std::chrono::milliseconds(5));
  other_has_run.wait();
  pool.stop();
  EXPECT_EQ(calls, 1);
}

// These test the C library's allocator, which the sanitizers replace.
#if !__has_feature(address_sanitizer) && !__has_feature(thread_sanitizer)
TEST(JobPool, IdleThread_KeepsNoMemoryOfItsLastJob) {
  constexpr size_t kLarge = 14 << 20;
  keep_freed_memory();
  JobPool pool;
  std::latch done(1);
  size_t heap_after_job = 0;
  JobPool::Job job(pool, [&] {
    void* volatile block = std::malloc(kLarge);
    heap_after_job = ::mallinfo2().arena;
    std::free(block);
    done.count_down();
  });
  pool.start();
  job.run_now();
  done.wait();
  ASSERT_GE(heap_after_job, kLarge);
  EXPECT_TRUE(test::eventually([&] { return ::mallinfo2().arena < heap_after_job - kLarge / 2; }));
}

TEST(JobPool, IdleThread_KeepsNoFreedMemoryBetweenLiveBlocks) {
  constexpr size_t kLarge = 6 << 20;
  keep_freed_memory();
  JobPool pool;
  std::latch done(1);
  std::array<std::vector<char>, 3> blocks;
  uintptr_t middle = 0;
  JobPool::Job job(pool, [&] {
    for (std::vector<char>& block : blocks) block.assign(kLarge, 1);
    middle = reinterpret_cast<uintptr_t>(&blocks[1][kLarge / 2]);
    blocks[1] = std::vector<char>();
    done.count_down();
  });
  pool.start();
  job.run_now();
  done.wait();
  ASSERT_GE(::mallinfo2().arena, kLarge);
  const uintptr_t page = middle - middle % static_cast<uintptr_t>(::sysconf(_SC_PAGESIZE));
  EXPECT_TRUE(test::eventually([&] {
    release_gaps_in_heaps();
    unsigned char is_resident = 1;
    return ::syscall(SYS_mincore, page, 1, &is_resident) == 0 && (is_resident & 1) == 0;
  }));
}
#endif

TEST(JobPool, Job_TakesAsManyThreadsAsItMayAndNoMore) {
  constexpr int kThreads = 3, kCalls = 300;
  JobPool pool;
  std::latch together(kThreads), done(kCalls);
  std::atomic<int> calls{0}, running{0};
  std::atomic<bool> has_exceeded{false};
  JobPool::Job job(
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
