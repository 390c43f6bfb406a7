// The log directories that get no new replicas, according to the current cordoned.log.dirs (KIP-1066). The
// controllers place no replicas on a broker whose directories are all cordoned, and this node uses a cordoned
// directory only if it has no other. Replicas that are already there stay.
#pragma once
#include <atomic>
#include <optional>
#include <string>
#include <vector>
#include "partitions/partition_service.h"

#include "tributary/base/uuid.h"
#include "tributary/control/image.h"

namespace tributary::broker {

struct NodeDirectories;

class DirectoryCordons {
 public:
  DirectoryCordons(PartitionService& service, const NodeDirectories& directories);

  // Applies the setting if it has changed, and tells the controllers. Control thread.
  void reconfigure(const control::Image& image);
  // `directory` is an index into PartitionManager's directories. Any thread.
  bool is_cordoned(size_t directory) const { return cordoned_[directory]; }
  size_t count() const;

 private:
  PartitionService& service_;
  Node& node_ = service_.node;
  std::vector<std::string> paths_;
  std::vector<Uuid> ids_;
  std::vector<std::atomic<bool>> cordoned_;
  std::optional<std::string> entries_;  // the value last applied
};

}  // namespace tributary::broker
