// Reads a partition for a restore, so that each transaction ends in the new log as it did in the old one.
//
// A log takes a producer's next marker for the end of its open transaction. If the archive lacks the marker
// that really ended it, that would commit aborted records, or abort committed ones. So this reader puts a
// marker at an offset that has no record. The outcome comes from the .txnindex beside the transaction's
// records. Without that index the transaction is in doubt, and is aborted.
//
// Of a time range, it returns exactly the records in that range. It follows their transactions beyond the
// range, until they have ended.
//
// Calls block; one thread at a time.
#pragma once
#include <map>
#include <set>

#include "tributary/archive/record_sieve.h"

namespace tributary::archive {

class RestoreReader {
 public:
  // The store must outlive this object. If it `applies_tombstones`, it reads all objects twice.
  RestoreReader(ObjectStore& store, const PartitionAddress& address, TimeSpan span,
                std::optional<Retained> retained = {}, bool applies_tombstones = false)
      : store_(store),
        prefix_(address.prefix()),
        sieve_(retained ? TimeSpan{} : span),
        span_(store, address, span, std::move(retained)),
        searched_until_(applies_tombstones ? 0 : INT64_MAX) {}

  SpanReader& span() { return span_; }

  struct Part {
    std::vector<uint8_t> batches = {};  // none at the end; the caller then aborts what is still open
    std::set<Offset> in_doubt = {};     // transactions that may have been committed, by their first offsets
    int64_t unended = 0;        // at the end: the others that are open there, and were not aborted later
    bool is_searching = false;  // for tombstones: there are no batches yet, and the caller reads again
  };
  int64_t untimed() const { return sieve_.untimed(); }
  // `from` is the end of the new log, and `producers` are those of its producers that have an open
  // transaction. So any leader can continue a restore.
  Result<Part> read(Offset from, std::span<const storage::ActiveProducer> producers);

 private:
  struct Transaction {
    storage::ActiveProducer producer;
    Offset checked = 0;                     // the indexes of the objects below this offset were read
    std::optional<Offset> aborted_at = {};  // the offset of its marker
    bool is_indexed = false;                // an index would name it if it was aborted
    bool crosses_hole = false;              // it may have ended where no offset was free for its marker

    Offset first() const { return producer.current_transaction_start; }
    bool is_committed() const { return is_indexed && !aborted_at && !crosses_hole; }
  };
  using Transactions = std::map<ProducerId, Transaction>;
  class Mender;

  Status search_tombstones(Offset from);
  Result<std::vector<uint8_t>> read_markers(Offset from, std::span<const storage::ActiveProducer> producers);
  Status read_outcomes(Offset until);
  Part last_part() const;

  ObjectStore& store_;
  const std::string prefix_;
  RecordSieve sieve_;
  SpanReader span_;
  Offset searched_until_;  // for tombstones
  Transactions open_;
};

// Counts the records that a read_committed consumer gets of a log.
class CommittedRecords {
 public:
  // Takes the next batches. The first one may begin with deleted records, which are below `begin`.
  void add(ByteView batches, Offset begin);
  int64_t count() const { return count_; }
  TimestampMs last_commit_ms() const { return last_commit_ms_; }  // 0: no transaction was committed

 private:
  int64_t count_ = 0;
  TimestampMs last_commit_ms_ = 0;
  std::map<ProducerId, int64_t> open_;  // the records of each open transaction
};

}  // namespace tributary::archive
