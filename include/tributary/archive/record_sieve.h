// Takes those records out of a restore's batches that must not come back: the ones outside of its time range,
// and the values of keys that a later tombstone has deleted. Each batch stays, if only as a header, so
// offsets, producers and transactions are what they were. Its memory grows with the number of deleted keys.
#pragma once
#include <map>
#include <span>
#include <string>

#include "tributary/archive/span_reader.h"
#include "tributary/wire/inflated.h"

namespace tributary::archive {

class RecordSieve {
 public:
  explicit RecordSieve(const TimeSpan& times) : times_(times) {}

  // Must get all batches in order, before sift() gets the first one. A tombstone counts if it is committed
  // and older than the end of the time range. `aborted` is the index of the batches' object.
  Status find_tombstones(ByteView batches, std::span<const storage::AbortedTransaction> aborted);
  // Offsets are missing before the next batches, so open transactions may have ended in any way.
  void note_hole() { uncommitted_.clear(); }

  // Also takes out the records below `begin`, if it has to look at their batch. Those without a timestamp are
  // in every time range.
  Result<std::vector<uint8_t>> sift(std::vector<uint8_t> batches, Offset begin);
  int64_t untimed() const { return untimed_; }  // how many of these it has kept in a limited time range

 private:
  using Tombstones = std::map<std::string, Offset, std::less<>>;  // the last one of each key

  Result<wire::Inflated> read_records(const wire::BatchView& batch);  // records_ points into the result
  bool stays(const wire::BatchView& batch, const wire::RecordView& record, Offset begin) const;

  const TimeSpan times_;
  Tombstones committed_;
  std::map<ProducerId, Tombstones> uncommitted_;
  int64_t untimed_ = 0;
  std::vector<wire::RecordView> records_;
};

}  // namespace tributary::archive
