// The part of a partition below the start of its log, as a listing shows it: which offsets readers may get,
// and where records are missing. Immutable.
#pragma once
#include <optional>
#include <vector>

#include "tributary/archive/heritage.h"
#include "tributary/archive/removals.h"

namespace tributary::archive {

class OldLog {
 public:
  struct LocalLog {
    Offset start = 0;
    uint64_t bytes = 0;
    int64_t retention_bytes = -1;  // for the log and the archive together; -1: no limit
    Epochs epochs = {};
    std::vector<RaisedRetention> raises = {};  // that the store may not know yet
  };
  // `stored` is the listing from offset 0 on.
  OldLog(const SegmentListing& stored, const LocalLog& log, const Heritage& heritage = {});

  const Timeline& timeline() const { return timeline_; }  // without what DeleteRecords has hidden
  Offset end() const { return end_; }                     // the start of the log
  const std::vector<OffsetRange>& gaps() const { return gaps_; }
  // The store says that remote.storage.enable is off, so consumers get no old records.
  bool is_tiering_off() const { return tiered_from_ == INT64_MAX; }
  Offset tiered_from() const { return tiered_from_; }
  Offset trimmed_until() const { return trimmed_until_; }  // as in Timeline

  // Both return end() if there is nothing to read. If the first records are missing, they return the start of
  // that gap, so that readers come to it.
  Offset first_stored() const { return first_since(0); }
  // For consumers. Records older than `since` have expired. Without `is_copied`, retention deletes records in
  // the log that the archive never gets.
  Offset first_retained(TimestampMs since, bool is_copied) const;

  // Offsets without records.
  struct Hole {
    OffsetRange offsets;
    bool is_gap = false;       // otherwise the records were removed on purpose
    bool is_accepted = false;  // an operator knows of this gap
    bool operator==(const Hole&) const = default;
  };
  // Returns the hole from `offset` on, which is below end(). Null: an object has this offset.
  std::optional<Hole> hole_at(Offset offset) const;

 private:
  Offset first_since(TimestampMs since) const;
  Offset first_kept(const RaisedRetention& moment, const Retention& retention) const;
  const OffsetRange* find_gap(Offset offset) const;

  Timeline timeline_;
  Offset end_;
  // Consumers could no longer read earlier records when tiering was turned on, or the retention was raised.
  Offset tiered_from_ = 0;
  Offset trimmed_until_ = 0;
  Offset within_bytes_ = 0;  // the records from here on fit into retention.bytes
  std::vector<OffsetRange> gaps_;
  std::set<OffsetRange> accepted_;
};

}  // namespace tributary::archive
