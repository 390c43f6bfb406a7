// Tells whether this node has caught up since its start. Until then no other node should be stopped: if two
// replicas of a partition are not in sync, it may refuse writes with acks=all, and if two of three
// controllers have no vote, there is no active one.
#pragma once
#include <atomic>
#include <string>

#include "cluster/cluster_service.h"

namespace tributary::broker {

bool has_own_replica(const control::Image& image, NodeId self);
// Counts the replicas on `self` that should be in sync soon, but are not. Partitions without a leader cannot
// get there, and a replica that was only just assigned may take hours.
size_t replicas_behind(const control::Image& image, NodeId self);
// Counts the partitions of `self` that have other replicas, and no leader. With `may_start_first`, those with
// a replica on a broker that is down are left out: it may be started only when this one is ready.
size_t partitions_without_leader(const control::Image& image, NodeId self, bool may_start_first);
// Returns a broker whose replicas `self` may be meant to take over, and does not have yet; or kNoNode. One
// that had the address of `self` comes first.
NodeId broker_to_replace(const control::Image& image, NodeId self);

class CatchUp {
 public:
  explicit CatchUp(ClusterService& cluster);

  void begin(bool is_controller);  // the broker serves clients now
  // Returns what is missing. Once the broker has caught up, its replicas count again only after it was
  // fenced, and always for a limited time. Admin thread.
  std::string missing();
  // Returns `step`, and what the start waits for if that is known. Admin thread, once the metadata
  // log is open.
  std::string describe_start(const std::string& step) const;

 private:
  control::ImagePtr current_image() const;  // null if the shard does not answer
  std::string missing_member(const control::Image& image) const;
  std::string missing_replicas(const control::Image& image) const;

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  const int64_t timeout_ms_;
  std::atomic<int64_t> since_ns_{0};
  std::atomic<bool> is_new_{false};  // the node started without replicas, and may stand in for another
  std::atomic<bool> done_{false};
  std::atomic<bool> is_controller_{false};
};

}  // namespace tributary::broker
