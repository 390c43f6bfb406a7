// The voter sets that the log and the snapshot before it name, each with the offset from which it holds. A
// set holds as soon as its record is appended, not only when it is committed, and ends when the record is
// truncated (KIP-853).
#pragma once
#include <compare>
#include <vector>

#include "metadata_store.h"

namespace tributary::quorum {

// A voter with a new directory is another voter: a node that lost its disk has forgotten its votes.
struct VoterKey {
  NodeId id = kNoNode;
  Uuid directory_id;
  auto operator<=>(const VoterKey&) const = default;
};

inline VoterKey key_of(const Voter& voter) { return {voter.id, voter.directory_id}; }

class VoterHistory {
 public:
  // Begins with the set that a snapshot up to `end` names.
  void begin(Offset end, VoterSet set);
  // Forgets the sets whose records were truncated, and reads the log from where the last call ended. Call
  // this after each change of the log.
  Status follow(const MetadataStore& store);
  // Forgets the sets that no snapshot at or after `offset` needs.
  void forget_before(Offset offset);

  const VoterSet& latest() const { return sets_.back().set; }
  // The set in a log that ends at `end`.
  const VoterSet& at(Offset end) const;
  // Returns true if the voter is in a set that may still be valid. Everything up to `committed` is known to
  // be committed.
  bool may_hold(const VoterKey& voter, Offset committed) const;
  // The end of the batch that brought the latest set.
  Offset changed_at() const { return sets_.back().from; }

 private:
  struct Entry {
    Offset from = 0;
    VoterSet set;
  };
  std::vector<Entry> sets_{1};
  Offset read_to_ = 0;
};

}  // namespace tributary::quorum
