#include "tributary/net/executors.h"

#include <boost/asio/post.hpp>
#include <utility>

#include "tributary/base/thread_priority.h"

namespace tributary::net {

void post(EventLoop& loop, Work work) { boost::asio::post(loop, std::move(work)); }
void post(WorkerPool& pool, Work work) { boost::asio::post(pool, std::move(work)); }

void post_at_low_priority(WorkerPool& pool, Work work) {
  constexpr int kNiceness = 5;
  post(pool, [work = std::move(work)]() mutable {
    static thread_local bool is_lowered = false;
    if (!std::exchange(is_lowered, true)) lower_thread_priority(kNiceness);
    work();
  });
}

}  // namespace tributary::net
