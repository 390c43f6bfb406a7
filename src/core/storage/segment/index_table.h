// The indexes of a segment. The active segment keeps its entries here, encoded as in the file, and writes
// them when it is sealed. The indexes of sealed segments are never loaded; the functions below search their
// files.
//   offset index: {relative offset i32, file position i32}: last offset of a batch and where the batch begins
//   time index:   {timestamp i64, relative offset i32}: timestamps rise; no record up to that offset has a
//                 larger one
#pragma once
#include <optional>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

inline constexpr size_t kOffsetEntrySize = 8;
inline constexpr size_t kTimeEntrySize = 12;

struct OffsetEntry {
  Offset offset = 0;
  uint32_t position = 0;
};
// Between two batches of a segment: those before `position` have only offsets below `offset`.
struct BatchBoundary {
  uint64_t position = 0;
  Offset offset = 0;
};
struct TimeEntry {
  TimestampMs timestamp = kNoTimestamp;
  Offset offset = 0;
};

class OffsetIndex {
 public:
  explicit OffsetIndex(Offset base) : base_(base) {}
  // Returns null if the bytes are not an index of a segment of `segment_size` bytes.
  static std::optional<OffsetIndex> decode(Offset base, std::vector<uint8_t> bytes, uint64_t segment_size);

  void append(Offset offset, uint64_t position);
  size_t count() const { return bytes_.size() / kOffsetEntrySize; }
  OffsetEntry entry(size_t i) const;
  OffsetEntry last() const { return count() == 0 ? OffsetEntry{base_, 0} : entry(count() - 1); }
  // Returns the file position where a search for `offset` should begin.
  uint64_t floor_position(Offset offset) const;
  // Returns a position at or above the start of the batch that begins at `offset`, or null if the index has
  // no entry above it.
  std::optional<uint64_t> ceiling_position(Offset offset) const;
  // Returns the last known boundary that is not above `position`.
  BatchBoundary boundary_below(uint64_t position) const;
  void truncate_to(Offset offset);
  ByteView bytes() const { return bytes_; }

 private:
  Offset base_;
  std::vector<uint8_t> bytes_;
};

class TimeIndex {
 public:
  explicit TimeIndex(Offset base) : base_(base) {}
  static std::optional<TimeIndex> decode(Offset base, std::vector<uint8_t> bytes);

  // Does nothing unless the timestamp is larger than the last one.
  void append(TimestampMs timestamp, Offset offset);
  size_t count() const { return bytes_.size() / kTimeEntrySize; }
  TimeEntry entry(size_t i) const;
  TimeEntry last() const { return count() == 0 ? TimeEntry{kNoTimestamp, base_} : entry(count() - 1); }
  // Returns the last entry with a timestamp not above the given one, or {-1, base} if there is none.
  TimeEntry floor(TimestampMs timestamp) const;
  void truncate_to(Offset offset);
  ByteView bytes() const { return bytes_; }

 private:
  Offset base_;
  std::vector<uint8_t> bytes_;
};

// These do the same searches in a sealed segment's files.
Result<OffsetEntry> floor_offset_in_file(const File& offset_index, Offset base, Offset offset, ReadMode mode);
Result<BatchBoundary> boundary_in_file(const File& offset_index, Offset base, uint64_t position,
                                       ReadMode mode);
Result<TimeEntry> floor_time_in_file(const File& time_index, Offset base, TimestampMs timestamp,
                                     ReadMode mode);
Result<OffsetEntry> last_offset_entry(const File& offset_index, Offset base);
Result<TimeEntry> last_time_entry(const File& time_index, Offset base);

}  // namespace tributary::storage
