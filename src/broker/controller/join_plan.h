// Decides when this node should become a voter of the metadata quorum, and whom it replaces. It knows what
// the leader tells about the voters, and is handed the time. Does no IO.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/quorum/quorum.h"
#include "tributary/wire/messages/describe_quorum.h"

namespace tributary::broker {

struct JoinOptions {
  quorum::Voter self;
  std::string rack;                    // empty: unknown
  size_t voters = 3;                   // how many the cluster should have
  int64_t replace_after_ms = 600'000;  // 0: a lost voter keeps its seat
};

class JoinPlan {
 public:
  using Quorum = wire::DescribeQuorumResponse::PartitionData;
  using Voter = wire::DescribeQuorumResponse::ReplicaState;
  using Racks = std::map<int32_t, std::string>;  // by the node ids of the brokers

  enum class Change { kAdd, kRemove };  // add this node, remove `old`
  struct Step {
    std::vector<Change> changes = {};  // in this order
    std::optional<Voter> old = std::nullopt;
    int64_t again_ms = INT64_MAX;  // ask the leader again at this time, or when the quorum changes
    std::string note = {};         // for the log
  };

  JoinPlan(const JoinOptions& options, int64_t now_ms) : options_(options), started_ms_(now_ms) {}

  // Takes the leader's description of the quorum. `at_own_address` is the voter that it lists at the address
  // of this node, if there is one.
  Step decide(const Quorum& quorum, const Racks& racks, int64_t now_ms, NodeId at_own_address = kNoNode);
  // Another node with this one's id has been seen running.
  void note_rival() { has_met_rival_ = true; }
  // Returns a voter that has not fetched since this node started, or kNoNode.
  NodeId unheard_voter(const Quorum& quorum) const;

 private:
  Step replace_own_disk(const std::vector<Voter>& voters, const Voter& old, bool has_own_address,
                        int64_t now_ms);
  Step take_free_seat(const std::vector<Voter>& voters, const Racks& racks, int64_t now_ms);
  Step replace_lost(const std::vector<Voter>& voters, bool too_many, const Racks& racks,
                    int64_t now_ms) const;
  bool is_heard(const Voter& voter) const;
  int64_t silent_since(const Voter& voter) const;
  bool others_come_first(const std::vector<Voter>& voters, const Voter* lost, const Racks& racks) const;

  const JoinOptions options_;
  const int64_t started_ms_;
  int32_t epoch_ = -1;
  int64_t epoch_seen_ms_ = 0;  // the first description by the leader of this epoch
  int64_t clock_lead_ms_ = 0;  // of the leader's clock before that of this node
  std::optional<int64_t> free_since_ms_;
  bool has_met_rival_ = false;  // the voter with this node's id or address has run at the same time
};

}  // namespace tributary::broker
