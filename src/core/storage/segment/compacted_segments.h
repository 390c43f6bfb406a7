// Says where the segments in the compacted part of a log end, so that a start can tell lost records from
// compacted ones. Apache Kafka and earlier versions do not keep this file up to date. But their cleaners
// write new segment files, and an entry holds only for the file that it was made for. Any thread.
#pragma once
#include <string>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

inline constexpr std::string_view kCompactedSegmentsFile = "compacted-segments";

struct CompactedSegment {
  Offset base = 0;
  Offset end = 0;        // the offset after its last batch
  Offset next = 0;       // the base offset of the segment that follows
  uint64_t file_id = 0;  // of its .log file
  bool operator==(const CompactedSegment&) const = default;
};
using CompactedSegments = std::vector<CompactedSegment>;

// A file that is missing or malformed has no entries.
Result<CompactedSegments> read_compacted_segments(FileSystem& fs, const std::string& directory);
// Also syncs the directory.
Status write_compacted_segments(FileSystem& fs, const std::string& directory,
                                const CompactedSegments& segments);

}  // namespace tributary::storage
