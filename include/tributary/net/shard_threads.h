// The threads that run the loops of shards. There is one for each loop, but those without a loop sleep. The
// threads measure their load themselves between turns, so an idle broker does not wake up for it.
#pragma once
#include <memory>
#include <vector>

#include "tributary/net/shard_loop.h"

namespace tributary::net {

// When shards share a thread.
enum class Sharing {
  kAdaptive,  // while it is not busy (thread_balance.h)
  kNever,
  kRandom,  // they move all the time; for tests
};

class ShardThreads {
 public:
  // The loops outlive the object.
  ShardThreads(std::vector<ShardLoop*> loops, Sharing sharing);
  ~ShardThreads();

  Status open();  // must be called first
  void start();
  void join();  // returns when all loops have stopped

  // Any thread may call these.
  size_t active() const;  // the threads that have a loop
  uint64_t moves() const;

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::net
