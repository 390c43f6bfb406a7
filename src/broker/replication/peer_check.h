// Runs the checks of one shard's damaged replicas against the replicas on one other broker
// (replica/copy_check.h). Runs on its shard.
#pragma once
#include <functional>

#include "replication/peer_fetch.h"
#include "tributary/replica/copy_check.h"

namespace tributary::broker {

class PeerCheck final : public PeerFetch {
 public:
  struct Outcome {
    Offset reached = 0;
    bool differs = false;
    std::string fault;  // why the batch at `reached` cannot be read; empty if the check has passed
  };
  // It must not destroy this object.
  using Done = std::function<void(replica::Partition&, const Outcome&)>;

  PeerCheck(Shard& shard, NodeId peer, Done done);

  void begin(replica::Partition& partition, const replica::CopyCheck& check);
  void cancel(const Key& key);

 private:
  Result<Endpoint> where() const override;
  void fetched(const Key&, replica::Partition&, const wire::FetchResponse::PartitionData&) override {}
  void act(const Key& key, replica::Partition& partition, const replica::FetchAction& action) override;
  void take_offsets(const Key&, replica::Partition&, const Offsets&) override {}

  const NodeId peer_;
  const Done done_;
  std::map<Key, replica::CopyCheck> checks_;
};

}  // namespace tributary::broker
