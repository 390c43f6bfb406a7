// Finds what takes space on the disks although nobody may want it, and raises it as a warning.
#pragma once
#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "partitions/partition_service.h"

namespace tributary::broker {

// Retention by time stops at a segment with a record from the future. Control thread; the shards do the work.
void find_future_timestamps(PartitionService& service);

// Counts the folders in log.dirs whose names end in -stray, and that have records.
class StrayLogs : public std::enable_shared_from_this<StrayLogs> {
 public:
  explicit StrayLogs(PartitionService& service) : service_(service) {}

  void find();  // control thread; the disk pool does the work

 private:
  void measure(const std::vector<std::string>& log_dirs);

  PartitionService& service_;
  Node& node_ = service_.node;
  std::atomic<bool> is_busy_{false};
  std::map<std::string, uint64_t> sizes_;  // by path; nothing writes to these folders
};

}  // namespace tributary::broker
