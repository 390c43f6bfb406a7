// Finds out at the start whether this broker still has the records that it had. A broker that has lost some
// must not tell the controller that it has stopped cleanly, or it could be elected without them. The logs are
// opened on several threads, so any thread may call this.
#pragma once
#include <atomic>

#include "tributary/control/image.h"
#include "tributary/storage/log.h"

namespace tributary::broker {

class IncompleteLogs {
 public:
  // What is known about a replica whose directory was not found.
  struct Absent {
    const control::PartitionImage& partition;
    NodeId self;
    bool has_other_disk;       // the metadata names a log directory that this broker does not have
    storage::LogLoss missing;  // the offsets that the checkpoints have
  };

  // `log` has begun empty. Sets its loss.
  void check_absent(storage::Log& log, const Absent& absent);
  // Nothing says what a log should have: the checkpoint is not that of a clean stop, or the log is an older
  // copy.
  void note_unproven() { any_ = true; }
  // Logs and counts the loss, if the log has one.
  void check(const storage::Log& log);
  // To be called when all logs are open.
  void log_summary() const;

  bool any() const { return any_; }
  size_t count() const { return count_; }

 private:
  std::atomic<bool> any_ = false;
  std::atomic<size_t> count_ = 0;  // without those of a replaced disk
};

}  // namespace tributary::broker
