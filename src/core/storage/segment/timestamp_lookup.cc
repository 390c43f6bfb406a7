#include "segment/timestamp_lookup.h"

#include <algorithm>

#include "segment/batch_scanner.h"
#include "segment/index_table.h"
#include "segment/read_exactly.h"
#include "tributary/wire/inflated.h"

namespace tributary::storage {

namespace {

Result<std::vector<uint8_t>> read_batch(const File& log, const BatchScanner::Item& item, ReadMode mode) {
  std::vector<uint8_t> bytes(item.header.size);
  TRIBUTARY_TRY(read_exactly(log, item.position, bytes, mode));
  return bytes;
}

}  // namespace

Result<uint64_t> TimestampLookup::State::search_start(size_t i, ReadMode mode) const {
  if (view.is_active(i)) return active_search_from;
  const Segment& sealed = *(*view.sealed)[i];
  const auto index = sealed.open(SegmentPart::kTimeIndex, mode);
  if (!index && index.error().code != Errc::kNotFound) return tl::unexpected<Error>(index.error());
  Offset after = from;
  if (index) {
    TRIBUTARY_ASSIGN(const TimeEntry entry, floor_time_in_file(**index, sealed.base, timestamp, mode));
    after = std::max(after, entry.offset);
  }
  return view.search_start(i, after, mode);
}

Result<std::optional<OffsetAndTimestamp>> TimestampLookup::State::search_batch(ByteView bytes,
                                                                               ReadMode mode) const {
  TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(bytes));
  if (!batch.crc_matches()) return fail(Errc::kCorruption, "a batch has a bad CRC");
  // One request can look up many partitions.
  constexpr size_t kMostWithoutBlocking = 128 << 10;
  const bool may_block = mode == ReadMode::kBlocking;
  const auto plain = wire::Inflated::of(batch, {may_block ? inflated_limit : kMostWithoutBlocking});
  if (!plain && !may_block && plain.error().code == Errc::kTooLarge)
    return fail(Errc::kWouldBlock, "the decompression takes long");
  if (!plain) return tl::unexpected<Error>(plain.error());
  wire::RecordIterator records(plain->bytes(), batch.record_count());
  while (const auto record = records.next()) {
    const TimestampMs at = wire::timestamp_of(batch, *record);
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (at >= timestamp && offset >= from && offset < upto) {
      return OffsetAndTimestamp{offset, at, batch.leader_epoch()};
    }
  }
  return std::nullopt;
}

Result<std::optional<OffsetAndTimestamp>> TimestampLookup::State::search(size_t i, ReadMode mode) const {
  TRIBUTARY_ASSIGN(const uint64_t start, search_start(i, mode));
  auto found = search_from(i, start, mode);
  // The index may be damaged. Then search without it.
  if (!found && found.error().code == Errc::kCorruption && start > 0) found = search_from(i, 0, mode);
  return found;
}

Result<std::optional<OffsetAndTimestamp>> TimestampLookup::State::search_from(size_t i, uint64_t start,
                                                                              ReadMode mode) const {
  TRIBUTARY_ASSIGN(const auto log, view.log_file(i, mode));
  BatchScanner scanner(*log, start, view.end_of(i), BatchScanner::Depth::kHeaders, mode,
                       BatchScanner::kSmallChunk);
  while (true) {
    TRIBUTARY_ASSIGN(const auto item, scanner.next());
    if (!item || item->header.base_offset >= upto) return std::nullopt;
    if (item->header.max_timestamp < timestamp || item->header.last_offset < from) continue;
    TRIBUTARY_ASSIGN(const auto bytes, read_batch(*log, *item, mode));
    TRIBUTARY_ASSIGN(const auto found, search_batch(bytes, mode));
    if (found) return found;
  }
}

Result<OffsetAndTimestamp> TimestampLookup::execute(ReadMode mode) {
  const State& state = *state_;
  const size_t last = state.only_segment ? state.segment + 1 : state.view.segment_count();
  for (size_t i = state.segment; i < last && state.view.base_of(i) < state.upto; ++i) {
    const TimestampMs largest =
        state.view.is_active(i) ? state.active_max_timestamp : (*state.view.sealed)[i]->max_timestamp;
    if (largest < state.timestamp) continue;
    TRIBUTARY_ASSIGN(const auto found, state.search(i, mode));
    if (found) return *found;
  }
  return OffsetAndTimestamp{};
}

}  // namespace tributary::storage
