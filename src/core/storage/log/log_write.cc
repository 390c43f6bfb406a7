#include <algorithm>
#include <array>

#include "fs/segment_name.h"
#include "fs/whole_file.h"
#include "log/log_impl.h"
#include "segment/transaction_index.h"
#include "tributary/base/assert.h"

namespace tributary::storage {

namespace {

constexpr size_t kPiecesPerWrite = 64;
constexpr size_t kStagedKept = 16;  // capacity an idle log keeps

// Measures a call by the log's clock, if it has one.
class Stopwatch {
 public:
  Stopwatch(const Clock* clock, LogProbe* probe)
      : clock_(probe != nullptr ? clock : nullptr),
        probe_(probe),
        start_(clock_ ? clock_->monotonic_ns() : 0) {}
  ~Stopwatch() {
    if (clock_ == nullptr) return;
    const int64_t spent_ns = clock_->monotonic_ns() - start_;
    probe_->append_stall_us.record_unshared(static_cast<uint64_t>(std::max<int64_t>(spent_ns, 0)) / 1000);
  }
  Stopwatch(const Stopwatch&) = delete;
  Stopwatch& operator=(const Stopwatch&) = delete;

 private:
  const Clock* clock_;
  LogProbe* probe_;
  int64_t start_;
};

// Batches that were written together are read together, so the copy has all of them or none.
void add_to_newest(ActiveSegment& segment, std::span<const StagedBatch> group, uint64_t bytes) {
  constexpr size_t kMostBytes = 16 << 10;
  std::vector<uint8_t>& newest = segment.newest;
  if (newest.size() + bytes > kMostBytes) newest.clear();
  if (bytes > kMostBytes) return;
  for (const StagedBatch& batch : group) newest.insert(newest.end(), batch.bytes.begin(), batch.bytes.end());
}

}  // namespace

Status Log::Impl::write_staged() {
  if (staged.empty()) return {};
  Status status = repair_tail();
  size_t done = 0;
  while (status && done < staged.size()) {
    if (must_roll_before(staged[done])) {
      status = roll(next_segment_base(staged[done].header), done);
      if (!status) break;
    }
    const auto limit = static_cast<uint64_t>(std::min<int64_t>(config.segment_bytes, INT32_MAX));
    uint64_t grown = active->size + staged[done].bytes.size();
    size_t count = 1;
    // The size limit counts this group. All other reasons to roll are checked again before the next group.
    while (done + count < staged.size() && grown + staged[done + count].bytes.size() <= limit &&
           !must_roll_before(staged[done + count])) {
      grown += staged[done + count].bytes.size();
      ++count;
    }
    status = write_group(done, count);
    if (status) done += count;
  }
  if (!status) {
    take_back(done);
    if (probe != nullptr) probe->write_failures.add_unshared();
  }
  staged.clear();
  undo.clear();
  staged_copies.clear();
  if (staged.capacity() > kStagedKept) staged.shrink_to_fit();
  if (undo.capacity() > kStagedKept) undo.shrink_to_fit();
  return status;
}

// The next segment begins at the log end, even if its first batch has a higher offset: recovery takes a gap
// between two segments for a lost segment.
Offset Log::Impl::next_segment_base(const BatchHeader& first) const {
  return first.last_offset - end_offset <= INT32_MAX ? end_offset : first.base_offset;
}

Status Log::Impl::repair_tail() {
  if (!torn_tail) return {};
  TRIBUTARY_TRY(active->log->truncate(active->size));
  if (active->txn_index) TRIBUTARY_TRY(active->txn_index->truncate(active->aborted_count * kTxnEntrySize));
  // Other batches will get the same offsets in the same epoch. If a crash brought the removed batches back,
  // neither followers nor recovery could tell them apart.
  if (torn_batches) {
    const Status gone = active->log->sync();
    in_doubt |= !gone;  // another sync would succeed and prove nothing
    TRIBUTARY_TRY(gone);
  }
  torn_tail = torn_batches = false;
  return {};
}

bool Log::Impl::must_roll_before(const StagedBatch& next) const {
  return would_delay_retention(next) ||
         active->should_roll(
             config, {next.bytes.size(), next.header.last_offset, next.header.max_timestamp, next.now});
}

Status Log::Impl::write_group(size_t first, size_t count) {
  TRIBUTARY_ASSERT(staged[first].header.base_offset >= end_offset && !torn_tail);
  auto epochs_before = assign_epochs(first, count);
  Status status = save_epochs();
  if (status) status = write_records(first, count);
  if (status) {
    commit_group(first, count);
    note_positions(first, count);
  } else if (epochs_before) {
    epochs = std::move(*epochs_before);
    epochs.changed();  // it may have been saved
  }
  return status;
}

// Returns the epochs as they were before, or null if they did not change. After a failed write they must be
// restored, because an epoch without records could displace earlier ones.
std::optional<LeaderEpochCache> Log::Impl::assign_epochs(size_t first, size_t count) {
  std::optional<LeaderEpochCache> before;
  for (size_t i = first; i < first + count; ++i) {
    const BatchHeader& header = staged[i].header;
    if (!before && epochs.latest() != header.leader_epoch) before = epochs;
    epochs.assign(raw(header.leader_epoch), header.base_offset);
  }
  return before;
}

Status Log::Impl::write_records(size_t first, size_t count) {
  uint64_t position = active->size;
  Status status = write_bytes(first, count, position);
  if (status) status = write_aborted_entries(first, count);
  if (status) return {};
  const auto size = active->log->size();
  torn_tail = true;
  torn_batches |= !size || *size >= active->size + staged[first].bytes.size();
  touched = true;
  (void)repair_tail();  // if this fails too, it is tried again before the next write
  return status;
}

Status Log::Impl::write_bytes(size_t first, size_t count, uint64_t& position) {
  const Stopwatch watch(clock, probe);
  std::array<ByteView, kPiecesPerWrite> pieces;
  for (size_t from = first; from < first + count; from += kPiecesPerWrite) {
    const size_t n = std::min(kPiecesPerWrite, first + count - from);
    uint64_t size = 0;
    for (size_t i = 0; i < n; ++i) {
      pieces[i] = staged[from + i].bytes;
      size += pieces[i].size();
    }
    TRIBUTARY_TRY(active->log->write_at(position, {pieces.data(), n}));
    position += size;
  }
  return {};
}

const std::optional<CompletedTxn>& Log::Impl::completed_by(size_t staged_index) const {
  static const std::optional<CompletedTxn> kNothing;
  if (!staged[staged_index].has_undo) return kNothing;
  const auto before =
      static_cast<size_t>(std::count_if(staged.begin(), staged.begin() + static_cast<ptrdiff_t>(staged_index),
                                        [](const StagedBatch& batch) { return batch.has_undo; }));
  TRIBUTARY_ASSERT(before < undo.size());
  return undo[before].completed;
}

Status Log::Impl::write_aborted_entries(size_t first, size_t count) {
  const size_t before = active->aborted_count;
  for (size_t i = first; i < first + count; ++i) {
    if (!staged[i].header.is_control()) continue;
    const auto& completed = completed_by(i);
    if (!completed || !completed->aborted) continue;
    if (Status status = append_aborted(*active, *completed); !status) {
      active->aborted_count = before;
      return status;
    }
  }
  return {};
}

Status Log::Impl::append_aborted(ActiveSegment& segment, const CompletedTxn& completed) {
  if (!segment.txn_index) {
    TRIBUTARY_ASSIGN(segment.txn_index,
                     fs.open(segment_path(*directory, segment.base, kTxnIndexSuffix), OpenMode::kCreate));
    note_directory_change();
  }
  TRIBUTARY_TRY(write_aborted(*segment.txn_index, segment.aborted_count,
                              {completed.producer_id, completed.first_offset, completed.marker_offset,
                               completed.last_stable_offset}));
  ++segment.aborted_count;
  return {};
}

Status Log::Impl::settle_txn_index(ActiveSegment& segment) {
  if (segment.txn_index) return segment.txn_index->truncate(segment.aborted_count * kTxnEntrySize);
  return remove_file(segment_path(*directory, segment.base, kTxnIndexSuffix));
}

void Log::Impl::commit_group(size_t first, size_t count) {
  uint64_t bytes = 0;
  for (size_t i = first; i < first + count; ++i) {
    active->note_batch(staged[i].header, config.index_interval_bytes);
    bytes += staged[i].bytes.size();
    last_now = std::max(last_now, staged[i].now);
  }
  if (keeps_newest) add_to_newest(*active, std::span(staged).subspan(first, count), bytes);
  end_offset = staged[first + count - 1].header.last_offset + 1;
  touched = true;
  if (unsynced_since < 0) unsynced_since = last_now;
  if (probe != nullptr) {
    probe->appended_batches.add_unshared(count);
    probe->appended_bytes.add_unshared(bytes);
  }
}

void Log::Impl::take_back(size_t first) {
  for (size_t i = staged.size(); i > first; --i) {
    if (!staged[i - 1].has_undo) continue;
    TRIBUTARY_ASSERT(!undo.empty() && undo.back().producer_id == staged[i - 1].header.producer_id);
    producers.restore(undo.back());
    undo.pop_back();
  }
}

Status Log::Impl::save_epochs() {
  if (!epochs.is_dirty()) return {};
  const std::string path = join_path(*directory, kEpochsFile);
  TRIBUTARY_TRY(write_whole(fs, path + ".tmp", as_bytes(epochs.encode())));
  TRIBUTARY_TRY(fs.rename(path + ".tmp", path));
  epochs.saved();
  // The file is not synced here: recovery reads the epochs again from the batches above the recovery point.
  note_small_file(kEpochsFile);
  return {};
}

}  // namespace tributary::storage
