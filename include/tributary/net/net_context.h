// The limits and memory budgets that all connections of the process share. Created once, before any thread
// runs. Members that change later can be used from any thread.
#pragma once
#include "tributary/base/clock.h"
#include "tributary/net/bound_listener.h"
#include "tributary/net/buffer.h"
#include "tributary/net/connection_counts.h"
#include "tributary/net/connection_rate.h"
#include "tributary/net/executors.h"
#include "tributary/net/limits.h"
#include "tributary/net/node_addresses.h"
#include "tributary/net/rate_limit.h"

namespace tributary::net {

struct NetContext {
  const Clock& clock;
  Limits limits;
  MemoryBudget request_memory;  // requests in progress
  // For incomplete frames. This budget is separate, so that clients that never finish a frame cannot block
  // those that do.
  MemoryBudget partial_frame_memory;
  // For records that were read but not sent yet. This budget is separate, so that clients that do not read
  // cannot block requests. When it is used up, a fetch returns only one batch.
  MemoryBudget response_memory;
  // For the incomplete frames of clients that have not logged in, so that they take nothing from the others.
  MemoryBudget login_memory{32 << 20};
  ConnectionCounts connection_counts;
  NodeAddresses node_addresses;
  ConnectionRate connection_rate;  // used by the first shard
  // Resolves the names of other nodes. Without a working name server, each look-up takes half a minute.
  WorkerPool name_pool{4};
  // For blocking work: syncs, opening and closing logs.
  WorkerPool disk_pool;
  // For fetches that miss the page cache or have a filter. It has a low priority, and no sync waits behind
  // it.
  WorkerPool read_pool;
  RateLimit reject_log;
  RateLimit login_log;

  NetContext(const Clock& time, Limits bounds, size_t memory_limit, size_t disk_threads)
      : clock(time),
        limits(std::move(bounds)),
        request_memory(memory_limit),
        partial_frame_memory(memory_limit / 2),
        response_memory(memory_limit / 2),
        disk_pool(disk_threads),
        read_pool(disk_threads) {}
};

}  // namespace tributary::net
