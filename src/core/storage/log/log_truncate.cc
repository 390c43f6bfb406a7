#include <algorithm>
#include <array>

#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "log/producer_replay.h"
#include "segment/batch_scanner.h"
#include "segment/producer_snapshot.h"
#include "segment/segment_loader.h"
#include "segment/transaction_index.h"
#include "tributary/base/assert.h"
#include "tributary/storage/partition_metadata.h"
#include "tributary/storage/stored_segment.h"

namespace tributary::storage {

namespace {

constexpr std::string_view kCopySuffix = ".log.tmp";  // the next start removes such files

// Returns where a segment ends that is cut at `offset`. A batch that spans `offset` is removed as a whole, so
// the log may end below it. The follower then fetches the missing records again, and a restart finds the same
// log end.
Result<BatchBoundary> boundary_at(const ActiveSegment& segment, Offset offset) {
  BatchScanner scanner(*segment.log, segment.offsets.floor_position(offset - 1), segment.size,
                       BatchScanner::Depth::kHeaders, ReadMode::kBlocking, BatchScanner::kSmallChunk);
  BatchBoundary end{segment.size, segment.base};
  while (true) {
    TRIBUTARY_ASSIGN(const auto item, scanner.next());
    if (!item) return end;
    if (item->header.last_offset >= offset) return BatchBoundary{item->position, end.offset};
    end.offset = item->header.last_offset + 1;
  }
}

Status copy_part(uint64_t begin, uint64_t size, const File& from, FileSystem& fs, const std::string& path) {
  constexpr size_t kPiece = 1 << 20;
  // An attempt that fills the disk would make the appends to other logs fail.
  if (const auto space = fs.space(parent_path(path)); space && space->usable_bytes < size)
    return fail(Errc::kNoSpace,
                fmt::format("{} needs {} bytes; free some space, or restart the broker", path, size));
  TRIBUTARY_ASSIGN(const std::unique_ptr<File> copy, fs.open(path, OpenMode::kCreate));
  TRIBUTARY_TRY(copy->truncate(0));
  std::vector<uint8_t> buffer(static_cast<size_t>(std::min<uint64_t>(size, kPiece)));
  for (uint64_t at = 0; at < size;) {
    const MutableBytes piece(buffer.data(), std::min<uint64_t>(buffer.size(), size - at));
    TRIBUTARY_ASSIGN(const size_t got, from.read_at(begin + at, piece, ReadMode::kBlocking));
    if (got == 0) return fail(Errc::kCorruption, "the segment is shorter than it was");
    const ByteView read = piece.first(got);
    TRIBUTARY_TRY(copy->write_at(at, {&read, 1}));
    at += got;
  }
  return copy->sync();
}

}  // namespace

void Log::Impl::lower_recovery_point(Offset offset) {
  recovery_point = std::min(recovery_point, offset);
  checkpointed_recovery = std::min(checkpointed_recovery, offset);
  first_dirty = std::min(first_dirty, offset);
  complete_at.reset();
  cancel_cleaning();
  ++generation;
  touched = true;
}

Status Log::Impl::remove_file(const std::string& path) {
  Status removed = fs.remove(path);
  if (!removed && removed.error().code == Errc::kNotFound) return {};
  return removed;
}

Status Log::Impl::remove_files(const std::vector<Offset>& bases, const std::string& keep_in) {
  static constexpr std::array kIndexSuffixes{kOffsetIndexSuffix, kTimeIndexSuffix, kTxnIndexSuffix};
  // Remove the newest segment first, so that a crash leaves the beginning of the log.
  for (auto base = bases.rbegin(); base != bases.rend(); ++base) {
    for (const std::string_view suffix : kIndexSuffixes)
      TRIBUTARY_TRY(remove_file(segment_path(*directory, *base, suffix)));
    const std::string path = segment_path(*directory, *base, kLogSuffix);
    TRIBUTARY_TRY(keep_in.empty() || !fs.exists(path)
                      ? remove_file(path)
                      : fs.rename(path, segment_path(keep_in, *base, kLogSuffix)));
  }
  if (!keep_in.empty()) TRIBUTARY_TRY(fs.sync_directory(keep_in));
  return fs.sync_directory(*directory);
}

Status Log::Impl::create_folder(const std::string& path) {
  TRIBUTARY_TRY(fs.create_directories(path));
  return fs.sync_directory(parent_path(path));
}

// Somebody may have deleted or emptied the directory while the log was open.
Status Log::Impl::restore_directory() {
  if (!topic_id || fs.exists(join_path(*directory, kPartitionMetadataFile))) return {};
  TRIBUTARY_TRY(fs.create_directories(*directory));
  TRIBUTARY_TRY(write_file_atomically(fs, join_path(*directory, kLossFile), encode_loss(*loss)));
  return write_partition_metadata(fs, *directory, *topic_id);
}

// Copies what a truncation removes from the segment that stays. Later segments are moved instead.
Status Log::Impl::keep_tail(const ActiveSegment& kept, const BatchBoundary& end, const std::string& keep_in) {
  TRIBUTARY_TRY(create_folder(keep_in));
  TRIBUTARY_ASSIGN(const uint64_t file_size, kept.log->size());
  if (end.position >= file_size) return {};
  TRIBUTARY_TRY(copy_part(end.position, file_size - end.position, *kept.log, fs,
                          segment_path(keep_in, end.offset, kLogSuffix)));
  return fs.sync_directory(keep_in);
}

Status Log::Impl::forget_snapshots_above(Offset offset) {
  while (!snapshots.empty() && snapshots.back() > offset) {
    TRIBUTARY_TRY(remove_file(segment_path(*directory, snapshots.back(), kSnapshotSuffix)));
    snapshots.pop_back();
    note_directory_change();
  }
  return {};
}

Status Log::Impl::truncate_to(Offset offset, const std::string& keep_in) {
  TRIBUTARY_TRY(check_open());
  cut_expected = false;
  TRIBUTARY_ASSERT(staged.empty(), "{} is truncated with staged batches", *directory);
  if (offset >= end_offset) {
    epochs.truncate_from_end(end_offset);
    return {};
  }
  const Offset first_base = sealed->empty() ? active->base : sealed->front()->base;
  if (offset < first_base) return truncate_fully_and_start_at(offset, keep_in);
  TRIBUTARY_TRY(repair_tail());
  LoadedSegment earlier;  // a sealed segment that becomes active again
  // The segment in which a gap begins may be damaged or gone, so the one before it becomes active.
  const bool is_at_gap = loss && loss->is_gap() && offset == loss->from && offset > first_base;
  if (const Offset last = is_at_gap ? offset - 1 : offset; last < active->base) {
    TRIBUTARY_ASSIGN(earlier, load_to_append(floor_segment(*sealed, last)));
  }
  const ActiveSegment& kept = earlier.segment ? *earlier.segment : *active;
  TRIBUTARY_ASSIGN(const BatchBoundary end, boundary_at(kept, offset));
  TRIBUTARY_ASSIGN(const uint64_t file_size, kept.log->size());  // a damaged segment ends before its file
  const bool copied = end.position < std::max(file_size, kept.size) && end.offset < lent_below;
  Status prepared = keep_in.empty() ? Status{} : keep_tail(kept, end, keep_in);
  if (prepared) prepared = prepare_cut(kept, end, copied);
  if (!prepared && !keep_in.empty()) (void)fs.remove_all(keep_in);
  TRIBUTARY_TRY(prepared);
  // From here on, an error leaves the log half cut.
  lower_recovery_point(end.offset);
  lowest_cut = std::min(lowest_cut.value_or(INT64_MAX), end.offset);
  const std::vector<Offset> later = earlier.segment ? reopen(std::move(earlier)) : std::vector<Offset>{};
  return cut_ended(cut_files(later, end, copied, keep_in));
}

// Does what may fail while the log is still whole.
Status Log::Impl::prepare_cut(const ActiveSegment& kept, const BatchBoundary& end, bool copied) {
  const std::string copy = segment_path(*directory, kept.base, kCopySuffix);
  Status done = copied ? copy_part(0, end.position, *kept.log, fs, copy) : Status{};
  // Remove snapshots before the batches that they describe. Recovery can do without snapshots.
  if (done) done = forget_snapshots_above(end.offset);
  if (!done && copied) (void)remove_file(copy);
  return done;
}

Status Log::Impl::cut_files(const std::vector<Offset>& later, const BatchBoundary& end, bool copied,
                            const std::string& keep_in) {
  tail_settled = false;
  if (!later.empty()) TRIBUTARY_TRY(remove_files(later, keep_in));
  TRIBUTARY_TRY(cut_active(end, copied));
  epochs.truncate_from_end(end_offset);
  (void)save_epochs();  // if the disk is full, the next append saves them, and recovery truncates them
  for (const auto& file : unsynced) TRIBUTARY_TRY(file->sync());
  unsynced.clear();
  directory_pending.reset();
  tail_settled = true;
  return load_producers(*this, end_offset, false);
}

Result<LoadedSegment> Log::Impl::load_to_append(ptrdiff_t index) const {
  TRIBUTARY_ASSERT(index >= 0 && index < std::ssize(*sealed));
  const Offset base = (*sealed)[static_cast<size_t>(index)]->base;
  return load_or_scan_segment({fs, directory, config.index_interval_bytes}, base, last_now);
}

// Makes a sealed segment active. Returns the later segments, which no longer belong to the log.
std::vector<Offset> Log::Impl::reopen(LoadedSegment loaded) {
  const auto kept = sealed->begin() + floor_segment(*sealed, loaded.segment->base);
  std::vector<Offset> later;
  std::transform(kept + 1, sealed->end(), std::back_inserter(later),
                 [](const auto& segment) { return segment->base; });
  later.push_back(active->base);
  active = std::move(loaded.segment);
  set_jitter();
  end_offset = loaded.next_offset;
  replace_sealed(SegmentList(sealed->begin(), kept));
  in_use.clear();
  return later;
}

Status Log::Impl::cut_active(const BatchBoundary& end, bool copied) {
  TRIBUTARY_ASSIGN(const uint64_t file_size, active->log->size());
  if (end.position < std::max(file_size, active->size)) {
    TRIBUTARY_TRY(copied ? continue_in_copy() : active->log->truncate(end.position));
    active->forget_from(end.offset, end.position);
    TRIBUTARY_TRY(find_max_timestamp(*active));
    if (active->size == 0) active->first_timestamp = kNoTimestamp;
  }
  if (active->txn_index) {
    TRIBUTARY_ASSIGN(active->aborted_count, aborted_below(*active->txn_index, active->aborted_count,
                                                          end.offset, ReadMode::kBlocking));
    TRIBUTARY_TRY(active->txn_index->truncate(active->aborted_count * kTxnEntrySize));
  }
  end_offset = end.offset;
  lent_below = std::min(lent_below, end_offset);
  return active->log->sync();
}

Status Log::Impl::continue_in_copy() {
  const std::string path = segment_path(*directory, active->base, kLogSuffix);
  TRIBUTARY_TRY(fs.rename(segment_path(*directory, active->base, kCopySuffix), path));
  TRIBUTARY_TRY(fs.sync_directory(*directory));
  TRIBUTARY_ASSIGN(active->log, fs.open(path, OpenMode::kReadWrite));
  return {};
}

Status Log::Impl::cut_ended(const Status& outcome) {
  start_offset = std::min(start_offset, end_offset);
  if (!outcome) return give_up("a truncation", outcome.error());
  forget_deletions_above_start();
  forget_positions_above_end();
  forget_gap_from(start_offset == end_offset ? 0 : end_offset);
  check_invariants();
  producers.check_invariants();
  return {};
}

Status Log::Impl::truncate_fully_and_start_at(Offset offset, const std::string& keep_in) {
  TRIBUTARY_TRY(check_open());
  cut_expected = false;
  TRIBUTARY_ASSERT(staged.empty(), "{} is truncated with staged batches", *directory);
  if (!keep_in.empty()) TRIBUTARY_TRY(create_folder(keep_in));
  if (loss) TRIBUTARY_TRY(restore_directory());
  TRIBUTARY_TRY(forget_snapshots_above(-1));
  if (offset == end_offset) {
    const size_t going = unsynced.size();  // below, only files that the snapshot adds are synced
    TRIBUTARY_TRY(write_snapshot(offset));
    for (size_t i = going; i < unsynced.size(); ++i) TRIBUTARY_TRY(unsynced[i]->sync());
    TRIBUTARY_TRY(fs.sync_directory(*directory));
  } else {
    producers.clear();
  }
  TRIBUTARY_TRY(
      remove_file(join_path(*directory, kEpochsFile)));  // or the old epochs could return after a crash
  return cut_ended(start_anew_at(offset, keep_in));
}

Status Log::Impl::take_producers(ByteView snapshot) {
  TRIBUTARY_TRY(check_open());
  TRIBUTARY_ASSERT(start_offset == next_offset(), "{} takes producers although it has records", *directory);
  TRIBUTARY_ASSIGN(const auto idle, producers_before(snapshot, start_offset));
  if (idle.empty()) return {};
  TRIBUTARY_TRY(decode_snapshot(idle, last_now, config.producer_id_expiration_ms, producers));
  TRIBUTARY_TRY(forget_snapshots_above(-1));
  return write_snapshot(start_offset);
}

Status Log::Impl::start_anew_at(Offset offset, const std::string& keep_in) {
  std::vector<Offset> bases;
  for (const auto& segment : *sealed) bases.push_back(segment->base);
  bases.push_back(active->base);
  tail_settled = false;
  TRIBUTARY_TRY(remove_files(bases, keep_in));
  epochs.clear();
  TRIBUTARY_ASSIGN(auto file, create_segment_files(offset));
  lower_recovery_point(offset);
  lowest_cut = std::min(lowest_cut.value_or(INT64_MAX), offset);
  replace_sealed({});
  in_use.clear();
  set_active(offset, std::move(file), last_now);
  torn_tail = torn_batches = false;
  lent_below = 0;
  start_offset = end_offset = recovery_point = first_dirty = offset;
  unsynced.clear();
  directory_pending.reset();
  note_small_file(kPartitionMetadataFile);  // this file stays, and may not be synced yet
  TRIBUTARY_TRY(active->log->sync());
  TRIBUTARY_TRY(fs.sync_directory(*directory));
  TRIBUTARY_TRY(fs.sync_directory(parent_path(*directory)));  // a new replica often starts like this
  tail_settled = true;
  return {};
}

}  // namespace tributary::storage
