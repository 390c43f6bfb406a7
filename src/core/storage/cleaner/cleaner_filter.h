// Decides which records of each batch the cleaner keeps, and writes the batch. Base and last offset, sequence
// numbers, producer, epochs, codec and timestamp type of a batch do not change. Single-threaded; what it
// refers to must outlive it.
#pragma once
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "cleaner/cleaner_map.h"
#include "cleaner/cleaner_transactions.h"

namespace tributary::storage {

// Knows the last batch of each active producer. The cleaner must keep it, because it holds the sequence
// number that the next batch must follow. If the producer has no data in its epoch, the cleaner keeps the
// marker that holds the epoch.
class LastBatches {
 public:
  void add(int64_t producer_id, const ProducerEntry& entry);
  bool has_data(const BatchHeader& batch) const;
  bool has_marker(const BatchHeader& batch) const;

 private:
  struct Place {
    Offset last_offset;  // -1: only markers
    int16_t epoch;
  };
  std::unordered_map<int64_t, Place> places_;
};

struct FilterRules {
  TimestampMs now = 0;
  int64_t delete_retention_ms = 0;
  Offset tombstones_kept_from = 0;  // and markers
  Offset positions_named_at = -1;   // positions of links below this offset are obsolete
  size_t inflated_limit = 0;
};

enum class BatchPosition { kInside, kLastOfGroup };

class BatchFilter {
 public:
  BatchFilter(const OffsetMap& map, const LastBatches& now, const LastBatches& at_bound, FilterRules rules)
      : map_(map), now_(now), at_bound_(at_bound), rules_(rules) {}

  struct Outcome {
    size_t size = 0;  // bytes added to `out`; 0: the batch is removed
    uint64_t records_read = 0;
    uint64_t records_kept = 0;
    uint64_t keyless = 0;
    bool has_expired = false;             // a tombstone or a marker
    std::optional<AbortedEntry> aborted;  // for the transaction index, if an abort marker needs an entry
  };
  // `bytes` must be a whole batch with a valid CRC. Returns kCorruption if its records cannot be read.
  Result<Outcome> filter(const BatchHeader& header, ByteView bytes, BatchPosition position,
                         CleanedTransactions& transactions, std::vector<uint8_t>& out);
  // The ends of the last batches from which something has expired since the last call, or 0.
  struct Expired {
    Offset any = 0;  // a tombstone or a marker
    Offset tombstone = 0;
  };
  Expired take_expired() { return std::exchange(expired_, {}); }

 private:
  // What is decided about a batch before its records are read.
  struct Verdict {
    bool records_go = false;
    bool keep_if_empty = false;
    bool sets_horizon = false;  // a marker that can be removed once its horizon has passed
  };
  Verdict judge_control(const BatchHeader& header, const wire::BatchView& batch, BatchPosition position,
                        CleanedTransactions& transactions, Outcome& outcome) const;
  Verdict judge_data(const BatchHeader& header, BatchPosition position,
                     CleanedTransactions& transactions) const;
  bool begins_epoch(const BatchHeader& header);
  bool horizon_is_over(const wire::BatchView& batch) const;
  struct Candidate {
    wire::RecordView record;
    KeyHash key;  // set if the record has a key that the map may know
  };
  Status read_records(const wire::BatchView& batch, ByteView plain);
  bool is_known_to_map(const wire::BatchView& batch, const wire::RecordView& record) const {
    return !batch.is_control() && batch.base_offset() + record.offset_delta <= map_.latest();
  }
  bool stays(const wire::BatchView& batch, const Candidate& candidate, Outcome& outcome) const;
  Status filter_records(const wire::BatchView& batch, const Verdict& verdict, Outcome& outcome,
                        std::vector<uint8_t>& out);

  const OffsetMap& map_;
  const LastBatches& now_;
  const LastBatches& at_bound_;
  FilterRules rules_;
  Expired expired_;
  LeaderEpoch epoch_{0};  // the highest so far
  Offset epoch_start_ = -1;
  std::vector<Candidate> candidates_;  // the records of one batch
  std::vector<wire::RecordView> kept_;
};

}  // namespace tributary::storage
