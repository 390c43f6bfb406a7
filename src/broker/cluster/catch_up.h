// Tells whether this node has caught up since its start. Until then no other node should be stopped: if two
// replicas of a partition are not in sync, it may refuse writes with acks=all, and if two of three
// controllers have no vote, there is no active one.
#pragma once
#include <atomic>
#include <string>

#include "cluster/cluster_context.h"

namespace tributary::broker {

// Counts the replicas on `self` that should be in sync soon, but are not. Partitions without a leader cannot
// get there, and a replica that was only just assigned may take hours.
size_t replicas_behind(const control::Image& image, NodeId self);
// Returns a fenced broker whose replicas `self` may be meant to take over, and does not have yet; or kNoNode.
NodeId broker_to_replace(const control::Image& image, NodeId self);

class CatchUp {
 public:
  explicit CatchUp(ClusterContext& context) : context_(context) {}

  void begin();  // the broker serves clients now
  // Returns what is missing. Once the text is empty it stays so, also if replicas fall behind later. The
  // broker's own replicas count for five minutes at most. Admin thread.
  std::string missing();
  // Returns `step`, and what the start waits for if that is known. Admin thread, once the metadata
  // log is open.
  std::string describe_start(const std::string& step) const;

 private:
  control::ImagePtr current_image() const;  // null if the shard does not answer
  std::string missing_member(const control::Image& image) const;

  ClusterContext& context_;
  std::atomic<int64_t> until_ns_{0};
  std::atomic<bool> is_new_{false};  // the node started without replicas, and may stand in for another
  std::atomic<bool> done_{false};
};

}  // namespace tributary::broker
