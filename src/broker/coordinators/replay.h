// Converts batches of a coordinator's topic to changes of the view. Pure functions, except that they log
// unusable records. Any thread.
#pragma once
#include <optional>

#include "tributary/coordinator/view.h"

namespace tributary::broker {

struct ReplayCount {
  uint64_t records = 0;
  uint64_t bytes = 0;
  uint64_t unusable = 0;  // skipped: corrupt, or of a newer version
  std::string first_fault;

  void add(const ReplayCount& more);
};

struct ReplayRange {
  Offset from = 0;
  Offset end = 0;                          // skips batches that begin at or after it
  LeaderEpoch end_epoch = kNoLeaderEpoch;  // of the offset before `end`
};

// Returns the last offset and epoch of the applied batches, or null if there were none. Fails with
// kCorruption if the bytes are not batches.
Result<std::optional<coordinator::ViewPosition>> replay(ByteView batches, const ReplayRange& range,
                                                        coordinator::View::Changes& changes,
                                                        ReplayCount& count);

}  // namespace tributary::broker
