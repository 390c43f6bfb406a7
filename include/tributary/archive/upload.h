// The work that an uploader does in the store for the leader of a partition. PartitionUpload decides what
// that work is. These functions may wait for the disk and for the store.
#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "tributary/archive/progress.h"
#include "tributary/archive/removals.h"
#include "tributary/archive/segment_object.h"
#include "tributary/base/mapped_bytes.h"

namespace tributary::archive {

// A request for this much costs little per byte, and ten of them fit in memory.
inline constexpr size_t kObjectBytes = 8 << 20;

// What a leader tells the store before it uploads the first records of its term.
struct TermMarks {
  Epochs epochs;  // of its log
  LeaderEpoch leader_epoch{};
  Offset first_expected = 0;  // the archive begins here if the store has nothing of the partition
  Offset log_start = 0;
  bool is_tiered = false;
  bool was_untiered = false;  // this leader has seen remote.storage.enable change to true
};

// Asks what the store has. It is the first task of a term.
struct TakeOverTask {
  TermMarks marks;
  LogEnd log_end;
  Offset first_log_end = 0;  // later objects of the leader's own epoch are of another log, or of a successor
  Offset cleaned_below = 0;  // the cleaner has removed tombstones there while the topic was not archived
  Offset high_watermark = 0;
};
// Returns where the leader's log ends now, or INT64_MAX if its term has ended.
using FindLogEnd = std::function<Offset()>;
// Returns the objects that begin at `marks.first_expected` or later, and all marks. Fails with kCorruption if
// the store has later records than the log, with epochs that this leader cannot supersede. Without
// `find_log_end`, the log has not grown since the task was made.
Result<SegmentListing> take_over(ObjectStore& store, const PartitionAddress& address,
                                 const TakeOverTask& task, const FindLogEnd& find_log_end = {});

// Returns where the objects of the leader's log end in what take_over() has returned.
LogEnd end_of(const SegmentListing& stored, const TakeOverTask& task);

// In a .txnindex, the offset of the marker of a transaction that was open when its topic was deleted.
inline constexpr Offset kNeverEnded = INT64_MAX;

// Returns the producers of the log that have an open transaction.
std::vector<storage::ActiveProducer> open_transactions_of(const storage::Log& log);

// Uploads one object with the first records of `offsets`, and marks.
struct UploadTask {
  OffsetRange offsets;
  LeaderEpoch leader_epoch{};
  size_t most_bytes = kObjectBytes;
  bool joins_segments = false;                  // otherwise the object ends with the first segment
  std::optional<storage::ReadPlan> first_read;  // null: `offsets` is empty, and there are only marks
  std::vector<uint8_t> producers;               // their snapshot; empty if no replica will need it
  std::optional<TermMarks> marks;               // null: the store has them
  std::vector<OffsetRange> absent;              // see Absence
  Removals removals;
  bool may_lack_tombstones = false;                      // that a lost object had, from offsets.from on
  std::vector<storage::AbortedTransaction> never_ended;  // they count as aborted

  // The archive has all records that were appended before `complete`. Once it has the offsets below
  // `checkpoint`, it has all that were appended before `checkpoint_time`.
  TimestampMs complete = 0, checkpoint_time = 0;
  Offset checkpoint = INT64_MAX;
  TimestampMs complete_with(Offset next) const { return next >= checkpoint ? checkpoint_time : complete; }
};

struct UploadRecords {
  MappedBytes buffer;
  ByteView batches;  // in the buffer; empty if compaction has left none
  Offset next = 0;   // the batches are all that the log has of the task's offsets below this one
  std::vector<uint8_t> txn_index;
  bool ends_in_transaction = false;  // the index is then stored even if it is empty, as proof of the commit
  std::vector<uint8_t> producers;

  size_t size() const { return batches.size() + txn_index.size() + producers.size(); }
};
// A ReadPlan ends with its segment. `plan_more` plans the next read; if it returns null, the object ends.
using PlanMore = std::function<std::optional<storage::ReadPlan>(const storage::ReadRequest&)>;
Result<UploadRecords> read_records(UploadTask& task, const PlanMore& plan_more);

// Returns the new object, or null if there were no records. `unique` is a random number.
Result<std::optional<SegmentObject>> upload(ObjectStore& store, const PartitionAddress& address,
                                            const UploadTask& task, const UploadRecords& records,
                                            uint64_t unique, TimestampMs now);

}  // namespace tributary::archive
