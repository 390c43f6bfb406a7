// Has the damaged replicas of one shard copy their records again (replica/log_repair.h), and names them as
// problems until then. Runs on its shard.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "replication/damage_watch.h"
#include "replication/peer_check.h"

namespace tributary::broker {

class LogRepairs final : replica::LogRepair::Host {
 public:
  explicit LogRepairs(Shard& shard) : shard_(shard) {}

  void stop();
  void note_damage(replica::Partition& partition, const LogDamage& damage);
  void on_added(replica::Partition& partition);
  void on_role(replica::Partition& partition);  // before the first fetch in the new leader epoch
  void on_removing(const replica::Partition& partition) { end(partition); }
  // Takes the truncation that would close a follower's gap, and the offsets that the leader has. Returns what
  // the follower may do, or null if it has to wait.
  std::optional<replica::FetchAction> approve(replica::Partition& partition, replica::FetchAction cut,
                                              replica::CopyCheck::Range at_leader);

 private:
  using Key = PeerFetch::Key;

  void begin_check(replica::Partition& partition, NodeId peer, const replica::CopyCheck& check) override;
  void cancel_check(const replica::Partition& partition, NodeId peer) override;
  void ask_controller(const replica::Partition& partition, const replica::IsrProposal& proposal) override;
  bool may_be_eligible(const replica::Partition& partition) const override;
  void report(const replica::Partition& partition, std::string problem) override;
  void look();
  void look_soon();
  void end(const replica::Partition& partition);

  Shard& shard_;
  std::map<Key, replica::LogRepair> repairs_;
  std::map<NodeId, std::unique_ptr<PeerCheck>> checks_;
  net::TimerQueue::Handle next_look_;
};

}  // namespace tributary::broker
