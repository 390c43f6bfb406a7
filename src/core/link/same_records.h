// Checks whether two batches can be from the same log.
#pragma once
#include <optional>

#include "tributary/base/result.h"
#include "tributary/wire/record_batch.h"

namespace tributary::link {

// Both may have been compacted, so records may be missing from either. Those that are in both must be
// identical, byte for byte. Fails with kCorruption if a batch cannot be read.
Result<bool> may_be_the_same(const wire::BatchView& ours, const wire::BatchView& theirs,
                             size_t inflated_limit);

// Returns whether may_be_the_same() has something to go by. An erased batch still has its time.
bool is_comparable(const wire::BatchView& ours, const wire::BatchView& theirs);

// Compaction keeps a batch's base offset even if it removes that record. Null: there is no readable record.
std::optional<Offset> first_record_offset(const wire::BatchView& batch, size_t inflated_limit);

}  // namespace tributary::link
