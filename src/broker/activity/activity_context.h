// The part of the shared context that this folder adds: the traffic of clients, for the console's charts.
#pragma once
#include "activity/traffic.h"
#include "shard/shard.h"
#include "transactions/transactions_context.h"

namespace tributary::broker {

class GroupLag;
class TrafficSampler;

struct ActivityContext : TransactionsContext {
  std::vector<ShardTraffic> traffic;  // each shard uses its own
  const std::unique_ptr<TrafficSampler> sampler;
  GroupLag* group_lag = nullptr;

  explicit ActivityContext(const ContextOptions& options);
  ~ActivityContext();
};

inline ShardTraffic& traffic_of(Shard& shard) {
  return shard.context<ActivityContext>().traffic[shard.index()];
}

}  // namespace tributary::broker
