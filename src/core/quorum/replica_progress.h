// What a leader knows about its followers: how far each log reaches and when each fetched last. Voters count
// for the high watermark and for whether this leader still has a majority; observers are only described.
#pragma once
#include <optional>
#include <vector>

#include "tributary/quorum/raft_node.h"
#include "voter_history.h"

namespace tributary::quorum {

class ReplicaProgress {
 public:
  // The silence of voters counts from `begin_ms` on.
  ReplicaProgress(VoterKey self, int64_t begin_ms) : self_(self), begin_ms_(begin_ms) {}

  // A follower's log reaches up to `end`, as its fetch says. The leader's reaches up to `leader_end`.
  void fetched(const VoterKey& replica, Offset end, Offset leader_end, Moment now);
  // A follower has sent a request. Its slow disk has made it add `allowance_ms` to its fetch timeout.
  void heard(const VoterKey& replica, int64_t allowance_ms, Moment now);
  // A follower's log does not continue in the leader's. It may have lost what it had.
  void forget_end(const VoterKey& replica) { entry(replica).end = -1; }
  void answered(const VoterKey& replica, int64_t now_ms);
  // Forgets observers that have been silent for long. It stays known since when a voter has been silent.
  void forget_observers(const std::vector<Voter>& voters, int64_t now_ms);

  // Returns -1 if it is unknown.
  Offset end_of(const VoterKey& key, Offset synced) const;
  // Returns the offset up to which a majority has the log on disk. The leader itself has it up to `synced`.
  Offset majority_end(const std::vector<Voter>& voters, Offset synced) const;
  // Returns the time since which a majority, including the leader, has been in contact.
  int64_t majority_contact(const std::vector<Voter>& voters, int64_t now_ms) const;
  // Returns a time after which a majority has heard from this leader: a follower that fetches again has
  // received the last response. Before the second fetch, that time is long ago.
  int64_t majority_heard(const std::vector<Voter>& voters, int64_t now_ms) const;
  // Returns true if the replica has fetched since `since_ms` and its log has reached the end of the leader's
  // log in the last hour.
  bool is_caught_up(const VoterKey& replica, int64_t since_ms, int64_t now_ms) const;

  // The other voters, those with the longest logs first.
  std::vector<VoterKey> successors(const std::vector<Voter>& voters) const;
  void describe(const std::vector<Voter>& voters, TimestampMs now, Offset own_end, QuorumFacts& out) const;

 private:
  static constexpr int64_t kNever = INT64_MIN / 2;
  struct Entry {
    VoterKey key;
    Offset end = -1;
    Offset leader_end = 0;  // as of the last fetch
    int64_t contact_ms = 0;
    int64_t allowance_ms = 0;
    int64_t answered_ms = kNever;  // when the last response was sent
    int64_t heard_ms = kNever;     // when the one before was sent, which has arrived
    std::optional<Moment> fetched = std::nullopt;
    std::optional<Moment> caught_up = std::nullopt;
  };
  const Entry* find(const VoterKey& key) const;
  Entry& entry(const VoterKey& key);

  VoterKey self_;
  int64_t begin_ms_;
  std::vector<Entry> entries_;
};

}  // namespace tributary::quorum
