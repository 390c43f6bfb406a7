// The broker's view for one kind of coordinator. All partitions of that topic on this broker share it. It
// is opened on the disk pool when it is first needed, so a broker that coordinates nothing has none.
//
// It is flushed in rounds. The shards stop applying changes (ShardCoordinators::hold) and sync their logs up
// to the applied positions. Then the view is flushed, and the shards continue. So the view on disk never has
// anything that the logs might lose. A damaged view is replaced in such a round, and all partitions load
// again.
//
// Any thread, unless stated otherwise.
#pragma once
#include <atomic>
#include <map>
#include <string>

#include "coordinators/coordinator_kind.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class PartitionService;
struct Node;

class SharedView {
 public:
  SharedView(PartitionService& partitions, const CoordinatorKind& kind, std::string directory);
  PartitionService& partitions() const { return partitions_; }
  const CoordinatorKind& kind() const { return kind_; }

  // Checks that the directory can be created and written to. To be called first.
  Status check_directory() const;
  // Lets open() begin a new view: records that the old one has not read may have been cleaned meanwhile.
  Status give_up() const;
  // Returns why the view could not be opened or written the last time, or an empty text. Any thread.
  std::string fault() const;
  // Opens the view if necessary. To be called on the pool.
  Result<ViewPtr> open();
  // Returns null if the view has not been opened.
  ViewPtr opened() const;

  // These run `work` under the lock of a partition, but only for its newest claimant. Older work, from before
  // a reload or for a deleted topic of the same name, does not run, however late it comes.
  using Claimant = uint64_t;  // higher for later ones
  Claimant next_claimant() { return next_claimant_.fetch_add(1); }
  void claim(int32_t partition, Claimant by, const std::function<void()>& work);
  void enter(int32_t partition, Claimant by, const std::function<void()>& work);

  // To be called on the pool after each change. If it returns true, call flush_soon().
  bool note_applied(const coordinator::View& view);
  // Begins a round, or another one after the current round. Does nothing if nothing was applied since the
  // last.
  void flush_soon();
  // Replaces the view if the error says that it is damaged.
  void note_failure(const Error& error);
  // Applies what the shards have collected, and flushes.
  // To be called when the shards and the pool have stopped and the logs are synced.
  Status finish();

  Counter flushes;
  Counter failed_flushes;
  Counter replacements;

 private:
  struct Round;
  enum class RoundEnd { kFlushed, kReplaced };
  struct Claim {
    Mutex mutex;
    Claimant by GUARDED_BY(mutex) = 0;
  };

  void begin_wanted_round();
  void end_round(const Status& outcome, RoundEnd end);
  void hold_all();
  void all_held(const Status& synced);
  Status replace();
  Claim& claim_of(int32_t partition);
  void note_outcome(const Status& outcome);
  std::string directory_of(int number) const;

  PartitionService& partitions_;
  Node& node_;
  const CoordinatorKind& kind_;
  const std::string directory_;  // has a numbered directory for each view; the last one is used
  const coordinator::View::Options options_;
  mutable Mutex mutex_;
  ViewPtr view_ GUARDED_BY(mutex_);
  int number_ GUARDED_BY(mutex_) = 0;
  std::map<int32_t, Claim> claims_ GUARDED_BY(mutex_);
  mutable Mutex fault_mutex_;
  std::string fault_ GUARDED_BY(fault_mutex_);
  std::atomic<Claimant> next_claimant_{1};
  std::atomic<bool> changed_{false};
  std::atomic<bool> damaged_{false};
  std::atomic<bool> in_round_{false};
  std::atomic<bool> round_wanted_{false};  // while another one is in progress
};

}  // namespace tributary::broker
