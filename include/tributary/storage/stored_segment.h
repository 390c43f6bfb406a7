// A piece of a log that came back from an archive, in files of its own. It never changes, so any thread may
// plan reads.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "tributary/storage/log.h"

namespace tributary::storage {

class Segment;

class StoredSegment {
 public:
  // Writes the files to `directory`, which must be empty or new. `batches` hold all records of the log below
  // `next`, from the first one of them on. `txn_index` is what encode_txn_index() returned for them. Returns
  // kCorruption if a batch is damaged. `keeper` lives as long as somebody may read the files.
  static Result<std::shared_ptr<const StoredSegment>> create(FileSystem& fs, const std::string& directory,
                                                             ByteView batches, Offset next,
                                                             ByteView txn_index,
                                                             std::shared_ptr<const void> keeper);

  Offset records_end() const {
    return records_end_;
  }  // after the last batch; compaction may leave a gap then
  // These are like the functions of Log. All records here are committed.
  Result<ReadPlan> plan_read(const ReadRequest& request, Offset upper_bound) const;
  TimestampLookup plan_timestamp_lookup(TimestampMs timestamp, Offset from, Offset until,
                                        size_t inflated_limit) const;

 private:
  using Segments = std::vector<std::shared_ptr<const Segment>>;  // always one
  StoredSegment(std::shared_ptr<const Segments> segments, Offset records_end, Offset next)
      : segments_(std::move(segments)), records_end_(records_end), next_(next) {}

  const std::shared_ptr<const Segments> segments_;
  const Offset records_end_, next_;
};

// The aborted transactions of a read, in the format of Kafka's .txnindex files.
std::vector<uint8_t> encode_txn_index(const std::vector<AbortedTransaction>& aborted);
// Leaves out what it does not understand.
std::vector<AbortedTransaction> decode_txn_index(ByteView bytes);

// Keeps the producers of a snapshot that wrote last before `offset` and have no open transaction: the batches
// from `offset` on tell nothing of them. Returns no bytes if there are none, and kCorruption if the snapshot
// is damaged.
Result<std::vector<uint8_t>> producers_before(ByteView snapshot, Offset offset);

}  // namespace tributary::storage
