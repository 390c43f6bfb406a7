// Moves replicas between log directories (AlterReplicaLogDirs, KIP-113). Each log is copied on the disk pool,
// limited by replica.alter.log.dirs.io.max.bytes.per.second. When the copy has everything, it replaces the
// live log. At most as many moves run at a time as there are directories. If a move fails, the live log stays
// as it was. If the broker stops, the next start continues with the copy. Control thread.
//
// During a move, the live log is not cleaned. The copy still has the records that cleaning would remove, and
// after the swap nothing would look for them again.
#pragma once
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "partitions/partition_service.h"
#include "tributary/base/metrics.h"
#include "tributary/net/io_throttle.h"
#include "tributary/storage/future_log.h"

namespace tributary::broker {

class ReplicaMoves {
 public:
  explicit ReplicaMoves(PartitionService& service) : service_(service) {}
  ~ReplicaMoves();

  using Key = std::pair<Uuid, int32_t>;
  // Moves the replica to directory `to`, where it must not be yet. Replaces a move to another directory.
  void begin(const control::TopicPtr& topic, int32_t index, size_t to);
  // Continues a move that an earlier run has left in `path`.
  void resume(const control::TopicPtr& topic, int32_t index, size_t to, std::string path);
  bool is_moving(const Key& key) const { return moves_.contains(key); }
  void cancel(const Key& key);
  void cancel_all_to(size_t directory);
  void stop();  // starts no further move

  struct Shown {
    storage::TopicPartition name;
    std::string directory;  // the target directory
    Offset end_offset = 0;
    uint64_t size_bytes = 0;
  };
  std::vector<Shown> list() const;

  struct Probe {
    Counter completed, failed, bytes;
    Gauge under_way;
  };
  const Probe& probe() const { return probe_; }

 private:
  struct Move;
  using MovePtr = std::shared_ptr<Move>;

  void add(MovePtr move);
  void end_cleaning(const Key& key);
  void start_waiting();
  void open(const MovePtr& move);
  void look(const MovePtr& move);
  void run(const MovePtr& move, std::shared_ptr<storage::FutureLog::Step> step);
  void copied(const MovePtr& move, Result<size_t> bytes);
  void finish(const MovePtr& move);
  void finished(const MovePtr& move, const Status& status);
  void fail(const MovePtr& move, const Error& why);
  void end(const MovePtr& move);
  void remove_copy(const MovePtr& move);

  PartitionService& service_;
  Node& node_ = service_.node;
  net::IoThrottle throttle_;
  std::map<Key, MovePtr> moves_;
  std::deque<MovePtr> waiting_;
  size_t active_ = 0;
  bool stopped_ = false;
  Probe probe_;
};

}  // namespace tributary::broker
