#include "tributary/net/executors.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <boost/asio/post.hpp>

namespace tributary::net {
namespace {

// The kernel's struct sched_attr, which the C library does not declare.
struct SchedulingAttributes {
  uint32_t size = sizeof(SchedulingAttributes);
  uint32_t policy = SCHED_OTHER;
  uint64_t flags = 0;
  int32_t nice = 0;
  uint32_t priority = 0;
  uint64_t slice_ns = 0;
  uint64_t deadline_ns = 0;
  uint64_t period_ns = 0;
};

// Only the calling thread changes. Since Linux 6.12 a thread with a long slice loses its CPU at once to one
// that wakes up with a shorter slice; niceness alone lets it finish its own.
bool lower_own_priority() {
  constexpr int kNiceness = 5;
  const SchedulingAttributes attributes{.nice = ::getpriority(PRIO_PROCESS, 0) + kNiceness,
                                        .slice_ns = 20'000'000};
  return ::syscall(SYS_sched_setattr, 0, &attributes, 0) == 0 ||
         ::setpriority(PRIO_PROCESS, 0, attributes.nice) == 0;
}

}  // namespace

void post(EventLoop& loop, Work work) { boost::asio::post(loop, std::move(work)); }
void post(WorkerPool& pool, Work work) { boost::asio::post(pool, std::move(work)); }

void post_at_low_priority(WorkerPool& pool, Work work) {
  post(pool, [work = std::move(work)]() mutable {
    [[maybe_unused]] static thread_local const bool is_lowered = lower_own_priority();
    work();
  });
}

}  // namespace tributary::net
