// How the logs of a partition's leaders are related. Each leader epoch begins at an offset, behind a record
// of an earlier epoch. After unclean elections several epochs can follow the same one, so they form a tree,
// and a leader's log is the path from its epoch to the root. The store has an empty object for each epoch
// with records, beside these:
//
//   CLUSTER/TOPIC/TOPIC-ID/PARTITION/epoch-EPOCH-START-PREVIOUS
#pragma once
#include <cstdint>
#include <map>

#include "tributary/base/ids.h"

namespace tributary::archive {

inline constexpr LeaderEpoch kNewestEpoch{INT32_MAX};

struct EpochStart {
  Offset offset = 0;
  LeaderEpoch previous = kNoLeaderEpoch;  // of the record before; always a lower one
  bool operator==(const EpochStart&) const = default;
};
using Epochs = std::map<LeaderEpoch, EpochStart>;  // without epoch 0, which follows none

// Compares the log of one leader with those of all others.
class Lineage {
 public:
  explicit Lineage(const Epochs& epochs, LeaderEpoch leader = kNewestEpoch);

  LeaderEpoch leader() const { return leader_; }

  struct Shared {
    Offset until = INT64_MAX;  // both logs have the same records below
    LeaderEpoch epoch{};       // the last one that both have
  };
  // Older versions did not store where epochs begin. All records of such an epoch count as shared.
  Shared shared_with(LeaderEpoch other) const;
  // The earlier epochs of the leader's log, each with the offset at which the next one begins.
  std::map<LeaderEpoch, Offset> epoch_ends() const;

 private:
  LeaderEpoch leader_;
  std::map<LeaderEpoch, Shared> shared_;
};

}  // namespace tributary::archive
