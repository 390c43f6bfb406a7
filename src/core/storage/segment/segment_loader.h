// Loads segments from their files, either with their existing indexes or by reading every batch and
// rebuilding the indexes.
#pragma once
#include <functional>
#include <memory>

#include "segment/active_segment.h"
#include "segment/segment.h"
#include "tributary/storage/log_config.h"

namespace tributary::storage {

// Where segments are stored and how they are indexed.
struct SegmentPlaceInfo {
  FileSystem& fs;
  std::shared_ptr<const std::string> directory;
  int32_t index_interval_bytes;
};

struct LoadedSegment {
  std::unique_ptr<ActiveSegment> segment;
  Offset next_offset = 0;
  uint64_t file_size = 0;  // larger than segment->size if invalid data follows the last batch
  LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the last batch; only load_segment() sets it
  bool crc_failed = false;
};

// Reads the indexes, and of the log only the batch headers after their last entry. Returns kCorruption if the
// indexes do not match the log.
Result<LoadedSegment> load_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now);

// Called for each valid batch in order.
using OnBatch = std::function<Status(ActiveSegment&, const BatchHeader&, ByteView)>;

// Checks the CRC of every batch up to the first invalid one, and rebuilds the indexes in memory. Writes
// nothing. `synced_end` is an offset at which a batch is known to end, or -1.
Result<LoadedSegment> scan_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now,
                                   const OnBatch& on_batch, Offset synced_end = -1);

// Loads a segment, or scans it if its offset or time index does not match the log. It keeps its transaction
// index either way: without that, consumers would read aborted records as committed.
Result<LoadedSegment> load_or_scan_segment(const SegmentPlaceInfo& place, Offset base, TimestampMs now);

// Loads a segment that is not the last one and checks only sizes and last index entries. Returns kCorruption
// if its indexes are unusable.
Result<std::shared_ptr<Segment>> load_sealed(const SegmentPlaceInfo& place, Offset base);

// Returns false if the batches contradict the largest timestamp that the time index has given. Retention goes
// by it, and the index has no checksum. Reads the last batch headers, and the one that the index names.
Result<bool> has_right_max_timestamp(const Segment& segment);

// Returns the offset after the last complete batch. Reads the batch headers after the last index entry.
Result<Offset> end_of_sealed(const Segment& segment);

// Finds the largest timestamp and its batch, reading from the last time index entry on.
Status find_max_timestamp(ActiveSegment& segment);

}  // namespace tributary::storage
