// A recovery restores only what retention had kept. The older records stay in the archive under the id of the
// lost topic. Those who read the whole archive of the restored topic get them from there.
#pragma once
#include "tributary/archive/timeline.h"

namespace tributary::archive {

struct Heritage {
  Timeline timeline = {};  // of the partition that it was restored from, with that one's own heritage
  std::vector<OffsetRange> gaps = {};
  std::shared_ptr<const std::string> folder = {};  // null: it was not restored
  Offset until = 0;                                // both have the same records below this offset

  // Adds what lies before the partition's own objects and gaps, and before `log_start`.
  void add_to(Timeline& own, std::vector<OffsetRange>& own_gaps, Offset log_start = INT64_MAX) const;
};
// Waits for the store.
Result<Heritage> read_heritage(ObjectStore& store, const PartitionAddress& address);

}  // namespace tributary::archive
