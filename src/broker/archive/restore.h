// Copies a partition back from the archive. The topic is a mirror of the archive in the state kPromoting (see
// link/mirror_topic.h), so clients can only read it. The steps of a promotion make it writable once all its
// partitions are here. The end of the log says how far the copy is. One object serves one term as leader, and
// runs on the partition's shard.
#pragma once
#include <memory>

#include "archive/archive_problems.h"
#include "links/shard_links.h"
#include "shard/shard.h"
#include "tributary/archive/restore_reader.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/net/while_alive.h"

namespace tributary::broker {

class Restore {
 public:
  // The partition must be the leader and outlive this object.
  Restore(Shard& shard, replica::Partition& partition, const link::MirrorTopic& source);

 private:
  // The result of one read from the store.
  struct Found {
    Result<archive::RestoreReader::Part> part;
    Offset begin = 0, end = 0;  // of the span
    std::vector<archive::OffsetRange> gaps = {};
    int64_t untimed = 0;
  };
  void read_next();
  void watch_store(std::chrono::seconds waited);
  void take(Found found);
  void report_gaps(const std::vector<archive::OffsetRange>& gaps);
  void report_transactions(const archive::RestoreReader::Part& part);
  Status append(Found& found);
  void report_fault(const Error& error);

  Shard& shard_;
  replica::Partition& partition_;
  const archive::PartitionAddress source_;
  const archive::TimeSpan span_;
  const std::optional<archive::Retained> retained_;  // in a recovery; without the log start
  // Is used by one thread at a time. The first read makes it.
  const std::shared_ptr<std::optional<archive::RestoreReader>> reader_;
  ShardLinks::Restored progress_;
  archive::CommittedRecords records_;
  std::set<Offset> in_doubt_;  // see RestoreReader::Part; at most kMostInDoubt
  ArchiveProblem problem_;
  net::TimerQueue::Handle timer_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
