#include "tributary/net/executors.h"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "tributary/base/thread_priority.h"

namespace tributary::net {
namespace {

void run_after(const boost::asio::any_io_executor& executor, std::chrono::nanoseconds delay, Work work) {
  const auto timer = std::make_shared<boost::asio::steady_timer>(executor, delay);
  timer->async_wait([timer, work = std::move(work)](const boost::system::error_code&) mutable { work(); });
}

}  // namespace

void post(boost::asio::io_context& loop, Work work) { boost::asio::post(loop, std::move(work)); }
void post(WorkerPool& pool, Work work) { boost::asio::post(pool, std::move(work)); }

void post_after(boost::asio::io_context& loop, std::chrono::nanoseconds delay, Work work) {
  run_after(loop.get_executor(), delay, std::move(work));
}

void post_after(WorkerPool& pool, std::chrono::nanoseconds delay, Work work) {
  run_after(pool.get_executor(), delay, std::move(work));
}

void post_at_low_priority(WorkerPool& pool, Work work) {
  constexpr int kNiceness = 5;
  post(pool, [work = std::move(work)]() mutable {
    static thread_local bool is_lowered = false;
    if (!std::exchange(is_lowered, true)) lower_thread_priority(kNiceness);
    work();
  });
}

}  // namespace tributary::net
