// A source whose disks are rolled back uses its offsets and leader epochs a second time, for other records.
// Only the records show that. So a gathering remembers a few batches, and compares them with the source
// whenever it connects.
//
// A source begins a new leader epoch when it starts. So if the first batch of an epoch is still the same, the
// source's own account of where that epoch ends can be trusted (KIP-320).
#pragma once
#include <optional>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/wire/record_batch.h"

namespace tributary::link {

// What a batch keeps when a source filters it (filter_batches.h).
struct Witness {
  Offset offset = 0;  // its first one
  LeaderEpoch epoch = kNoLeaderEpoch;
  TimestampMs base_timestamp = 0, max_timestamp = 0;
  bool operator==(const Witness&) const = default;

  // Returns null if the batch shows nothing.
  static std::optional<Witness> of(const wire::BatchView& batch);
  // Takes the first batch of a fetch at `offset`. Returns false if compaction explains the difference.
  bool is_contradicted_by(const wire::BatchView& batch) const;
};

// The first batch of each of the last epochs, and the newest batch. The oldest comes first.
using Witnesses = std::vector<Witness>;
void add_witness(Witnesses& all, const Witness& newest);

}  // namespace tributary::link
