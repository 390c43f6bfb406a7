#include "tributary/archive/timeline.h"

#include <algorithm>

#include "tributary/archive/succession.h"

namespace tributary::archive {

Timeline Timeline::of(const SegmentListing& stored, LeaderEpoch leader) {
  const Lineage lineage(stored.epochs, leader);
  Timeline timeline;
  timeline.leader_ = lineage.leader();
  for (const SegmentObject& object : stored.objects) {
    const Lineage::Shared shared = lineage.shared_with(object.epoch);
    if (shared.epoch <= leader && object.first < shared.until) timeline.add(object, shared);
  }
  for (const Deletion& deletion : stored.deletions) {
    const Offset until = std::min(deletion.until, lineage.shared_with(deletion.epoch).until);
    timeline.deleted_until_ = std::max(timeline.deleted_until_, until);
  }
  return timeline;
}

Timeline Timeline::of_log(SegmentListing stored, const Epochs& epochs) {
  stored.epochs.merge(unmarked_epochs(stored, epochs));
  return of(stored);
}

void Timeline::add(const SegmentObject& object, const Lineage::Shared& shared) {
  if (shared.epoch < last_epoch_) return;
  const Offset from = shared.epoch == last_epoch_ ? std::max(object.first, end()) : object.first;
  const Offset until = std::min(object.next, shared.until);
  if (from >= until) return;
  while (!pieces_.empty() && pieces_.back().from >= from) pieces_.pop_back();
  if (!pieces_.empty()) pieces_.back().until = std::min(end(), from);
  pieces_.push_back({object, from, until});
  last_epoch_ = shared.epoch;
}

void Timeline::drop_before(Offset offset) {
  std::erase_if(pieces_, [offset](const Piece& piece) { return piece.until <= offset; });
  if (!pieces_.empty()) pieces_.front().from = std::max(pieces_.front().from, offset);
}

const Piece* Timeline::find(Offset offset) const {
  const auto at = std::ranges::upper_bound(pieces_, offset, {}, &Piece::until);
  return at == pieces_.end() ? nullptr : &*at;
}

const Piece* Timeline::find_time(TimestampMs timestamp) const {
  const auto at =
      std::ranges::find_if(pieces_, [&](const Piece& piece) { return piece.object.latest >= timestamp; });
  return at == pieces_.end() ? nullptr : &*at;
}

}  // namespace tributary::archive
