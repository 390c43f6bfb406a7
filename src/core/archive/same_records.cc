#include "same_records.h"

#include <algorithm>

#include "tributary/wire/inflated.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

// Returns whether `whole` has each record of `part`.
Result<bool> has_records_of(const wire::BatchView& whole, const wire::BatchView& part, size_t batch_limit) {
  if (whole.base_offset() != part.base_offset() || whole.is_control() != part.is_control()) return false;
  if (whole.stored_crc() == part.stored_crc() && std::ranges::equal(whole.payload(), part.payload()))
    return true;
  TRIBUTARY_ASSIGN(const auto whole_plain, wire::Inflated::of(whole, {batch_limit}));
  TRIBUTARY_ASSIGN(const auto part_plain, wire::Inflated::of(part, {batch_limit, wire::IfLarge::kOverdraw}));
  wire::RecordIterator candidates(whole_plain.bytes(), whole.record_count()),
      records(part_plain.bytes(), part.record_count());
  while (const auto record = records.next()) {
    auto same = candidates.next();
    while (same && same->offset_delta < record->offset_delta) same = candidates.next();
    if (!same || same->offset_delta != record->offset_delta ||
        wire::timestamp_of(whole, *same) != wire::timestamp_of(part, *record) ||
        !std::ranges::equal(same->body(), record->body()))
      return false;
  }
  return records.at_end();
}

// Reads the batches of a timeline forward, with one object in memory.
class StoredBatches {
 public:
  StoredBatches(ObjectStore& store, const PartitionAddress& address, const Timeline& timeline)
      : store_(store), address_(address), timeline_(timeline) {}

  // Returns the batch with `offset`, or else a later one or null. It is valid until the next call.
  Result<std::optional<wire::BatchView>> find(Offset offset) {
    const Piece* piece = timeline_.find(offset);
    if (piece == nullptr) return std::nullopt;
    if (piece != loaded_) {
      TRIBUTARY_ASSIGN(content_, read_segment(store_, address_, piece->object, piece->from, piece->until));
      rest_ = content_.batches;
      loaded_ = piece;
    }
    while (!rest_.empty()) {
      TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(rest_));
      if (batch.last_offset() >= offset) return batch;
      rest_ = rest_.subspan(batch.size());
    }
    return std::nullopt;
  }

 private:
  ObjectStore& store_;
  const PartitionAddress& address_;
  const Timeline& timeline_;
  const Piece* loaded_ = nullptr;
  SegmentContent content_;
  ByteView rest_;  // of `content_`
};

}  // namespace

Result<size_t> size_of_same_records(ByteView batches, ObjectStore& store, const PartitionAddress& address,
                                    const Timeline& timeline, size_t batch_limit) {
  StoredBatches others(store, address, timeline);
  size_t size = 0;
  while (size < batches.size()) {
    TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(batches.subspan(size)));
    // Markers make no rows, and a restore adds those that the archive lacks.
    if (!batch.is_control()) {
      TRIBUTARY_ASSIGN(const auto other, others.find(batch.last_offset()));
      if (!other) break;
      TRIBUTARY_ASSIGN(const bool is_same, has_records_of(*other, batch, batch_limit));
      if (!is_same) break;
    }
    size += batch.size();
  }
  return size;
}

}  // namespace tributary::archive
