#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "tributary/base/assert.h"

namespace tributary::storage {

namespace {

constexpr std::array kSideSuffixes{kOffsetIndexSuffix, kTimeIndexSuffix, kTxnIndexSuffix, kSnapshotSuffix};

// Renames the files of a segment to *.deleted and adds their new names to `paths`. Without its .log file the
// segment is gone, so another file that cannot be renamed is added under its old name.
Status rename_away(FileSystem& fs, const std::string& directory, Offset base,
                   std::vector<std::string>& paths) {
  const auto marked = [](const std::string& path) { return path + std::string(kDeletedSuffix); };
  const std::string log = segment_path(directory, base, kLogSuffix);
  // Somebody else may have deleted it.
  if (Status gone = fs.rename(log, marked(log)); !gone && gone.error().code != Errc::kNotFound) return gone;
  paths.push_back(marked(log));
  for (const std::string_view suffix : kSideSuffixes) {
    const std::string path = segment_path(directory, base, suffix);
    const Status renamed = fs.rename(path, marked(path));
    if (renamed || renamed.error().code != Errc::kNotFound) paths.push_back(renamed ? marked(path) : path);
  }
  return {};
}

}  // namespace

void SegmentRemoval::run() {
  // Files that cannot be removed now are removed when the log is opened the next time.
  for (const std::string& path : paths_) (void)fs_->remove(path);
}

Result<bool> Log::Impl::advance_start_offset(Offset offset, Offset high_watermark) {
  TRIBUTARY_TRY(check_open());
  if (offset > high_watermark) {
    return fail(Errc::kOutOfRange,
                fmt::format("offset {} is above the high watermark {}", offset, high_watermark));
  }
  if (offset <= start_offset) return false;
  deletable_until(offset);  // a follower cannot wait, but it syncs the positions now
  start_offset = offset;
  epochs.truncate_from_start(offset);
  return true;
}

size_t Log::Impl::count_expired(TimestampMs now, Offset high_watermark) const {
  const bool by_time = config.delete_policy && config.retention_ms >= 0;
  const bool by_size = config.delete_policy && config.retention_bytes >= 0;
  auto total = static_cast<int64_t>(size_bytes());
  size_t count = 0;
  const auto expired = [&](TimestampMs largest, uint64_t size, const std::string& path) {
    if (by_size && total - static_cast<int64_t>(size) >= config.retention_bytes) return true;
    if (!by_time) return false;
    if (largest < 0) largest = fs.modified_ms(path).value_or(now);
    return now - largest > config.retention_ms;
  };
  for (; count < sealed->size(); ++count) {
    const Segment& segment = *(*sealed)[count];
    const Offset next = count + 1 < sealed->size() ? (*sealed)[count + 1]->base : active->base;
    if (high_watermark < next) return count;
    const bool passed = next <= start_offset;
    if (!passed && !expired(segment.max_timestamp, segment.size, segment.path(SegmentPart::kLog)))
      return count;
    total -= static_cast<int64_t>(segment.size);
  }
  const bool whole =
      active->size > 0 && staged.empty() && high_watermark >= end_offset &&
      (start_offset >= end_offset ||
       expired(active->max_timestamp, active->size, segment_path(*directory, active->base, kLogSuffix)));
  return whole ? count + 1 : count;
}

Result<SegmentRemoval> Log::Impl::apply_retention(TimestampMs now, Offset high_watermark,
                                                  Offset deletable_end) {
  TRIBUTARY_TRY(check_open());
  last_now = std::max(last_now, now);
  producers.forget_replicated(std::min(high_watermark, checkpointed_recovery));
  check_invariants();
  for (const auto& segment : in_use) segment->release_files();
  in_use.clear();
  size_t count = count_expired(now, std::min(high_watermark, deletable_end));
  const Offset until = count < sealed->size()    ? (*sealed)[count]->base
                       : count == sealed->size() ? active->base
                                                 : end_offset;
  if (const Offset safe = deletable_until(until); safe < until) count = count_expired(now, safe);
  if (count > sealed->size()) {
    TRIBUTARY_TRY(repair_tail());
    const std::shared_ptr<File> last = active->log;
    const Status rolled = roll(end_offset, 0);
    // On a full disk, the older segments make the space for this.
    if (!rolled && rolled.error().code == Errc::kNoSpace && !sealed->empty())
      return drop_oldest(sealed->size());
    TRIBUTARY_TRY(rolled);
    // No sync is due that would close the file, and an open file keeps its space when it is deleted.
    if (recovery_point >= end_offset) std::erase(unsynced, last);
  }
  return drop_oldest(count);
}

Result<SegmentRemoval> Log::Impl::drop_oldest(size_t count) {
  TRIBUTARY_ASSERT(count <= sealed->size(), "{} would lose its active segment", *directory);
  std::vector<std::string> paths;
  size_t gone = 0;
  Status status;
  // Begin with the oldest: file systems keep the order of changes in a directory, so a crash leaves no gap.
  while (gone < count && status) {
    status = rename_away(fs, *directory, (*sealed)[gone]->base, paths);
    if (status) ++gone;
  }
  if (gone > 0) {
    const auto kept = sealed->begin() + static_cast<ptrdiff_t>(gone);
    std::erase_if(snapshots, [&](Offset at) {
      return std::any_of(sealed->begin(), kept, [at](const auto& segment) { return segment->base == at; });
    });
    replace_sealed(SegmentList(kept, sealed->end()));
    start_offset = std::max(start_offset, sealed->empty() ? active->base : sealed->front()->base);
    epochs.truncate_from_start(start_offset);
    note_directory_change();
  }
  // The next call tries the remaining segments again.
  if (!status && gone == 0) return tl::unexpected<Error>(status.error());
  return SegmentRemoval(fs, std::move(paths));
}

}  // namespace tributary::storage
