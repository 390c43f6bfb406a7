#include "segment/segment_loader.h"

#include <algorithm>

#include "fs/segment_name.h"
#include "segment/batch_scanner.h"
#include "segment/transaction_index.h"

namespace tributary::storage {

namespace {

constexpr size_t kScanChunk = 1 << 20;
// A missing index counts as empty if the segment is so small that it needs no index entry.
Result<std::vector<uint8_t>> read_index(const SegmentPlaceInfo& place, Offset base, std::string_view suffix,
                                        uint64_t segment_size) {
  const std::string path = segment_path(*place.directory, base, suffix);
  auto file = place.fs.open(path, OpenMode::kRead);
  if (!file && file.error().code == Errc::kNotFound) {
    if (segment_size <= static_cast<uint64_t>(place.index_interval_bytes)) return std::vector<uint8_t>{};
    return fail(Errc::kCorruption, path + " is missing");
  }
  if (!file) return tl::unexpected<Error>(file.error());
  TRIBUTARY_ASSIGN(const uint64_t size, (*file)->size());
  if (size > segment_size + kTimeEntrySize)
    return fail(Errc::kCorruption, path + " is larger than its segment");
  std::vector<uint8_t> bytes(size);
  TRIBUTARY_ASSIGN(const size_t got, (*file)->read_at(0, bytes, ReadMode::kBlocking));
  bytes.resize(got);
  return bytes;
}

Status open_txn_index(const SegmentPlaceInfo& place, ActiveSegment& segment) {
  const std::string path = segment_path(*place.directory, segment.base, kTxnIndexSuffix);
  auto file = place.fs.open(path, OpenMode::kReadWrite);
  if (!file && file.error().code == Errc::kNotFound) return {};
  if (!file) return tl::unexpected<Error>(file.error());
  TRIBUTARY_ASSIGN(const uint64_t size, (*file)->size());
  segment.txn_index = std::move(*file);
  segment.aborted_count = size / kTxnEntrySize;
  return {};
}

Result<LoadedSegment> open_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now) {
  TRIBUTARY_ASSIGN(std::shared_ptr<File> file,
                   place.fs.open(segment_path(*place.directory, base, kLogSuffix), OpenMode::kReadWrite));
  LoadedSegment loaded;
  TRIBUTARY_ASSIGN(loaded.file_size, file->size());
  loaded.segment = std::make_unique<ActiveSegment>(base, std::move(file), now);
  loaded.next_offset = base;
  return loaded;
}

Status read_first_timestamp(ActiveSegment& segment) {
  if (segment.size == 0) return {};
  BatchScanner scanner(*segment.log, 0, segment.size, BatchScanner::Depth::kHeaders, ReadMode::kBlocking,
                       wire::kBatchHeaderSize);
  TRIBUTARY_ASSIGN(const auto first, scanner.next());
  segment.first_timestamp = first->header.max_timestamp;
  return {};
}

// The CRC does not cover the base offset. A batch that skips offsets has a wrong one if what follows it
// begins just where the batch would end without the skip.
Result<bool> has_wrong_offset(const BatchScanner::Item& item, const LoadedSegment& before,
                              Offset synced_end) {
  const Offset skipped = item.header.base_offset - before.next_offset;
  if (skipped == 0) return false;
  BatchScanner rest(*before.segment->log, item.position + item.header.size, before.file_size,
                    BatchScanner::Depth::kHeaders, ReadMode::kBlocking, wire::kBatchHeaderSize);
  const auto next = rest.next();
  if (!next && next.error().code != Errc::kCorruption) return tl::unexpected<Error>(next.error());
  const Offset follows = next && *next ? (*next)->header.base_offset : synced_end;
  return follows == item.header.last_offset + 1 - skipped;
}

// Of the batches with records, from `position` up to the one with the offset `last`.
Result<TimestampMs> largest_timestamp(const File& log, uint64_t position, uint64_t size, Offset last) {
  BatchScanner scanner(log, position, size, BatchScanner::Depth::kHeaders, ReadMode::kBlocking,
                       BatchScanner::kSmallChunk);
  TimestampMs largest = kNoTimestamp;
  while (true) {
    TRIBUTARY_ASSIGN(const auto item, scanner.next());
    if (!item || item->header.base_offset > last) return largest;
    if (item->header.record_count > 0) largest = std::max(largest, item->header.max_timestamp);
  }
}

}  // namespace

