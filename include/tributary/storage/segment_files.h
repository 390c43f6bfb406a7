// The segment files of a log, for those who check what the disk has. Pass an open log only on its shard; the
// results may go to any thread.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/storage/log.h"

namespace tributary::storage {

struct SegmentFile {
  std::string path;
  uint64_t size = 0;
  Offset from = 0;  // its base offset
  Offset to = 0;    // the base offset of the next one, or the log end
};

// Returns the segments from the one with `from` to the active one. None if the log cannot be used.
std::vector<SegmentFile> segment_files(const Log& log, Offset from);
inline std::vector<SegmentFile> segment_files(const Log& log) {
  return segment_files(log, log.start_offset());
}

// `fs` is the log's.
SegmentCheck check_of_segment(const Log& log, FileSystem& fs, const SegmentFile& file);
// Returns a check of what the active segment has now, or null if that is nothing.
std::optional<SegmentCheck> check_of_active_segment(const Log& log, FileSystem& fs);

// Takes the directory of a log that is not open. Returns false if it cannot be read.
bool has_never_had_records(FileSystem& fs, const std::string& directory);

}  // namespace tributary::storage
