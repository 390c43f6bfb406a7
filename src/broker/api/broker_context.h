// The complete shared context, as the APIs need it: the parts of all folders, and what the APIs keep
// themselves.
#pragma once
#include "api/creation_faults.h"
#include "api/refused_batches.h"
#include "api/validation_queue.h"
#include "archive/archive_context.h"

namespace tributary::broker {

class FetchSessionCache;

// What produce requests keep on a shard. A batch can be refused on the connection's shard and, later, on the
// partition's. Each of the two places sees the batches in order. Only the place that refused a batch
// remembers it: the other would hold the next batch back a second time.
struct ProduceState {
  RefusedBatches refused_at_connection;
  RefusedBatches refused_at_partition;
  ValidationQueue validations;
};

struct BrokerContext : ArchiveContext {
  const bool auto_create_topics;
  // Set during the start. From then on any thread may read `rack`, the ids, `member` and `quorum_node`.
  std::atomic<bool> knows_cluster{false};
  std::string rack;
  std::unique_ptr<FetchSessionCache> fetch_sessions;
  CreationFaults creation_faults;  // control thread
  net::RateLimit creation_log;
  std::optional<net::WorkerPool> validation_pool;
  std::vector<ProduceState> produce_states;  // by shard

  explicit BrokerContext(const ContextOptions& options);
  ~BrokerContext();
  void prepare_for_produces();  // when the shards exist
};

}  // namespace tributary::broker
