// Tells whether this node has caught up since its start: its replicas (control/readiness.h), and its vote
// among the controllers. Until then no other node should be stopped.
#pragma once
#include <atomic>
#include <string>

#include "cluster/cluster_service.h"

namespace tributary::broker {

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

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  const int64_t timeout_ms_;
  std::atomic<int64_t> since_ns_{0};
  std::atomic<bool> is_new_{false};  // the node started without replicas, and may stand in for another
  std::atomic<bool> done_{false};
  std::atomic<bool> is_controller_{false};
};

}  // namespace tributary::broker
