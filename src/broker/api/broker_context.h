// The complete shared context, as the APIs need it: the parts of all folders, and what the APIs keep
// themselves.
#pragma once
#include "api/creation_faults.h"
#include "api/refused_batches.h"
#include "archive/archive_context.h"

namespace tributary::broker {

class FetchSessionCache;

struct BrokerContext : ArchiveContext {
  const bool auto_create_topics;
  // Set during the start. From then on any thread may read `rack`, the ids, `member` and `quorum_node`.
  std::atomic<bool> knows_cluster{false};
  std::string rack;
  std::unique_ptr<FetchSessionCache> fetch_sessions;
  CreationFaults creation_faults;  // control thread
  net::RateLimit creation_log;
  std::vector<RefusedBatches> refused_batches;  // each shard uses its own

  explicit BrokerContext(const ContextOptions& options);
  ~BrokerContext();
};

}  // namespace tributary::broker
