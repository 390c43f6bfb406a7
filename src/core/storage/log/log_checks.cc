// The invariants of a log.
#include <algorithm>

#include "log/log_impl.h"
#include "tributary/base/assert.h"

namespace tributary::storage {

void Log::Impl::check_invariants() const {
  if (in_doubt || closed) return;
  TRIBUTARY_ASSERT(recovery_point <= end_offset, "{} is synced beyond its end", *directory);
  TRIBUTARY_ASSERT(first_dirty <= end_offset, "{} is clean beyond its end", *directory);
  TRIBUTARY_ASSERT(active->written_back <= active->size, "{}", *directory);
  TRIBUTARY_ASSERT(active->aborted_count == 0 || active->txn_index, "{}", *directory);
  TRIBUTARY_ASSERT(torn_tail || !torn_batches, "{}", *directory);
  TRIBUTARY_ASSERT(std::ranges::is_sorted(snapshots), "{}", *directory);
  TRIBUTARY_ASSERT(std::ranges::count(staged, true, &StagedBatch::has_undo) == std::ssize(undo));
  TRIBUTARY_ASSERT(staged_copies.size() <= staged.size());
  TRIBUTARY_ASSERT(!directory_pending || directory_pending.use_count() > 1, "no sync would include {}",
                   *directory);
  for (const auto& segment : in_use) TRIBUTARY_ASSERT(std::ranges::count(*sealed, segment) == 1);
  const std::vector<EpochEntry>& known = epochs.entries();
  for (size_t i = 1; i < known.size(); ++i) {
    TRIBUTARY_ASSERT(known[i - 1].epoch < known[i].epoch, "{}", *directory);
    TRIBUTARY_ASSERT(known[i - 1].start_offset < known[i].start_offset, "{}", *directory);
  }
}

void Log::check_invariants() const {
  const Impl& log = *impl_;
  if (log.in_doubt || log.closed) return;
  log.check_invariants();
  log.producers.check_invariants();
  TRIBUTARY_ASSERT(0 <= log.start_offset && log.start_offset <= log.end_offset);
  TRIBUTARY_ASSERT(log.checkpointed_recovery <= log.recovery_point);
  TRIBUTARY_ASSERT(log.lent_below <= log.end_offset);
  const ActiveSegment& active = *log.active;
  TRIBUTARY_ASSERT(active.size == 0 || (active.base < log.end_offset && active.fits(log.end_offset - 1)));
  TRIBUTARY_ASSERT(active.offsets.count() == 0 || active.offsets.last().position < active.size);
  TRIBUTARY_ASSERT(active.times.count() == 0 || active.times.last().offset < log.end_offset);
  Offset next = active.base;
  for (size_t i = log.sealed->size(); i-- > 0; next = (*log.sealed)[i]->base)
    TRIBUTARY_ASSERT((*log.sealed)[i]->base < next);
  TRIBUTARY_ASSERT(next <= log.start_offset, "no segment has the log start");
  log.producers.for_each([&](int64_t, const ProducerEntry& entry) {
    TRIBUTARY_ASSERT(entry.batch_count == 0 || entry.last_batch()->last_offset < log.next_offset());
    TRIBUTARY_ASSERT(entry.txn_first_offset < 0 ||
                     log.producers.first_unstable(INT64_MAX) <= entry.txn_first_offset);
  });
}

}  // namespace tributary::storage
