#include "tributary/archive/object_checks.h"

#include <fmt/format.h>

#include "tributary/archive/aborted_transactions.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

std::set<Offset> abort_markers_in(std::span<const storage::AbortedTransaction> aborted) {
  std::set<Offset> markers;
  for (const storage::AbortedTransaction& one : aborted) markers.insert(one.last_offset);
  return markers;
}

tl::unexpected<Error> lacks_abort(std::string_view key, Offset marker) {
  return fail(Errc::kCorruption, fmt::format("the .txnindex of {} is missing or corrupt: it does not list "
                                             "the transaction that was aborted at offset {}",
                                             key, marker));
}

// Takes the producer of a marker out of `open`. Fails if the marker aborts its records and is not in
// `indexed`.
Status check_marker(std::string_view key, const wire::BatchView& marker, const std::set<Offset>& indexed,
                    std::set<ProducerId>& open) {
  const bool is_unknown_abort = open.erase(marker.producer_id()) > 0 &&
                                !indexed.contains(marker.last_offset()) &&
                                control_type_of(marker) == wire::ControlType::kAbort;
  return is_unknown_abort ? lacks_abort(key, marker.last_offset()) : Status{};
}

// Returns the object that continues the log right behind this one.
std::optional<SegmentObject> successor_of(const Timeline& timeline, const Piece& piece) {
  const Piece* next = timeline.find(piece.until);
  const bool follows =
      next != nullptr && next->object.first == piece.object.next && next->from == piece.object.next;
  return follows ? std::optional(next->object) : std::nullopt;
}

}  // namespace

Status check_length(std::string_view key, const SegmentObject& object, ByteView content) {
  Offset next = object.first;
  for (size_t position = 0; position < content.size();) {
    const auto batch = wire::BatchView::parse(content.subspan(position));
    if (!batch || batch->last_offset() < next || batch->last_offset() >= object.next)
      return fail(Errc::kCorruption, fmt::format("{} is corrupt at position {}", key, position));
    next = batch->next_offset();
    position += batch->size();
  }
  if (next == object.next) return {};
  return fail(Errc::kCorruption, fmt::format("{} is corrupt: it ends after {} bytes, and is missing {}", key,
                                             content.size(), to_string(OffsetRange{next, object.next})));
}

Result<std::set<ProducerId>> check_aborted(std::string_view key, ByteView batches,
                                           std::span<const storage::AbortedTransaction> aborted) {
  const std::set<Offset> markers = abort_markers_in(aborted);
  std::set<ProducerId> open;
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    if (!batch->is_transactional() || batch->record_count() == 0) continue;
    if (batch->is_control()) {
      TRIBUTARY_TRY(check_marker(key, *batch, markers, open));
    } else {
      open.insert(batch->producer_id());
    }
  }
  return open;
}

Status check_aborted_later(std::string_view key, Offset end,
                           std::span<const storage::AbortedTransaction> aborted,
                           std::span<const storage::AbortedTransaction> of_next_object) {
  const std::set<Offset> markers = abort_markers_in(aborted);
  for (const storage::AbortedTransaction& later : of_next_object) {
    if (later.first_offset < end && !markers.contains(later.last_offset))
      return lacks_abort(key, later.last_offset);
  }
  return {};
}

Status check_markers_later(std::string_view key, std::set<ProducerId> open,
                           std::span<const storage::AbortedTransaction> aborted, ByteView next_batches) {
  const std::set<Offset> markers = abort_markers_in(aborted);
  while (const auto batch = wire::BatchView::parse(next_batches)) {
    next_batches = next_batches.subspan(batch->size());
    if (batch->is_control() && batch->is_transactional())
      TRIBUTARY_TRY(check_marker(key, *batch, markers, open));
  }
  return {};
}

Status check_txn_index(ObjectStore& store, const std::string& prefix, const Timeline& timeline,
                       const Piece& piece, ByteView batches,
                       std::span<const storage::AbortedTransaction> aborted) {
  // Transactions are short, and all of them are usually committed.
  constexpr uint64_t kLookAhead = 256 << 10;
  const std::string key = piece.object.key(prefix);
  const std::optional<SegmentObject> successor = successor_of(timeline, piece);
  TRIBUTARY_ASSIGN(const auto open, check_aborted(key, batches, aborted));
  // Before a cut, find_aborted() goes by the markers.
  if (open.empty() || !successor || witnesses_of(timeline, piece).has_cut) return {};
  if (!successor->has_txn_index) {
    TRIBUTARY_ASSIGN(const auto next, store.get(successor->key(prefix), 0, kLookAhead));
    return check_markers_later(key, open, aborted, next);
  }
  TRIBUTARY_ASSIGN(const auto index, store.get(successor->txn_index_key(prefix), 0, UINT64_MAX));
  // The two indexes may be of logs that differ from the next epoch on.
  std::vector<storage::AbortedTransaction> later = storage::decode_txn_index(index);
  const Offset shared_until = timeline.next_epoch_start(piece.until);
  std::erase_if(later, [shared_until](const auto& one) { return one.last_offset >= shared_until; });
  return check_aborted_later(key, piece.until, aborted, later);
}

}  // namespace tributary::archive
