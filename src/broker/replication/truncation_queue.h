// Runs the truncations of a shard's followers one at a time, with the shard's other work in between, because
// each of them waits for the disk. Runs on its shard.
#pragma once
#include <deque>
#include <functional>

#include "tributary/net/timer_queue.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

class Shard;

class TruncationQueue {
 public:
  explicit TruncationQueue(Shard& shard) : shard_(shard) {}

  void add(std::function<void()> truncation);
  void stop();

  // Returns true if the truncation cuts records off, which needs a sync, or may remove committed ones. Those
  // are kept in a folder beside the log, and the log may have to copy a whole segment.
  bool needs_disk_pool(const replica::Partition& partition, const replica::FetchAction& action) const;
  // For such a truncation of this queue. The partition leaves the shard meanwhile, and returns
  // as a new follower. `refused` runs instead if the partition cannot leave now.
  void continue_on_disk_pool(const replica::Partition& partition, const replica::FetchAction& action,
                             std::function<void(const Status&)> refused);

  // Of a follower's log, before its first fetch from a leader.
  struct Beginning {
    Offset start;
    LeaderEpoch latest_epoch;
  };
  // The follower has moved its log start to the leader's. After an unclean election that leader may have lost
  // the records before it, so they are kept in a folder beside the log, too.
  void keep_beginning(const replica::Partition& partition, const Beginning& before);

 private:
  bool may_remove_committed(const replica::Partition& partition, const replica::FetchAction& action) const;
  bool was_elected_uncleanly(const replica::Partition& partition, LeaderEpoch after) const;
  void link_beginning(const storage::Log& log, Offset from);
  void run_next_after(std::chrono::nanoseconds pause);

  Shard& shard_;
  std::deque<std::function<void()>> waiting_;
  net::TimerQueue::Handle next_;
  bool busy_ = false;  // the timer is set, or the disk pool is at work
};

}  // namespace tributary::broker
