#include "tributary/net/executors.h"

#include <sys/resource.h>

#include <boost/asio/post.hpp>

namespace tributary::net {

void post(EventLoop& loop, Work work) { boost::asio::post(loop, std::move(work)); }
void post(WorkerPool& pool, Work work) { boost::asio::post(pool, std::move(work)); }

// On Linux the priority is that of the calling thread only.
void post_at_low_priority(WorkerPool& pool, Work work) {
  constexpr int kNiceness = 5;
  post(pool, [work = std::move(work)]() mutable {
    [[maybe_unused]] static thread_local const int result =
        ::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + kNiceness);
    work();
  });
}

}  // namespace tributary::net
