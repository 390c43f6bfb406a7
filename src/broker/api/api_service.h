// What the handlers of the APIs keep between requests.
#pragma once
#include "api/creation_faults.h"
#include "api/validation_queue.h"
#include "replication/refused_batches.h"
#include "schemas/schema_demands.h"
#include "shard/node.h"

namespace tributary::broker {

class FetchSessionCache;

// What produce requests keep on a shard. A batch can be refused on the connection's shard and, later, on the
// partition's. Each of the two places sees the batches in order. Only the place that refused a batch
// remembers it: the other would hold the next batch back a second time.
struct ProduceState {
  RefusedBatches refused_at_connection;
  RefusedBatches refused_at_partition;
  ValidationQueue validations;
  SchemaDemands schema_demands = {};
};

struct ApiService {
  ApiService(Node& node, size_t shards, uint64_t seed);
  ~ApiService();
  void release();  // destroys what may hold requests

  const bool auto_create_topics;
  std::unique_ptr<FetchSessionCache> fetch_sessions;
  CreationFaults creation_faults;  // control thread
  net::RateLimit creation_log;
  net::WorkerPool validation_pool;
  net::WorkerPool& inflation_pool;
  std::vector<ProduceState> produce_states;  // by shard
};

}  // namespace tributary::broker
