#include "log/leftovers.h"

#include <algorithm>
#include <set>

#include "fs/segment_name.h"
#include "segment/batch_scanner.h"

namespace tributary::storage {

namespace {

class Cleanup {
 public:
  Cleanup(FileSystem& fs, const std::string& directory, std::set<std::string> names)
      : fs_(fs), directory_(directory), names_(std::move(names)) {}

  Status run() {
    TRIBUTARY_TRY(drop_unfinished_swap());
    TRIBUTARY_TRY(remove_temporary());
    TRIBUTARY_TRY(finish_swaps());
    return remove_orphans();
  }
  Leftovers result() const {
    return {{names_.begin(), names_.end()}, was_changing_, orphans_, deleted_, deleted_bases_};
  }

 private:
  Status remove(const std::string& name) {
    TRIBUTARY_TRY(fs_.remove(join_path(directory_, name)));
    names_.erase(name);
    return {};
  }

  // Removes the *.swap files of a cleaning that had not finished. They go before the *.cleaned files: without
  // those, the recovery after another crash would take them for a whole swap.
  Status drop_unfinished_swap() {
    Offset first_cleaned = INT64_MAX;
    for (const std::string& name : names_) {
      const auto segment = parse_segment_name(name);
      if (segment && segment->suffix.ends_with(kCleanedSuffix))
        first_cleaned = std::min(first_cleaned, segment->base);
    }
    for (const std::string& name : std::set(names_)) {
      const auto segment = parse_segment_name(name);
      if (!segment || !segment->suffix.ends_with(kSwapSuffix) || segment->base < first_cleaned) continue;
      was_changing_ = true;
      TRIBUTARY_TRY(remove(name));
    }
    return {};
  }

  Status remove_temporary() {
    for (const std::string& name : std::set(names_)) {
      const auto segment = parse_segment_name(name);
      if (!segment) continue;
      const bool temporary = segment->suffix.ends_with(kCleanedSuffix) ||
                             segment->suffix.ends_with(kDeletedSuffix) || segment->suffix.ends_with(".tmp");
      was_changing_ |= segment->suffix.ends_with(kDeletedSuffix) || segment->suffix.ends_with(kSwapSuffix);
      if (segment->suffix == std::string(kLogSuffix) + std::string(kDeletedSuffix)) {
        TRIBUTARY_ASSIGN(deleted_.emplace_back(), fs_.file_id(join_path(directory_, name)));
        deleted_bases_.push_back(segment->base);
      }
      if (temporary) {
        TRIBUTARY_TRY(remove(name));
      }
    }
    return {};
  }

  Result<Offset> end_of(const std::string& name, Offset base) {
    TRIBUTARY_ASSIGN(const auto file, fs_.open(join_path(directory_, name), OpenMode::kRead));
    TRIBUTARY_ASSIGN(const uint64_t size, file->size());
    BatchScanner scanner(*file, 0, size, BatchScanner::Depth::kHeaders, ReadMode::kBlocking,
                         BatchScanner::kLargeChunk);
    Offset end = base;
    while (true) {
      const auto item = scanner.next();
      if (!item && item.error().code != Errc::kCorruption) return tl::unexpected<Error>(item.error());
      if (!item || !*item) return end;
      end = (*item)->header.last_offset + 1;
    }
  }

  // Replaces all segments in the range of the *.swap files by these files.
  Status finish_swaps() {
    Offset first = INT64_MAX;
    Offset end = INT64_MIN;
    for (const std::string& name : names_) {
      const auto segment = parse_segment_name(name);
      if (!segment || segment->suffix != std::string(kLogSuffix) + std::string(kSwapSuffix)) continue;
      TRIBUTARY_ASSIGN(const Offset swap_end, end_of(name, segment->base));
      first = std::min(first, segment->base);
      end = std::max(end, swap_end);
    }
    for (const std::string& name : std::set(names_)) {
      const auto segment = parse_segment_name(name);
      // Producer snapshots stay valid after a swap.
      if (!segment || segment->suffix.ends_with(kSwapSuffix) || segment->suffix == kSnapshotSuffix) continue;
      if (segment->base >= first && segment->base < end) TRIBUTARY_TRY(remove(name));
    }
    // Rename the logs first. Otherwise a recovery after another crash could remove files that were renamed.
    TRIBUTARY_TRY(take_final_names(std::string(kLogSuffix) + std::string(kSwapSuffix)));
    return take_final_names(kSwapSuffix);
  }

  Status take_final_names(std::string_view suffix) {
    for (const std::string& name : std::set(names_)) {
      if (!name.ends_with(suffix)) continue;
      const std::string target = name.substr(0, name.size() - kSwapSuffix.size());
      TRIBUTARY_TRY(fs_.rename(join_path(directory_, name), join_path(directory_, target)));
      names_.erase(name);
      names_.insert(target);
    }
    return {};
  }

  Status remove_orphans() {
    for (const std::string& name : std::set(names_)) {
      const auto segment = parse_segment_name(name);
      const bool is_index =
          segment && (segment->suffix == kOffsetIndexSuffix || segment->suffix == kTimeIndexSuffix ||
                      segment->suffix == kTxnIndexSuffix);
      if (!is_index || names_.contains(segment_path("", segment->base, kLogSuffix).substr(1))) continue;
      orphans_.push_back(segment->base);
      TRIBUTARY_TRY(remove(name));
    }
    return {};
  }

  FileSystem& fs_;
  const std::string& directory_;
  std::set<std::string> names_;
  bool was_changing_ = false;
  std::vector<Offset> orphans_, deleted_bases_;
  std::vector<uint64_t> deleted_;
};

}  // namespace

Result<Leftovers> clear_leftovers(FileSystem& fs, const std::string& directory) {
  TRIBUTARY_ASSIGN(const auto entries, fs.list(directory));
  std::set<std::string> names;
  for (const DirectoryEntry& entry : entries) {
    if (!entry.is_directory) names.insert(entry.name);
  }
  Cleanup cleanup(fs, directory, std::move(names));
  TRIBUTARY_TRY(cleanup.run());
  return cleanup.result();
}

}  // namespace tributary::storage
