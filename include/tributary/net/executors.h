// Asio's executors with one addition: work that still waits can be destroyed without being run, while the
// objects it refers to still exist. Call drop_handlers() once the executor's threads have ended.
#pragma once
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include "tributary/base/assert.h"
#include "tributary/net/work.h"

namespace tributary::net {

class EventLoop : public boost::asio::io_context {
 public:
  using io_context::io_context;
  void drop_handlers() { shutdown(); }
  // The caller must be one of its handlers.
  void assert_owner() {
    TRIBUTARY_ASSERT(get_executor().running_in_this_thread(),
                     "called from a thread that does not run the loop");
  }
};

class WorkerPool : public boost::asio::thread_pool {
 public:
  using thread_pool::thread_pool;
  void drop_handlers() {
    stop();
    join();
    shutdown();
  }
};

// May be called from any thread.
void post(boost::asio::io_context& loop, Work work);
void post(WorkerPool& pool, Work work);
// Nothing cancels these: see net/timer.h.
void post_after(boost::asio::io_context& loop, std::chrono::nanoseconds delay, Work work);
void post_after(WorkerPool& pool, std::chrono::nanoseconds delay, Work work);
// The pool's thread yields to the shards from then on, so all its work should come this way.
void post_at_low_priority(WorkerPool& pool, Work work);

}  // namespace tributary::net
