#include "tributary/base/thread_priority.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

namespace tributary {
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

}  // namespace

// Since Linux 6.12 a thread with a long slice loses its CPU at once to one that wakes up with a shorter
// slice. Niceness alone lets it finish its own. The usual slice is at most 3 ms. On a busy machine a thread
// waits in proportion to its slice, and so does the end of a killed process.
void lower_thread_priority(int niceness) {
  const int of_main_thread = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  const SchedulingAttributes attributes{.nice = of_main_thread + niceness, .slice_ns = 4'000'000};
  if (::syscall(SYS_sched_setattr, 0, &attributes, 0) != 0) ::setpriority(PRIO_PROCESS, 0, attributes.nice);
}

void shorten_thread_wait() {
  const SchedulingAttributes attributes{.nice = ::getpriority(PRIO_PROCESS, 0), .slice_ns = 100'000};
  ::syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace tributary
