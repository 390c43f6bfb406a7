#include "tributary/archive/removals.h"

#include "tributary/archive/old_log.h"

namespace tributary::archive {
namespace {

// Kafka Streams trims its topics twice a minute, so a leader keeps only its last mark. If the store refuses
// to delete, the earlier ones do no harm.
Status store_trim(ObjectStore& store, const PartitionAddress& address, LeaderEpoch epoch,
                  const SegmentListing& marks, const Removals& removals) {
  if (removals.trimmed <= Timeline::of(marks, epoch).trimmed_until()) return {};
  TRIBUTARY_TRY(mark_trimmed(store, address, {removals.trimmed, epoch}));
  if (removals.superseded > 0) std::ignore = remove_trim_mark(store, address, {removals.superseded, epoch});
  return {};
}

Status store_raises(ObjectStore& store, const PartitionAddress& address, LeaderEpoch epoch,
                    const std::vector<RaisedRetention>& raises) {
  TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(store, address, 0));
  const OldLog old(stored, {.start = raises.back().log_start, .raises = raises});
  if (old.trimmed_until() > old.timeline().trimmed_until())
    TRIBUTARY_TRY(mark_trimmed(store, address, {old.trimmed_until(), epoch}));
  const std::optional<TieringMark>& last = stored.tiering;
  if (!last || !last->start || old.tiered_from() <= *last->start) return {};
  return mark_tiering(store, address, {epoch, last->number + 1, old.tiered_from()});
}

}  // namespace

Status store_removals(ObjectStore& store, const PartitionAddress& address, LeaderEpoch epoch,
                      const SegmentListing& marks, const Removals& removals) {
  if (removals.trimmed > 0) TRIBUTARY_TRY(store_trim(store, address, epoch, marks, removals));
  return removals.raises.empty() ? Status{} : store_raises(store, address, epoch, removals.raises);
}

void RemovalWatch::on_config(const storage::Log& log, TimestampMs now) {
  // A log does not know what an earlier leader has stored. To repeat that costs a listing, so it ends after a
  // while.
  constexpr int64_t kRepeatedForMs = 7 * 24 * 3'600'000LL;
  const TimestampMs after = std::max(last_raise_, now - kRepeatedForMs);
  for (const RaisedRetention& raise : log.raised_retentions()) {
    if (raise.time <= after) continue;
    raises_.push_back(raise);
    last_raise_ = raise.time;
  }
  trim(log.purged_until());
}

void RemovalWatch::on_stored(const Removals& removals) {
  marked_ = std::max(marked_, removals.trimmed);
  raises_.erase(raises_.begin(), raises_.begin() + std::ssize(removals.raises));
}

}  // namespace tributary::archive
