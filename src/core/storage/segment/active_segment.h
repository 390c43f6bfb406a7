// The segment that a log writes to: its file, its indexes in memory, and the rules for when to roll it.
// Single-threaded.
#pragma once
#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "segment/batch_header.h"
#include "segment/index_table.h"
#include "segment/segment.h"
#include "tributary/storage/log_config.h"

namespace tributary::storage {

struct BatchPlace {
  Offset base_offset = -1;
  uint64_t position = 0;
  uint64_t size = 0;
  Offset next_offset = -1;  // after the batch
};

// What should_roll() must know about the next batch.
struct RollQuestion {
  uint64_t batch_size;
  Offset last_offset;
  TimestampMs max_timestamp;
  TimestampMs now;
};

class ActiveSegment {
 public:
  ActiveSegment(Offset base_offset, std::shared_ptr<File> log_file, TimestampMs created_at)
      : base(base_offset),
        log(std::move(log_file)),
        created(created_at),
        offsets(base_offset),
        times(base_offset) {}

  Offset base;
  std::shared_ptr<File> log;
  uint64_t size = 0;
  TimestampMs created;
  TimestampMs first_timestamp = kNoTimestamp;  // largest of the first batch; the segment's age counts from it
  TimestampMs max_timestamp = kNoTimestamp;
  Offset max_timestamp_offset = -1;
  uint64_t bytes_since_entry = 0;
  uint64_t written_back = 0;  // write-back was started up to here
  int64_t roll_jitter_ms = 0;
  OffsetIndex offsets;
  TimeIndex times;
  bool indexes_written = false;     // the index files match the indexes
  std::shared_ptr<File> txn_index;  // null without aborted transactions
  size_t aborted_count = 0;
  std::vector<uint8_t> newest;  // a copy of the end of the file; see Log::keep_newest

  // Updates indexes and timestamps for a batch that was written at the end of the file.
  void note_batch(const BatchHeader& header, int32_t index_interval);
  bool should_roll(const LogConfig& config, const RollQuestion& next) const;
  // Returns the place of a recently appended batch that begins exactly at `offset`, otherwise null.
  std::optional<BatchPlace> recent(Offset offset) const;
  // Call this after the file was truncated to `position`, so that the segment ends at `offset`. The caller
  // then updates the timestamps.
  void forget_from(Offset offset, uint64_t position);
  bool fits(Offset last_offset) const { return last_offset - base <= INT32_MAX; }

  // Writes both indexes with the final time entry and returns the files, so that the caller can sync them. It
  // writes nothing if the files are current, because rewriting could tear what is already synced. `mark` is
  // appended to the file names.
  Result<std::vector<std::shared_ptr<File>>> write_indexes(FileSystem& fs, const std::string& directory,
                                                           std::string_view mark = {});
  // Returns this segment in its sealed form.
  std::shared_ptr<Segment> seal(FileSystem& fs, std::shared_ptr<const std::string> directory) const;

 private:
  static constexpr size_t kRecent = 8;
  std::array<BatchPlace, kRecent> recent_;
  size_t next_recent_ = 0;
};

}  // namespace tributary::storage
