#include "tributary/storage/segment_files.h"

#include <algorithm>

#include "fs/segment_name.h"
#include "segment/timestamp_lookup.h"

namespace tributary::storage {

namespace {

// A lookup by timestamp may have to search any segment, so it has a view of all.
std::optional<LogView> view_of_all_segments(const Log& log) {
  auto lookup = log.plan_timestamp_lookup(kNoTimestamp, log.end_offset());
  return lookup ? std::optional(lookup->state().view) : std::nullopt;
}

}  // namespace

std::vector<SegmentFile> segment_files(const Log& log, Offset from) {
  std::vector<SegmentFile> files;
  const auto view = view_of_all_segments(log);
  if (!view) return files;
  for (size_t i = view->find(from); i < view->segment_count(); ++i) {
    files.push_back({segment_path(log.directory(), view->base_of(i), kLogSuffix), view->end_of(i),
                     view->base_of(i), view->is_active(i) ? log.end_offset() : view->base_of(i + 1)});
  }
  return files;
}

SegmentCheck check_of_segment(const Log& log, FileSystem& fs, const SegmentFile& file) {
  auto segment =
      std::make_shared<Segment>(fs, std::make_shared<const std::string>(log.directory()), file.from);
  segment->size = file.size;
  segment->bounds = {file.to, log.epoch_for_offset(file.from), log.epoch_for_offset(file.to - 1)};
  return SegmentCheck(std::move(segment));
}

std::optional<SegmentCheck> check_of_active_segment(const Log& log, FileSystem& fs) {
  const auto files = segment_files(log, log.end_offset());
  if (files.empty() || files.back().size == 0) return std::nullopt;
  return check_of_segment(log, fs, files.back());
}

bool has_never_had_records(FileSystem& fs, const std::string& directory) {
  const auto entries = fs.list(directory);
  const auto first = fs.open(segment_path(directory, 0, kLogSuffix), OpenMode::kRead);
  const auto is_segment = [](const DirectoryEntry& entry) { return entry.name.ends_with(kLogSuffix); };
  return entries && first && (*first)->size().value_or(1) == 0 &&
         std::ranges::count_if(*entries, is_segment) == 1;
}

}  // namespace tributary::storage