Status find_max_timestamp(ActiveSegment& segment) {
  const TimeEntry last = segment.times.last();
  segment.max_timestamp = last.timestamp;
  segment.max_timestamp_offset = last.timestamp < 0 ? -1 : last.offset;
  BatchScanner scanner(*segment.log, segment.offsets.floor_position(last.offset), segment.size,
                       BatchScanner::Depth::kHeaders, ReadMode::kBlocking, BatchScanner::kSmallChunk);
  while (true) {
    TRIBUTARY_ASSIGN(const auto item, scanner.next());
    if (!item) return {};
    if (item->header.record_count == 0 || item->header.max_timestamp <= segment.max_timestamp) continue;
    segment.max_timestamp = item->header.max_timestamp;
    segment.max_timestamp_offset = item->header.last_offset;
  }
}

Result<LoadedSegment> load_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now) {
  TRIBUTARY_ASSIGN(LoadedSegment loaded, open_segment(place, base, now));
  ActiveSegment& segment = *loaded.segment;
  TRIBUTARY_ASSIGN(auto offset_bytes, read_index(place, base, kOffsetIndexSuffix, loaded.file_size));
  TRIBUTARY_ASSIGN(auto time_bytes, read_index(place, base, kTimeIndexSuffix, loaded.file_size));
  auto offsets = OffsetIndex::decode(base, std::move(offset_bytes), loaded.file_size);
  auto times = TimeIndex::decode(base, std::move(time_bytes));
  if (!offsets || !times) return fail(Errc::kCorruption, "the indexes do not fit the segment");
  segment.offsets = std::move(*offsets);
  segment.times = std::move(*times);
  segment.size = loaded.file_size;
  segment.indexes_written =
      segment.times.count() > 0 && place.fs.exists(segment_path(*place.directory, base, kOffsetIndexSuffix));
  segment.written_back = loaded.file_size;
  const uint64_t last_entry = segment.offsets.last().position;
  segment.bytes_since_entry = segment.size - last_entry;
  BatchScanner tail(*segment.log, last_entry, segment.size, BatchScanner::Depth::kHeaders,
                    ReadMode::kBlocking, BatchScanner::kSmallChunk);
  while (true) {
    TRIBUTARY_ASSIGN(const auto item, tail.next());
    if (!item) break;
    if (item->header.base_offset < loaded.next_offset || !segment.fits(item->header.last_offset)) {
      return fail(Errc::kCorruption, "the offsets of the segment's tail do not increase");
    }
    loaded.next_offset = item->header.last_offset + 1;
    loaded.last_epoch = item->header.leader_epoch;
  }
  if (segment.times.last().offset >= loaded.next_offset && segment.times.count() > 0) {
    return fail(Errc::kCorruption, "the time index extends past the end of the segment");
  }
  TRIBUTARY_TRY(find_max_timestamp(segment));
  TRIBUTARY_TRY(read_first_timestamp(segment));
  TRIBUTARY_TRY(open_txn_index(place, segment));
  if (segment.aborted_count == 0) return loaded;
  TRIBUTARY_ASSIGN(const AbortedEntry last,
                   read_aborted(*segment.txn_index, segment.aborted_count - 1, ReadMode::kBlocking));
  if (last.last_offset >= loaded.next_offset)
    return fail(Errc::kCorruption, "the transaction index extends past the end of the segment");
  return loaded;
}

Result<LoadedSegment> scan_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now,
                                   const OnBatch& on_batch, Offset synced_end) {
  TRIBUTARY_ASSIGN(LoadedSegment loaded, open_segment(place, base, now));
  ActiveSegment& segment = *loaded.segment;
  BatchScanner scanner(*segment.log, 0, loaded.file_size, BatchScanner::Depth::kWhole, ReadMode::kBlocking,
                       kScanChunk);
  while (true) {
    const auto item = scanner.next();
    if (!item && item.error().code == Errc::kCorruption) break;
    if (!item) return tl::unexpected<Error>(item.error());
    if (!*item) break;
    const BatchHeader& header = (*item)->header;
    if (header.base_offset < loaded.next_offset || !segment.fits(header.last_offset)) break;
    TRIBUTARY_ASSIGN(const bool is_misplaced, has_wrong_offset(**item, loaded, synced_end));
    if (is_misplaced) break;
    const auto batch = wire::BatchView::parse((*item)->bytes);
    if (!batch || !batch->crc_matches()) {
      loaded.crc_failed = true;
      break;
    }
    segment.note_batch(header, place.index_interval_bytes);
    loaded.next_offset = header.last_offset + 1;
    TRIBUTARY_TRY(on_batch(segment, header, (*item)->bytes));
  }
  segment.written_back = segment.size;
  return loaded;
}

