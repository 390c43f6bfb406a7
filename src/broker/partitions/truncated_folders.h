// Watches the folders in which replicas keep committed records that they had to truncate. Each is a problem
// for the health check until an operator deletes it, or until log.truncated.retention.ms has passed.
#pragma once
#include <string>
#include <vector>

#include "partitions/partition_service.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class TruncatedFolders {
 public:
  explicit TruncatedFolders(PartitionService& service) : service_(service) {}

  // Looks at the log directories on the disk pool, and deletes the folders that have expired. Control thread.
  void check();

 private:
  void check_now(const std::vector<std::string>& directories, int64_t retention_ms);

  PartitionService& service_;
  Node& node_ = service_.node;
  Mutex mutex_;  // one check runs at a time
};

}  // namespace tributary::broker
