// The share coordinator of one partition of __share_group_state (KIP-932). It is a state machine on that
// partition's shard, without IO or a clock of its own. All its keys are in memory.
//
// One batch is under way at a time. The commands that arrive in one turn, or meanwhile, share the next one,
// with one record for each key. They are answered when it is committed.
//
// The topic is not compacted. In a round of pruning, every key gets a new snapshot, and then the log's start
// moves to where the round began. A round also follows many records, because the next coordinator has to read
// them all.
#pragma once
#include "tributary/base/metrics.h"
#include "tributary/coordinator/environment.h"
#include "tributary/share/coordinator_view.h"

namespace tributary::share {

struct CoordinatorConfig {
  int32_t updates_per_snapshot = 500;
  std::chrono::milliseconds write_timeout{5'000};
  std::chrono::milliseconds prune_interval{300'000};
  std::optional<std::chrono::milliseconds> refresh_interval = {};  // even idle states are written again then
  int64_t most_spare_records = 10'000;                             // in the log, besides a few for each key
  size_t most_waiting_commands = 10'000;
};

// Shared by all coordinators of one shard.
struct CoordinatorProbe {
  Counter writes;  // commands of kWrite
  Counter records;
  Counter failed_batches;
  Counter prunes;
  Gauge keys;
};

// See coordinator/environment.h.
class CoordinatorEnvironment : public coordinator::Environment {
 public:
  virtual void at_end_of_turn(std::function<void()> action) = 0;

  virtual bool has_partition(const Uuid& topic, int32_t partition) const = 0;
  // False while this broker's metadata may be older than that of the last coordinator.
  virtual bool is_deleted(const Uuid& topic) const = 0;

  virtual Offset log_start() const = 0;
  virtual Offset high_watermark() const = 0;
  virtual size_t max_batch_bytes() const = 0;
  // Nothing below this offset is needed any more.
  virtual void prune(Offset before) = 0;
};

class Coordinator {
 public:
  // The first three must outlive this object.
  Coordinator(const CoordinatorConfig& config, CoordinatorEnvironment& environment, CoordinatorProbe& probe,
              StoredStates states);
  // Ends the leadership: answers every waiting command with NOT_COORDINATOR and writes nothing.
  ~Coordinator();

  // `done` is called exactly once, during the call or later. It must not call the coordinator.
  void handle(Command command, Done done);
  // Writes tombstones for the keys of deleted topics. It looks at every key.
  void forget_deleted_topics();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace tributary::share
