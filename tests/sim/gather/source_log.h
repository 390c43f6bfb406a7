// A partition of another cluster in the simulation of gather links: its log, what its broker answers, and
// what has to come out of it. Every record has a number of its own, which rises along the log.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/link/filter_batches.h"
#include "tributary/replica/fetch_target.h"
#include "tributary/storage/log.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::sim {

// Of a record, as far as the flow goes.
enum class Fate {
  kOpen,      // its transaction has not ended
  kDue,       // must be gathered
  kPossible,  // may have been gathered before the source lost it
  kNever,
};

// Which records a source may lose; one with transactions loses none.
enum class Losses { kNone, kFirst, kLast };

class GatherSourceLog {
 public:
  // `replay` may be null. It goes into partition 0.
  GatherSourceLog(Random& random, uint64_t& records, const link::ReplayDefinition* replay);

  bool loses() const { return losses_ != Losses::kNone; }
  bool loses_first() const { return losses_ == Losses::kFirst; }
  void write();  // a batch, or the end of a transaction
  void end_transactions();
  void lose_some();  // the first to retention, or the last to a leader whose log is shorter

  // `kept`: a filter is carried out here. The records belong to `buffer`.
  wire::FetchResponse::PartitionData answer(const wire::FetchRequest::FetchPartition& asked, size_t max_bytes,
                                            const link::Filter* filter, std::vector<uint8_t>& buffer);
  const storage::Log& log() const { return *log_; }
  const std::map<uint64_t, Fate>& fates() const { return fates_; }
  // Where a record stood when it was written.
  Offset offset_of(uint64_t record) const { return offsets_.at(record); }

 private:
  void append(std::vector<uint8_t> batch, storage::AppendOrigin origin);
  std::vector<uint8_t> batch(wire::BatchOptions options);
  void end(int64_t producer, bool abort);
  void lose(Offset from, Offset to);

  struct Transaction {
    std::vector<uint64_t> records;
    int32_t sequence = 0;
    bool open = false;
  };

  Random& random_;
  uint64_t& records_;
  const link::ReplayDefinition* const replay_;
  const Losses losses_;
  storage::MemoryFileSystem fs_;
  std::unique_ptr<storage::Log> log_;
  LeaderEpoch epoch_{1};
  std::map<int64_t, Transaction> transactions_;  // by producer
  std::map<uint64_t, Fate> fates_;
  std::map<uint64_t, Offset> offsets_;
  link::RecordSelector selector_;
};

}  // namespace tributary::sim
