#include "tributary/archive/timeline.h"

#include <algorithm>

#include "tributary/archive/succession.h"
#include "tributary/base/assert.h"

namespace tributary::archive {

Timeline Timeline::of(const SegmentListing& stored, LeaderEpoch leader) {
  const Lineage lineage(stored.epochs, leader);
  Timeline timeline;
  timeline.leader_ = lineage.leader();
  timeline.epoch_ends_ = lineage.epoch_ends();
  for (const auto& [epoch, start] : stored.epochs) timeline.epoch_starts_.insert(start.offset);
  for (const SegmentObject& object : stored.objects) {
    const Lineage::Shared shared = lineage.shared_with(object.epoch);
    if (shared.epoch <= leader && object.first < shared.until) timeline.add(object, shared);
    if (shared.until < object.next) timeline.cuts_.insert(shared.until);
  }
  const auto end_of = [&](const std::set<Deletion>& deletions) {
    Offset end = 0;
    for (const Deletion& one : deletions)
      end = std::max(end, std::min(one.until, lineage.shared_with(one.epoch).until));
    return end;
  };
  timeline.deleted_until_ = end_of(stored.deletions);
  timeline.trimmed_until_ = end_of(stored.trims);
  timeline.index_times();
  timeline.check_invariants();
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
  index_times();
}

void Timeline::inherit(const Timeline& earlier, const std::shared_ptr<const std::string>& folder,
                       Offset until) {
  std::vector<Piece> all;
  for (Piece piece : earlier.pieces_) {
    if (piece.from >= until) break;
    piece.until = std::min(piece.until, until);
    if (!piece.object.folder) piece.object.folder = folder;
    all.push_back(std::move(piece));
  }
  pieces_.insert(pieces_.begin(), all.begin(), all.end());
  trimmed_until_ = std::max(trimmed_until_, std::min(earlier.trimmed_until(), until));
  epoch_starts_.insert(earlier.epoch_starts_.begin(), earlier.epoch_starts_.lower_bound(until));
  cuts_.insert(earlier.cuts_.begin(), earlier.cuts_.lower_bound(until));
  index_times();
  check_invariants();
}

void Timeline::index_times() {
  latest_.clear();
  for (const Piece& piece : pieces_)
    latest_.push_back(std::max(piece.object.latest, latest_.empty() ? 0 : latest_.back()));
}

void Timeline::check_invariants() const {
  Offset end = 0;
  for (const Piece& piece : pieces_) {
    TRIBUTARY_ASSERT(std::max(end, piece.object.first) <= piece.from && piece.from < piece.until &&
                         piece.until <= piece.object.next,
                     "the piece {} to {} is out of order, or outside of its object", piece.from, piece.until);
    end = piece.until;
  }
}

const Piece* Timeline::find(Offset offset) const {
  const auto at = std::ranges::upper_bound(pieces_, offset, {}, &Piece::until);
  return at == pieces_.end() ? nullptr : &*at;
}

bool Timeline::has_hole(Offset from, Offset until) const {
  for (const Piece* piece = find(from); piece != nullptr; piece = find(from)) {
    if (piece->from > from) return true;
    from = piece->until;
  }
  return from < until;
}

const Piece* Timeline::find_before(Offset offset) const {
  const auto at = std::ranges::upper_bound(pieces_, offset, {}, &Piece::until);
  return at == pieces_.begin() ? nullptr : &*std::prev(at);
}

const Piece* Timeline::find_time(TimestampMs timestamp) const {
  const auto at = std::ranges::lower_bound(latest_, timestamp);
  return at == latest_.end() ? nullptr : &pieces_[static_cast<size_t>(at - latest_.begin())];
}

std::optional<storage::EpochEndOffset> Timeline::end_offset_for_epoch(LeaderEpoch asked) const {
  const auto later = epoch_ends_.upper_bound(asked);
  if (asked >= leader_ || later == epoch_ends_.begin()) return std::nullopt;
  return storage::EpochEndOffset{std::prev(later)->first, std::prev(later)->second};
}

Offset Timeline::next_epoch_start(Offset offset) const {
  const auto at = epoch_starts_.lower_bound(offset);
  return at == epoch_starts_.end() ? INT64_MAX : *at;
}

Offset Timeline::next_cut(Offset offset) const {
  const auto at = cuts_.lower_bound(offset);
  return at == cuts_.end() ? INT64_MAX : *at;
}

namespace {

// Lists more and more of the partition, which may have years of objects before the one with this offset.
Result<std::optional<Piece>> find_piece(ObjectStore& store, const PartitionAddress& address, Offset offset) {
  for (Offset back = 1 << 12;; back = back > offset / 16 ? offset : back * 16) {
    const Offset from = offset - std::min(back, offset);
    TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(store, address, from));
    const Timeline timeline = Timeline::of(stored);
    const Piece* piece = timeline.find(offset);
    if (piece != nullptr && piece->from <= offset) return *piece;
    if (from == 0) return std::nullopt;
  }
}

}  // namespace

Result<std::vector<uint8_t>> read_producers(ObjectStore& store, const PartitionAddress& address,
                                            Offset offset) {
  TRIBUTARY_ASSIGN(const auto before, find_piece(store, address, offset - 1));
  if (!before) return std::vector<uint8_t>{};
  auto snapshot = store.get(address.prefix() + before->object.snapshot_name(), 0, UINT64_MAX);
  if (!snapshot && snapshot.error().code == Errc::kNotFound) return std::vector<uint8_t>{};
  return snapshot;
}

}  // namespace tributary::archive
