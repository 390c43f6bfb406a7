// Checks the partitions that a request creates against max.broker.partitions and the brokers' free inodes.
#pragma once
#include "plans/placement.h"

namespace tributary::control {

class NewPartitions {
 public:
  explicit NewPartitions(const OperationContext& context);

  // Internal topics are exempt: existing groups need them.
  Checked<void> add(std::string_view topic, size_t count);

 private:
  Checked<void> check(size_t count) const;

  const size_t limit_;
  const std::vector<placement::Broker> brokers_;
  const std::map<NodeId, DiskUse>& disks_;
  const size_t existing_;
  size_t added_ = 0;
};

}  // namespace tributary::control
