// Writes Kafka's checkpoint files in all log directories: recovery point, log start offset and high watermark
// of each log. The shards provide the offsets, and the disk pool writes them. All requests during a round
// share the next one. Each round also finds out how full the disks are, for the controller.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "partitions/absent_logs.h"
#include "partitions/partition_service.h"
#include "tributary/base/mutex.h"
#include "tributary/replica/partition.h"
#include "tributary/storage/log_directory.h"

namespace tributary::broker {

class OffsetCheckpoints {
 public:
  using Directories = std::vector<std::unique_ptr<storage::LogDirectory>>;
  // Called on the control thread. Says whether the offsets that each log had at the time of the request, or
  // later ones, are on disk.
  using Written = std::function<void(const Status&)>;

  // The arguments must outlive this object.
  OffsetCheckpoints(PartitionService& service, const Directories& directories, const AbsentLogs& absent);
  ~OffsetCheckpoints();

  // If `log` is given, `then` only gets the result for that log's directory, so a full disk does not affect
  // the others. Any thread.
  void write(Written then, std::optional<storage::TopicPartition> log = {});
  // The last write, after the shards have stopped. `whole`: all logs were opened. If not, the files keep
  // their values for the others. Fails if a log is away from its shard, because it was not closed.
  Status finish(bool whole);

 private:
  struct Waiter {
    Written then;
    std::optional<storage::TopicPartition> log;
  };
  struct Offsets;
  struct Checkpoints;
  struct Round;
  using ShardOffsets = std::shared_ptr<const std::vector<Offsets>>;
  using AllOffsets = std::vector<ShardOffsets>;  // of each shard
  using Cuts = std::vector<std::pair<storage::TopicPartition, Offset>>;

  void next_round();
  void write_round(const std::shared_ptr<Round>& round);
  void measure_disks(Round& round) const;
  static Cuts take_cuts(Shard& shard);
  void write_cleaner_checkpoints(const std::vector<Cuts>& cuts) const;
  Status write_all(Round& round) const;
  void tell_shards(const std::shared_ptr<Round>& round, const Status& outcome);
  void end_round(const std::shared_ptr<Round>& round, const Status& outcome);
  static bool are_current(const std::vector<Offsets>& known, Shard& shard);
  ShardOffsets collect(Shard& shard) const;
  static Result<Checkpoints> read(const storage::LogDirectory& directory);
  static Status write_to(storage::LogDirectory& directory, const AllOffsets& all, Checkpoints&& there);

  PartitionService& service_;
  Node& node_ = service_.node;
  const Directories& directories_;
  const AbsentLogs& absent_;
  // Control thread.
  std::vector<Waiter> awaiting_;
  bool under_way_ = false;
  AllOffsets known_;  // as of the last round; during one, each shard uses its own
  // Used on the pool and by the thread that stops the broker. A late round must not overwrite the last write.
  Mutex writing_;
  AllOffsets written_ GUARDED_BY(writing_);  // empty after a failure
  int64_t written_ns_ GUARDED_BY(writing_) = 0;
  bool finished_ GUARDED_BY(writing_) = false;
};

}  // namespace tributary::broker