Result<LoadedSegment> load_or_scan_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now) {
  auto loaded = load_segment(place, base, now);
  if (loaded || loaded.error().code != Errc::kCorruption) return loaded;
  TRIBUTARY_ASSIGN(LoadedSegment scanned,
                   scan_segment(place, base, now, [](auto&, const auto&, ByteView) { return Status{}; }));
  TRIBUTARY_TRY(open_txn_index(place, *scanned.segment));
  return scanned;
}

Result<std::shared_ptr<Segment>> load_sealed(const SegmentPlaceInfo& place, Offset base) {
  auto segment = std::make_shared<Segment>(place.fs, place.directory, base);
  TRIBUTARY_ASSIGN(const auto log, place.fs.open(segment->path(SegmentPart::kLog), OpenMode::kRead));
  TRIBUTARY_ASSIGN(segment->size, log->size());
  const bool needs_indexes = segment->size > static_cast<uint64_t>(place.index_interval_bytes);
  const auto offsets = place.fs.open(segment->path(SegmentPart::kOffsetIndex), OpenMode::kRead);
  const auto times = place.fs.open(segment->path(SegmentPart::kTimeIndex), OpenMode::kRead);
  if ((!offsets && needs_indexes) || !times)
    return fail(Errc::kCorruption, "a sealed segment lacks an index");
  if (offsets) {
    TRIBUTARY_ASSIGN(const OffsetEntry last, last_offset_entry(**offsets, base));
    TRIBUTARY_ASSIGN(const uint64_t index_size, (*offsets)->size());
    const bool fits =
        index_size == 0 || (last.offset >= base && last.position < segment->size && last.position > 0);
    if (!fits) return fail(Errc::kCorruption, "an offset index does not fit its segment");
  }
  TRIBUTARY_ASSIGN(const TimeEntry largest, last_time_entry(**times, base));
  if (largest.offset < base) return fail(Errc::kCorruption, "a time index does not fit its segment");
  segment->max_timestamp = largest.timestamp;
  segment->max_timestamp_offset = largest.timestamp < 0 ? -1 : largest.offset;
  if (auto aborted = place.fs.open(segment->path(SegmentPart::kTxnIndex), OpenMode::kRead)) {
    TRIBUTARY_ASSIGN(const uint64_t size, (*aborted)->size());
    segment->aborted_count = size / kTxnEntrySize;
  }
  return segment;
}

Result<bool> has_right_max_timestamp(const Segment& segment) {
  TRIBUTARY_ASSIGN(const auto log, segment.open(SegmentPart::kLog, ReadMode::kBlocking));
  const auto index = segment.open(SegmentPart::kOffsetIndex, ReadMode::kBlocking);
  segment.release_files();
  const OffsetEntry first{segment.base, 0};
  const OffsetEntry last = index ? last_offset_entry(**index, segment.base).value_or(first) : first;
  auto largest = largest_timestamp(*log, last.position, segment.size, INT64_MAX);
  if (largest && *largest < segment.max_timestamp) {
    const Offset named = segment.max_timestamp_offset;
    const OffsetEntry near =
        index ? floor_offset_in_file(**index, segment.base, named, ReadMode::kBlocking).value_or(first)
              : first;
    largest = largest_timestamp(*log, near.position, segment.size, named);
  }
  if (largest) return *largest == segment.max_timestamp;
  if (largest.error().code == Errc::kCorruption) return true;  // new indexes would end at the damage
  return tl::unexpected<Error>(largest.error());
}

Result<Offset> end_of_sealed(const Segment& segment) {
  TRIBUTARY_ASSIGN(const auto log, segment.open(SegmentPart::kLog, ReadMode::kBlocking));
  OffsetEntry last{segment.base, 0};
  if (const auto index = segment.open(SegmentPart::kOffsetIndex, ReadMode::kBlocking))
    last = last_offset_entry(**index, segment.base).value_or(last);
  segment.release_files();
  BatchScanner tail(*log, last.position, segment.size, BatchScanner::Depth::kHeaders, ReadMode::kBlocking,
                    BatchScanner::kSmallChunk);
  Offset end = last.offset;
  while (true) {
    const auto item = tail.next();
    if (!item && item.error().code != Errc::kCorruption) return tl::unexpected<Error>(item.error());
    if (!item || !*item) return end;
    end = (*item)->header.last_offset + 1;
  }
}

}  // namespace tributary::storage
