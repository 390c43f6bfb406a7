// Reads the records of a partition from the store, in order: all that are not deleted, or those of a span of
// time. Calls block; one thread at a time.
#pragma once
#include <functional>
#include <vector>

#include "tributary/archive/progress.h"
#include "tributary/archive/timeline.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {

// From the first record with a timestamp of at least `from`, up to the last one below `until`. A record
// without a timestamp was written between the upload of its object and that of the one before.
struct TimeSpan {
  TimestampMs from = 0, until = INT64_MAX;
  bool includes_deleted = false;  // see Timeline::trimmed_until()

  bool is_limited() const { return from > 0 || until < INT64_MAX; }
  bool operator==(const TimeSpan&) const = default;
};

// What a log had when its cluster was lost.
struct Retained {
  Offset log_start = 0;
  // If it is set, the span also has the last batch for which it returns true.
  std::function<bool(const wire::BatchView&)> is_needed = {};
};

class SpanReader {
 public:
  // The store must outlive this object. Without `retained`, the span can have inherited records (heritage.h).
  SpanReader(ObjectStore& store, PartitionAddress address, TimeSpan span,
             std::optional<Retained> retained = {})
      : store_(store), address_(std::move(address)), span_(span), retained_(std::move(retained)) {}

  // Lists the partition and finds the offsets of the span. `recorded` shows whether the last objects are
  // missing. It must have been read before this call, because the archive may still grow.
  Status locate(const RecordedEnds& recorded = {});
  // Is false again after a listed object was not found.
  bool is_located() const { return is_located_; }

  // Returns whole, checked batches from `offset` or the span's beginning on, whichever is later, and none at
  // the end of the span. Skips gaps. Calls locate() if necessary.
  Result<std::vector<uint8_t>> read(Offset offset);
  // The same for the batches after the span. Only after locate().
  Result<std::vector<uint8_t>> read_after(Offset offset) {
    return read_range(std::max(offset, end_), timeline_.end());
  }

  // The following are known after locate(). The first batch can have deleted records before begin().
  Offset begin() const { return begin_; }
  Offset end() const { return end_; }
  int64_t trimmed() const { return trimmed_; }  // archived offsets that are left out because they are deleted
  const Timeline& timeline() const { return timeline_; }  // also outside of the span
  // The span reaches the end of the archive, and no leader has marked where the log ended. If the topic is
  // deleted, its last records may be missing.
  bool has_open_end() const { return has_open_end_; }
  // Tombstones from this offset on may be missing, although the span has earlier records. Null: none are.
  std::optional<Offset> compacted_from() const { return compacted_from_; }
  // The span has records from this offset on that a rollback has removed from the log. See mark_diverged().
  std::optional<Offset> diverged_from() const { return diverged_from_; }
  // The timestamps of missing records are unknown. So this has each gap that may have had records of the
  // span.
  const std::vector<OffsetRange>& gaps() const { return gaps_; }
  // Fails if the listing already shows that an object of the span is damaged.
  Status check_sizes() const;

 private:
  Result<std::vector<uint8_t>> read_range(Offset from, Offset until);
  void leave_out_deleted(const SegmentListing& stored);
  Status find_begin();
  Status find_end();
  Status keep_retained();
  bool may_be_in_span(const OffsetRange& gap) const;
  Result<std::vector<uint8_t>> get(const Piece& piece, Offset from, Offset until);

  ObjectStore& store_;
  const PartitionAddress address_;
  const TimeSpan span_;
  const std::optional<Retained> retained_;
  std::optional<Offset> compacted_from_, diverged_from_;
  bool is_located_ = false, has_open_end_ = false;
  Timeline timeline_;
  Offset begin_ = 0, end_ = 0;
  Offset log_start_ = 0;  // earlier records are left out, unless they are needed
  int64_t trimmed_ = 0;
  std::vector<OffsetRange> gaps_;
};

}  // namespace tributary::archive
