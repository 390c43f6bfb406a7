// The settings of a cluster (control/describe_settings.h) are stored whenever they have changed, under a name
// that is never used again. The newest one counts:
//
//   CLUSTER/settings-TIME-UNIQUE.json
#pragma once
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"

namespace tributary::archive {

// Returns the newest description, or an empty array if there is none.
Result<std::string> read_cluster(ObjectStore& store, const std::string& cluster_id);

// Each broker has one of these. Blocks; one thread at a time.
class ClusterManifest {
 public:
  ClusterManifest(ObjectStore& store, std::string cluster_id)
      : store_(store), cluster_id_(std::move(cluster_id)) {}

  // Stores the description, unless the store's newest one is equal. An unchanged description is compared
  // again every 15 minutes, because another broker may have stored a change that this one never saw.
  Status keep(std::string description, TimestampMs now, uint64_t unique);
  // The next keep() asks the store in any case.
  void forget() { stored_.clear(); }

 private:
  ObjectStore& store_;
  const std::string cluster_id_;
  std::string stored_;
  TimestampMs compared_ = 0;
};

}  // namespace tributary::archive
