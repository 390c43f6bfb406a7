// Assigns producer ids from blocks that the controller allocates. They are unique in the cluster, also after
// restarts; a stop wastes the rest of a block. Control thread.
//
// The ids also differ between clusters: each cluster counts from a number of its own, above 2^52. Mirrored
// batches keep the producer ids of their source, and all replicas remember the last batches of each producer.
// If a client here had the same id, its first batches would be taken for duplicates and be lost. Because the
// ids differ from the start, a promotion does not have to deal with ids that clients already have, and a
// producer that moves here with its id still has its duplicates detected. Brokers of Apache Kafka count from
// 0.
//
// A cluster that is restored from an archive may have the id of the lost one, and a controller that counts
// from 0 again. So the upper 20 bits also depend on the broker's directory id. The lower 32 keep the ids of
// one cluster's brokers apart: only ids that are a multiple of 2^32 allocations apart could be equal. If two
// clusters of three brokers have assigned ten million ids each, one pair of clusters in 20 million has an id
// in common.
#pragma once
#include <deque>

#include "cluster/controller_access.h"

namespace tributary::broker {

class ProducerIds {
 public:
  ProducerIds(ControllerAccess& controller, std::string_view cluster_id, const Uuid& directory_id);
  // `done` is called at once, or when the controller has allocated another block.
  using Done = std::function<void(Result<int64_t>)>;
  void next(Done done);
  // Asks for a block before it is needed, so that producers can start while no controller is active.
  void stock_up();

 private:
  int64_t id_of(int64_t number) const;
  void serve_waiting();
  void take(const Result<ProducerIdBlock>& block);

  ControllerAccess& controller_;
  const int64_t base_;
  std::deque<ProducerIdBlock> blocks_;  // what is left of them
  bool is_asking_ = false;
  std::deque<Done> waiting_;  // for the block that was requested
};

}  // namespace tributary::broker
