// The logs that are away from their shards while the disk pool truncates or moves them, as they were when
// they left. The checkpoints and DescribeLogDirs go on listing them. Each shard uses only its own entries.
#pragma once
#include <string>
#include <vector>

#include "tributary/replica/partition.h"
#include "tributary/storage/checkpointed_start.h"

namespace tributary::broker {

class AbsentLogs {
 public:
  struct Entry {
    storage::TopicPartition name;
    Uuid topic_id;
    std::string directory;  // of the log
    Offset checkpointed_start;
    Offset checkpointed_high_watermark;
    Offset end_offset;
    uint64_t size_bytes;
  };

  explicit AbsentLogs(size_t shards) : entries_(shards) {}

  void add(size_t shard, const replica::Partition& partition) {
    const storage::Log& log = partition.log();
    entries_[shard].push_back({log.name(), partition.topic_id(), log.directory(),
                               storage::checkpointed_start(log), partition.high_watermark_for_checkpoint(),
                               log.end_offset(), log.size_bytes()});
  }
  // Called after the log has returned, so the shard has both the partition and the entry for a moment.
  void remove(size_t shard, const storage::TopicPartition& name) {
    std::erase_if(entries_[shard], [&](const Entry& entry) { return entry.name == name; });
  }
  const std::vector<Entry>& of(size_t shard) const { return entries_[shard]; }

 private:
  std::vector<std::vector<Entry>> entries_;
};

}  // namespace tributary::broker
