// Tells the controller which log directory a replica is in, if the metadata says otherwise
// (AssignReplicasToDirs, KIP-858). Until the controller knows this, the replica cannot lead. Control thread.
#pragma once
#include <map>

#include "cluster/controller_reports.h"
#include "tributary/wire/messages/assign_replicas_to_dirs.h"

namespace tributary::broker {

class DirectoryReports final : public ControllerReports {
 public:
  // Both must outlive this object.
  DirectoryReports(ClusterService& cluster, ClusterMember& member);

  void report(const Uuid& topic, int32_t partition, const Uuid& directory);

 private:
  using Key = std::pair<Uuid, int32_t>;

  bool empty() const override { return waiting_.empty(); }
  void send(net::PeerChannel& channel, const Endpoint& controller) override;
  wire::AssignReplicasToDirsRequest take_request();
  void take(const wire::AssignReplicasToDirsResponse* response);

  std::map<Key, Uuid> waiting_;
  std::map<Key, Uuid> sent_;  // in the current request
  wire::AssignReplicasToDirsRequest request_;
};

}  // namespace tributary::broker
