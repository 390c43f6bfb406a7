// Decides how a damaged replica gets its records again. The copy begins with a truncation, so two steps come
// first:
//
// 1. The replica reads all that it would truncate from another in-sync replica, the witness. As long as none
//    can supply that, it keeps its records and its role.
// 2. It asks the controller to count on it no longer. That begins a new leader epoch, in which it follows.
//    Its log gets a gap (storage/log_loss.h), so it sends no fetch that could bring it back into the ISR.
//
// A log that was opened with a gap needs only the first step. It does no IO except to note the gap in the
// log.
#pragma once
#include <map>

#include "tributary/replica/copy_check.h"
#include "tributary/replica/partition.h"

namespace tributary::replica {

struct LogDamage {
  Offset from = 0;  // where the first damaged segment begins
  Offset to = 0;    // where the last one ends
  std::string cause;
};

class LogRepair {
 public:
  class Host {
   public:
    virtual ~Host() = default;
    // end_check() follows, unless it is cancelled.
    virtual void begin_check(Partition& partition, NodeId peer, const CopyCheck& check) = 0;
    virtual void cancel_check(const Partition& partition, NodeId peer) = 0;
    virtual void ask_controller(const Partition& partition, const IsrProposal& proposal) = 0;
    // True if this replica is an eligible leader replica, or if that is not known for its leader epoch.
    virtual bool may_be_eligible(const Partition& partition) const = 0;
    virtual void report(const Partition& partition, std::string problem) = 0;
  };
  // `partition` and `host` must outlive this object. `is_gap`: the damage is the loss that the log has noted.
  LogRepair(Partition& partition, Host& host, const LogDamage& damage, bool is_gap);

  void add_damage(const LogDamage& damage);
  // To be called before the first fetch in a new leader epoch. Returns false if the repair is over.
  bool on_role();
  // Takes the truncation that would close a follower's gap, and the offsets that the leader has. Returns what
  // the follower may do, or null if it has to wait.
  std::optional<FetchAction> approve(FetchAction cut, CopyCheck::Range at_leader);
  // `fault` says why the batch at `reached` cannot be read. It is empty if the check has passed.
  void end_check(Offset reached, bool differs, const std::string& fault);
  void advance();  // to be called regularly
  bool is_over() const;
  void forget_check();  // to be called last

 private:
  NodeId self() const { return partition_.environment().self(); }
  bool is_in_isr(NodeId node) const { return std::ranges::count(partition_.state().isr, node) > 0; }
  // The controller would elect such a replica without a look at its log.
  bool is_counted_on() const { return is_in_isr(self()) || host_.may_be_eligible(partition_); }
  bool is_needed_for_writes() const;
  void set_gap();
  NodeId next_to_check() const;
  void begin_check();
  void ask_to_leave();
  std::string next_step() const;

  Partition& partition_;
  Host& host_;
  LogDamage damage_;
  CopyCheck::Range absent_;  // known to have no records here
  bool has_gap_;             // the damage is the log's loss
  std::optional<CopyCheck::Range> at_leader_;
  std::map<NodeId, Offset> checked_;  // how far each replica was read
  NodeId asked_ = kNoNode;            // the replica of the last check
  bool is_checking_ = false;
  bool has_witness_ = false;  // that check has passed
  bool differs_ = false;      // see CopyCheck
  std::string fault_;         // of the last check
  int64_t next_try_ms_ = 0;
};

}  // namespace tributary::replica
