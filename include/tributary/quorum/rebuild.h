// Gives a quorum that has lost its majority a new beginning. One node writes all that it has to a snapshot
// that names it as the only voter. The snapshot lies far beyond the old log, in offset and in epoch. So every
// other node replaces its log by it, and the jump tells the old quorum from the new one: a node that has seen
// a new epoch elects nobody who has a log from before the jump.
#pragma once
#include "tributary/quorum/quorum.h"

namespace tributary::quorum {

inline constexpr int32_t kRebuildEpochJump = 20'000'000;
inline constexpr Offset kRebuildOffsetJump = 1'000'000'000;

// Elections alone never get that far without a record. Half of the jump is left to what the old voters did.
inline bool is_rebuilt_between(LeaderEpoch earlier, LeaderEpoch later) {
  return int64_t{raw(later)} - raw(earlier) >= kRebuildEpochJump / 2;
}

// What a stopped node has.
struct Remains {
  OffsetAndEpoch end;
  LeaderEpoch last_epoch{0};  // that the node has seen
  std::vector<Voter> voters;
  std::string loss;  // what the node is known to have lost; may be empty
};

// Gives `listener` the snapshot and the whole log, also what may not be committed. Writes only what every
// start does to repair a torn end of the log.
Result<Remains> read_remains(const MetadataStoreOptions& options, const Uuid& directory_id,
                             Listener& listener);
// Takes effect completely or not at all. `content` is the state that the new quorum begins with.
Status rebuild_quorum(const MetadataStoreOptions& options, const Remains& remains, const Voter& self,
                      const SnapshotSource& content);

}  // namespace tributary::quorum
