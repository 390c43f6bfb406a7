#include "tributary/link/witness.h"

namespace tributary::link {

// A control batch can be the same in both histories. A gap has no largest timestamp, unlike a batch that
// compaction has emptied.
std::optional<Witness> Witness::of(const wire::BatchView& batch) {
  const bool is_emptied = batch.record_count() == 0 && batch.max_timestamp() != kNoTimestamp;
  if (batch.is_control() || is_emptied || batch.has_delete_horizon() || batch.base_timestamp() < 0)
    return std::nullopt;
  return Witness{batch.base_offset(), batch.leader_epoch(), batch.base_timestamp(),
                 std::max(batch.base_timestamp(), batch.max_timestamp())};
}

// Apache Kafka's cleaner gives a batch the timestamp of its first remaining record.
bool Witness::is_contradicted_by(const wire::BatchView& batch) const {
  if (batch.base_offset() > offset) return false;
  if (batch.is_control()) return true;
  const auto now = of(batch);
  if (!now) return false;
  const bool may_be_cleaned = batch.record_count() > 0 && batch.record_count() <= batch.last_offset_delta() &&
                              now->base_timestamp <= max_timestamp;
  return now->offset != offset || (now->base_timestamp != base_timestamp && !may_be_cleaned);
}

void add_witness(Witnesses& all, const Witness& newest) {
  constexpr size_t kMostWitnesses = 6;  // each position that names all sources has them
  if (all.size() >= 2 && all.back().epoch == all[all.size() - 2].epoch) all.pop_back();
  if (all.size() == kMostWitnesses) all.erase(all.begin());
  all.push_back(newest);
}

}  // namespace tributary::link
