// Finds keys that a compacted source has deleted, and that the compacted topic into which it is gathered
// still serves. It compares the two logs by key, because the source's cleaner may have removed the tombstone.
#pragma once
#include "gathered_log.h"
#include "tributary/link/filter.h"

namespace tributary::audit {

struct ErasureCheck {
  GatheredLog& target;
  Side& source;
  PartitionId partition;  // of the source
  // Returns up to which offset the source has the records of such positions; 0 for those of other sources.
  std::function<Offset(const link::SourceKey&)> shared_with;
  const link::Filter* filter = nullptr;
  Offset reached = 0;           // the link has read the source up to here
  bool keeps_all_keys = false;  // no retention deletes in the source
};

// Returns the offsets in the target of the records that should be deleted, in order.
Result<std::vector<Offset>> find_erased_keys(const ErasureCheck& check);

}  // namespace tributary::audit
