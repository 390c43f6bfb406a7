// Has the damaged replicas of one shard copy their records again, and names them as problems until then. The
// copy begins with a truncation, so two steps come first:
//
// 1. The replica reads all that it would truncate from another in-sync replica, the witness. As long as none
//    can supply that, it keeps its records and its role.
// 2. It asks the controller to count on it no longer. That begins a new leader epoch, in which it follows.
//    Its log gets a gap (storage/log_loss.h), so it sends no fetch that could bring it back into the ISR.
//
// A log that was opened with a gap needs only the first step. Runs on its shard.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "replication/damage_watch.h"
#include "replication/peer_check.h"

namespace tributary::broker {

class LogRepairs {
 public:
  explicit LogRepairs(Shard& shard) : shard_(shard) {}

  void stop();
  void note_damage(replica::Partition& partition, const LogDamage& damage);
  void on_added(const replica::Partition& partition);
  void on_role(replica::Partition& partition);  // before the first fetch in the new leader epoch
  void on_removing(const replica::Partition& partition) { end(partition); }
  // Takes the truncation that would close a follower's gap, and the offsets that the leader has. Returns what
  // the follower may do, or null if it has to wait.
  std::optional<replica::FetchAction> approve(replica::Partition& partition, replica::FetchAction cut,
                                              replica::CopyCheck::Range at_leader);

 private:
  using Key = PeerFetch::Key;
  struct Repair {
    LogDamage damage;
    replica::CopyCheck::Range absent = {};  // known to have no records here
    bool has_gap = false;                   // the damage is the log's loss
    std::optional<replica::CopyCheck::Range> at_leader = {};
    std::map<NodeId, Offset> checked = {};  // how far each replica was read
    NodeId asked = kNoNode;                 // the replica of the last check
    bool is_checking = false;
    bool has_witness = false;  // that check has passed
    bool differs = false;      // see CopyCheck
    std::string fault = {};    // of the last check
    int64_t next_try_ms = 0;
  };

  void look();
  void look_soon();
  void advance(replica::Partition& partition, Repair& repair);
  void begin_check(replica::Partition& partition, Repair& repair);
  void end_check(replica::Partition& partition, const PeerCheck::Outcome& outcome);
  void forget_check(const replica::Partition& partition, Repair& repair);
  void ask_to_leave(const replica::Partition& partition, Repair& repair);
  bool is_counted_on(const replica::Partition& partition) const;
  bool is_needed_for_writes(const replica::Partition& partition) const;
  std::string next_step(const replica::Partition& partition, const Repair& repair) const;
  void end(const replica::Partition& partition);

  Shard& shard_;
  std::map<Key, Repair> repairs_;
  std::map<NodeId, std::unique_ptr<PeerCheck>> checks_;
  net::TimerQueue::Handle next_look_;
};

}  // namespace tributary::broker
