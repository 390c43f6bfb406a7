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
  constexpr size_t kMostRaises = 64;  // while the store fails
  const Retention retention = Retention::of(log.config());
  const Retention before = std::exchange(retention_, retention).value_or(retention);
  if (lowering_ && now - lowering_->time > storage::kLongestPurgeMs) lowering_.reset();
  if (retention.keeps_more_than(before)) {
    const std::optional<Lowering> lowering = std::exchange(lowering_, std::nullopt);
    if (log.config().remote_storage && log.start_offset() > 0 && raises_.size() < kMostRaises) {
      raises_.push_back({now, log.start_offset(), log.size_bytes(), before});
      if (lowering) raises_.back().before_lowering = lowering->before;
    }
  }
  if (!lowering_ && before.keeps_more_than(retention)) lowering_ = {now, before};
  trim(log.purged_until());
}

void RemovalWatch::on_stored(const Removals& removals) {
  marked_ = std::max(marked_, removals.trimmed);
  raises_.erase(raises_.begin(), raises_.begin() + std::ssize(removals.raises));
}

}  // namespace tributary::archive
