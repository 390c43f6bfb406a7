// Reads a partition step by step, so that two logs can be read side by side. Memory is limited to one fetch.
// Offsets that are deleted meanwhile are skipped.
#pragma once
#include "side.h"
#include "tributary/link/aborted_records.h"
#include "tributary/link/origin_paths.h"
#include "tributary/ops/batches.h"

namespace tributary::audit {

class BatchReader {
 public:
  // With kReadCommitted, aborted batches are left out, and the range must end before any open transaction.
  BatchReader(Side& side, PartitionId id, Range range, ops::Isolation isolation)
      : side_(side), range_{std::move(id), -1, range.from, range.until, isolation} {}

  // Returns null at the end. The batch is valid until the next call, and can reach beyond the range.
  Result<std::optional<wire::BatchView>> next();
  bool needs_fetch() const { return !wire::BatchView::parse(rest_); }
  uint64_t bytes() const { return bytes_; }        // of the batches so far
  Offset log_start() const { return log_start_; }  // if it has made the reader skip offsets
  // Of the aborted transactions that the fetches so far have reached into.
  Offset first_aborted() const { return first_aborted_; }

 private:
  Status fetch();

  Side& side_;
  ops::BatchRange range_;
  std::optional<client::Answer<wire::FetchResponse>> answer_;
  ByteView rest_;
  link::AbortedRecords aborted_;
  uint64_t bytes_ = 0;
  Offset log_start_ = 0, first_aborted_ = INT64_MAX;
};

// Replaces `records`. They point into the batch or into `scratch`.
Status read_records(const wire::BatchView& batch, std::vector<uint8_t>& scratch,
                    std::vector<wire::RecordView>& records);

struct Record {
  Offset offset = 0;
  TimestampMs time = 0;
  wire::RecordView view;
  Offset base_offset = 0;  // of its batch
  LeaderEpoch epoch = kNoLeaderEpoch;
};

// A link can add a header.
bool is_copy(const wire::RecordView& copy, const wire::RecordView& original);

// Reads committed records below `until`.
class RecordReader {
 public:
  RecordReader(Side& side, PartitionId id, Offset until) : side_(side), id_(std::move(id)), until_(until) {}

  // Returns the first record of the range, or null. It is valid until the next call. Ranges that follow each
  // other cost no extra fetch.
  Result<const Record*> first_in(Range range);
  Status for_each(Range range, const std::function<Status(const Record&)>& visit);
  // Of the last record: whether a link has brought it here by way of this cluster.
  bool has_passed(const std::string& cluster_id) const;
  Offset log_start() const { return batches_ ? batches_->log_start() : 0; }

 private:
  Status seek(Offset offset);
  Status next_batch();

  Side& side_;
  const PartitionId id_;
  const Offset until_;
  std::optional<BatchReader> batches_;
  std::optional<wire::BatchView> batch_;
  Offset asked_ = 0;  // earlier records may have been dropped
  std::vector<uint8_t> scratch_;
  std::vector<wire::RecordView> records_;
  size_t next_ = 0;
  Record record_;
  link::OriginPaths paths_;
  std::vector<link::OriginPaths::Range> origins_;
};

}  // namespace tributary::audit
