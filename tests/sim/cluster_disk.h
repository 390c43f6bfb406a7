// What operators and their tools do to the logs of a machine that is down: they restore a snapshot, or delete
// files.
#pragma once
#include "replication_node.h"

namespace tributary::sim {

class ClusterDisk {
 public:
  ClusterDisk(ReplicationRun::Node& node, Random& random) : node_(node), random_(random) {}

  void take_snapshot();  // while the process runs
  void forget_snapshot() { snapshot_.reset(); }
  // Both return false if they have changed nothing.
  bool roll_back();
  bool delete_files(size_t partition);

 private:
  struct Snapshot {
    SimDisk::Backup files;
    ReplicationRun::Node::Checkpoints checkpoints;
  };
  std::vector<std::string> paths_in(const std::string& directory);
  void sync();

  ReplicationRun::Node& node_;
  Random& random_;
  std::optional<Snapshot> snapshot_;
};

}  // namespace tributary::sim
