// What a partition's leader knows about its followers: how far each has come and who is in sync. This decides
// how far the high watermark may advance and which ISR to propose to the controller (KIP-497 maximal ISR,
// KIP-841 eligibility, KIP-966 no advance under min ISR). It does no IO and reads no clock. Lives with its
// partition.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/wire/error_code.h"

namespace tributary::replica {

// What the metadata log says about a partition, as far as its replicas act on it.
struct PartitionRegistration {
  std::vector<NodeId> replicas;
  std::vector<NodeId> isr;
  LeaderEpoch leader_epoch{0};
  int32_t partition_epoch = 0;
};

struct IsrMember {
  NodeId id = kNoNode;
  int64_t broker_epoch = -1;
  bool operator==(const IsrMember&) const = default;
};

// The ISR that a leader proposes in AlterPartition.
struct IsrProposal {
  LeaderEpoch leader_epoch{0};
  int32_t partition_epoch = 0;
  std::vector<IsrMember> isr;
  // `isr` is too small for writes, so the controller should rather remove the leader and keep the others.
  bool hands_over = false;
  bool wants_new_epoch = false;  // instead of another ISR
  bool operator==(const IsrProposal&) const = default;
};

class InSyncReplicas {
 public:
  // Returns the epoch of a broker that may join an ISR: alive, not fenced and not shutting down. Null for
  // others.
  using ActiveEpoch = std::function<std::optional<int64_t>(NodeId)>;

  // The leader's epoch begins at offset `epoch_start`. `now_ms` is monotonic, here and below.
  InSyncReplicas(NodeId self, PartitionRegistration state, Offset epoch_start, int64_t now_ms,
                 ActiveEpoch active_epoch);

  Offset epoch_start() const { return epoch_start_; }
  // Takes a newer partition epoch of the same leader epoch. One that is not newer changes nothing.
  void update(const PartitionRegistration& state, int64_t now_ms);

  struct FetchPoint {
    NodeId follower = kNoNode;
    int64_t broker_epoch = -1;  // -1: not given
    // The follower has everything below it, and has synced it if flush.messages is 1.
    Offset offset = 0;
    Offset log_start = 0;
    Offset leader_end = 0;
    bool lacks_space = false;  // its disk did not take the last records
  };
  // Returns UNKNOWN_LEADER_EPOCH if this node does not know the follower as a replica (yet), and
  // NOT_LEADER_OR_FOLLOWER if the fetch is from an earlier run of the follower's process.
  wire::ErrorCode on_fetch(const FetchPoint& point, int64_t now_ms);
  // Call this if a follower that had everything has kept fetching, last at `fetched_ms`, and there was
  // nothing new.
  void on_still_there(NodeId id, int64_t broker_epoch, int64_t fetched_ms);

  // Returns the new high watermark. `own_end` is how far the leader itself has come. The result is `before`
  // while too few replicas are in sync.
  Offset high_watermark(Offset before, Offset own_end, int min_isr, int64_t now_ms, int64_t max_lag_ms) const;

  // These return the ISR to propose to the controller, or null if nothing should change or a proposal is
  // pending: one adds a follower that has caught up, the other removes all that have fallen behind. A
  // follower that does not know yet which records were deleted may not join. What it has there may never have
  // been committed, and would reappear if it became the leader.
  std::optional<IsrProposal> propose_expand(NodeId follower, Offset high_watermark, Offset own_start);
  std::optional<IsrProposal> propose_shrink(Offset own_end, int64_t now_ms, int64_t max_lag_ms);
  // Removes followers that cannot get records, without waiting for their lag to grow. If that leaves too few
  // replicas for writes and the others are enough, and `may_hand_over`, it offers the leadership instead.
  std::optional<IsrProposal> propose_without(const std::vector<NodeId>& stuck, int min_isr,
                                             bool may_hand_over);
  std::optional<IsrProposal> propose_new_epoch();
  // Takes the controller's response to `asked`, and ignores it if that is no longer the pending proposal.
  // Returns true if the proposal should be sent again.
  bool on_answer(const IsrProposal& asked, wire::ErrorCode error, const PartitionRegistration& now_valid,
                 int64_t now_ms);
  bool is_asking() const { return pending_.has_value(); }
  const IsrProposal& pending() const { return *pending_; }

  // The size of the maximal ISR: the members, and those that the pending proposal would add.
  size_t maximal_size() const;
  bool is_under_min(int min_isr) const { return state_.isr.size() < effective_min(min_isr); }
  size_t effective_min(int min_isr) const;                 // at most the number of replicas
  wire::ErrorCode check_before_append(int min_isr) const;  // for acks=all
  wire::ErrorCode check_committed(int min_isr) const;  // for acks=all, once the high watermark has passed it
  const std::vector<NodeId>& isr() const { return state_.isr; }
  bool is_member(NodeId id) const;
  const PartitionRegistration& state() const { return state_; }
  // For DeleteRecords: the lowest log start of the replicas that run, and of those that could be elected.
  Offset low_watermark(Offset own_start, int min_isr) const;
  std::optional<Offset> log_end_of(NodeId follower) const;
  std::string describe(int64_t now_ms) const;  // one line for each follower
  // Returns the in-sync follower with the highest log end that has `offset` and for which `wanted` returns
  // true, or kNoNode if there is none.
  NodeId most_caught_up(Offset offset, const std::function<bool(NodeId)>& wanted) const;

 private:
  struct RemoteReplica {
    NodeId id;
    Offset log_end = -1;
    Offset log_start = -1;
    int64_t last_caught_up_ms;
    int64_t last_fetch_ms = 0;
    Offset leader_end_at_fetch = -1;
    std::optional<int64_t> broker_epoch;  // null until it has fetched

    bool is_caught_up(Offset leader_end, int64_t now_ms, int64_t max_lag_ms) const {
      return log_end == leader_end || now_ms - last_caught_up_ms <= max_lag_ms;
    }
  };

  const RemoteReplica* find(NodeId id) const;
  RemoteReplica* find(NodeId id);
  void place_followers(int64_t now_ms);
  void forget_removed(const std::vector<NodeId>& isr_before);
  bool in_maximal(NodeId id) const;
  bool is_eligible(const RemoteReplica& follower) const;
  IsrProposal propose(const std::vector<NodeId>& isr) const;

  NodeId self_;
  PartitionRegistration state_;
  Offset epoch_start_;
  ActiveEpoch active_epoch_;
  std::vector<RemoteReplica> followers_;
  std::optional<IsrProposal> pending_;
};

}  // namespace tributary::replica
