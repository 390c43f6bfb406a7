#include "tributary/storage/stored_segment.h"

#include "fs/segment_name.h"
#include "fs/whole_file.h"
#include "segment/producer_snapshot.h"
#include "segment/read_plan.h"
#include "segment/segment_loader.h"
#include "segment/timestamp_lookup.h"
#include "segment/transaction_index.h"

namespace tributary::storage {

namespace {

constexpr int32_t kStoredIndexInterval = 16 << 10;

// The view has no active segment file, and its active part stays empty.
LogView view_of(std::shared_ptr<const SegmentList> segments, Offset next) {
  LogView view;
  view.sealed = std::move(segments);
  view.active_base = next;
  return view;
}

// Reads share this object, so the files exist as long as a read needs them.
struct KeptSegments {
  SegmentList list;
  std::shared_ptr<const void> keeper;
};

}  // namespace

Result<std::shared_ptr<const StoredSegment>> StoredSegment::create(FileSystem& fs,
                                                                   const std::string& directory,
                                                                   ByteView batches, Offset next,
                                                                   ByteView txn_index,
                                                                   std::shared_ptr<const void> keeper) {
  TRIBUTARY_ASSIGN(const wire::BatchView first, wire::BatchView::parse(batches));
  const Offset base = first.base_offset();
  TRIBUTARY_TRY(fs.create_directories(directory));
  TRIBUTARY_TRY(write_whole(fs, segment_path(directory, base, kLogSuffix), batches));
  if (!txn_index.empty())
    TRIBUTARY_TRY(write_whole(fs, segment_path(directory, base, kTxnIndexSuffix), txn_index));
  auto shared_directory = std::make_shared<const std::string>(directory);
  TRIBUTARY_ASSIGN(const LoadedSegment loaded,
                   scan_segment({fs, shared_directory, kStoredIndexInterval}, base, 0,
                                [](const auto&, const auto&, ByteView) { return Status{}; }));
  ActiveSegment& segment = *loaded.segment;
  if (segment.size != batches.size() || loaded.next_offset > next)
    return fail(Errc::kCorruption, fmt::format("the batch at position {} is corrupt", segment.size));
  segment.aborted_count = txn_index.size() / kTxnEntrySize;
  TRIBUTARY_TRY(segment.write_indexes(fs, directory));
  auto kept = std::make_shared<const KeptSegments>(
      KeptSegments{{segment.seal(fs, std::move(shared_directory))}, std::move(keeper)});
  std::shared_ptr<const SegmentList> list(kept, &kept->list);
  return std::shared_ptr<const StoredSegment>(new StoredSegment(std::move(list), loaded.next_offset, next));
}

Result<ReadPlan> StoredSegment::plan_read(const ReadRequest& request, Offset upper_bound) const {
  if (request.offset >= next_) return fail(Errc::kOutOfRange, fmt::format("the segment ends at {}", next_));
  auto state = std::make_shared<ReadPlan::State>();
  state->request = request;
  state->view = view_of(segments_, next_);
  state->bound = state->committed = std::min(upper_bound, next_);
  return ReadPlan(std::move(state));
}

TimestampLookup StoredSegment::plan_timestamp_lookup(TimestampMs timestamp, Offset from, Offset until,
                                                     size_t inflated_limit) const {
  auto state = std::make_shared<TimestampLookup::State>();
  state->view = view_of(segments_, next_);
  state->from = from;
  state->upto = std::min(until, next_);
  state->timestamp = timestamp;
  state->only_segment = true;
  state->inflated_limit = inflated_limit;
  return TimestampLookup(std::move(state));
}

std::vector<uint8_t> encode_txn_index(const std::vector<AbortedTransaction>& aborted) {
  // Sort by the offset of the marker, because searches expect that order.
  auto sorted = aborted;
  std::ranges::sort(sorted, {}, &AbortedTransaction::last_offset);
  std::vector<uint8_t> bytes;
  bytes.reserve(sorted.size() * kTxnEntrySize);
  for (const AbortedTransaction& one : sorted) {
    const auto entry =
        encode_aborted({raw(one.producer_id), one.first_offset, one.last_offset, one.last_stable_offset});
    bytes.insert(bytes.end(), entry.begin(), entry.end());
  }
  return bytes;
}

std::vector<AbortedTransaction> decode_txn_index(ByteView bytes) {
  std::vector<AbortedTransaction> aborted;
  for (; bytes.size() >= kTxnEntrySize; bytes = bytes.subspan(kTxnEntrySize)) {
    if (const auto entry = decode_aborted(bytes.first<kTxnEntrySize>()))
      aborted.push_back({ProducerId{entry->producer_id}, entry->first_offset, entry->last_offset,
                         entry->last_stable_offset});
  }
  return aborted;
}

Result<std::vector<uint8_t>> producers_before(ByteView snapshot, Offset offset) {
  ProducerState all, idle;
  TRIBUTARY_TRY(decode_snapshot(snapshot, 0, INT64_MAX, all));
  all.for_each([&](int64_t id, const ProducerEntry& entry) {
    const ProducerBatch* last = entry.last_batch();
    if (entry.txn_first_offset < 0 && (last == nullptr || last->last_offset < offset)) idle.load(id, entry);
  });
  return idle.size() == 0 ? std::vector<uint8_t>{} : encode_snapshot(idle, {});
}

}  // namespace tributary::storage
