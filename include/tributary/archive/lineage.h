// How the logs of a partition's leaders are related. Each leader epoch begins at an offset, behind a record
// of an earlier epoch. After unclean elections several epochs can follow the same one, so they form a tree.
// A leader's log is the path from its epoch to the root. The store has a mark for each epoch with records:
//
//   CLUSTER/TOPIC/TOPIC-ID/PARTITION/epoch-EPOCH-START-PREVIOUS
//
// For example, the leader of epoch 0 writes the offsets 0 to 99, and that of epoch 1 adds 100 to 149. Then a
// replica that has only 0 to 79 wins an unclean election, and writes 80 to 119 in epoch 2:
//
//   epoch 0:  0 ... 79   80 ... 99
//   epoch 1:                        100 ... 149     marked as {100, previous 0}
//   epoch 2:             80 ... 119                 marked as {80, previous 0}
//
// For the leader of epoch 2, shared_with(0) and shared_with(1) are both {until 80, epoch 0}. So readers take
// 0 to 79 from the older objects, and ignore the rest of them.
#pragma once
#include <cstdint>
#include <map>

#include "tributary/base/ids.h"

namespace tributary::archive {

inline constexpr LeaderEpoch kNewestEpoch{INT32_MAX};

struct EpochStart {
  Offset offset = 0;
  LeaderEpoch previous = kNoLeaderEpoch;  // the epoch of the record before; always a lower one
  bool operator==(const EpochStart&) const = default;
};
using Epochs = std::map<LeaderEpoch, EpochStart>;  // without epoch 0, which follows none

// Compares the log of one leader with those of all others.
class Lineage {
 public:
  explicit Lineage(const Epochs& epochs, LeaderEpoch leader = kNewestEpoch);

  LeaderEpoch leader() const { return leader_; }

  struct Shared {
    Offset until = INT64_MAX;  // both logs have the same records below this offset
    LeaderEpoch epoch{};       // the last epoch that both logs have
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
