// Sends the ISR changes that leaders on this node propose to the controller (AlterPartition, KIP-497), and
// passes the responses to the partitions' shards. Control thread, except for propose().
#pragma once
#include <map>

#include "cluster/controller_reports.h"
#include "tributary/replica/in_sync_replicas.h"
#include "tributary/wire/messages/alter_partition.h"

namespace tributary::broker {

class IsrProposals final : public ControllerReports {
 public:
  // Both must outlive this object.
  IsrProposals(ClusterService& cluster, ClusterMember& member);

  // `shard` is the partition's. Any thread.
  void propose(size_t shard, const Uuid& topic, int32_t partition, const replica::IsrProposal& proposal);

 private:
  using Key = std::pair<Uuid, int32_t>;
  struct Proposal {
    size_t shard;
    replica::IsrProposal isr;
  };

  bool empty() const override { return waiting_.empty(); }
  void send(net::PeerChannel& channel, const Endpoint& controller) override;
  wire::AlterPartitionRequest request_of_sent() const;
  void take(const wire::AlterPartitionResponse* response);
  void answer(const Uuid& topic, const wire::AlterPartitionResponse::PartitionData& answer);

  std::map<Key, Proposal> waiting_;
  std::map<Key, Proposal> sent_;  // in the current request
  wire::AlterPartitionRequest request_;
};

}  // namespace tributary::broker
