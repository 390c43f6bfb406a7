// Finds out whether the logs of one shard have lost records while they are open. It compares the segment
// files with what the logs have written, a few at a time, and repeats reads that have failed. Runs on its
// shard; the disk pool looks at the files.
#pragma once
#include <functional>
#include <map>
#include <vector>

#include "tributary/net/timer_queue.h"
#include "tributary/net/while_alive.h"
#include "tributary/replica/log_repair.h"

namespace tributary::broker {

class Shard;

using replica::LogDamage;

class DamageWatch {
 public:
  // Called again for as long as the damage lasts.
  using Found = std::function<void(replica::Partition&, const LogDamage&)>;

  DamageWatch(Shard& shard, Found found) : shard_(shard), found_(std::move(found)) {}

  void start() { begin_round(); }
  void stop();
  // A read at `offset` has failed. The log may only have changed meanwhile, so this reads again.
  void suspect(const replica::Partition& partition, Offset offset);
  // The segment with `offset` has a batch that cannot be read.
  void note_corrupt(replica::Partition& partition, Offset offset, const Error& error);

 private:
  using Key = std::pair<Uuid, int32_t>;

  void begin_round();
  void look_at_some();
  void end_look(const std::vector<Key>& suspects);
  void look_at_followers(const Key& key, const replica::Partition& partition);
  void confirm_files(replica::Partition& partition);

  Shard& shard_;
  const Found found_;
  std::vector<Key> left_;  // in this round
  // Where followers that are behind have fetched, in this round and in the one before.
  std::map<std::pair<Key, NodeId>, Offset> behind_, behind_before_;
  net::TimerQueue::Handle next_;
  bool is_reading_ = false;
  bool is_stopped_ = false;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
