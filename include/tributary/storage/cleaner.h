// Compacts one log as Kafka does: the last record of each key stays, and offsets do not change. A Cleaning is
// one pass. The log's shard plans it (Log::begin_cleaning), any thread runs its steps while the log goes on
// taking appends and reads, and the shard swaps in each rewritten group of segments (Log::swap_cleaned). A
// pass touches only closed segments that are synced and committed and contain no open transaction.
//
//   index   puts the keys of the dirty part (first dirty offset to the first uncleanable one) into a table of
//           bounded size; when the table is full the pass ends there, and the next one begins there
//   copy    rewrites every segment below that end into *.cleaned files, without the superseded records
//   swap    renames *.cleaned -> *.swap, the old files -> *.deleted, *.swap -> final names; after a crash,
//           recovery finishes the swap or drops it
//
// The first pass that meets a tombstone or a transaction marker gives it a delete horizon (KIP-534). A later
// pass removes it once the horizon has passed and it lies below the first dirty offset with which that pass
// began. So no tombstone or marker above the checkpointed first dirty offset has ever been removed. The same
// holds for the positions of links, which become obsolete when a later batch names all of them. Records of
// aborted transactions are removed at once. The last batch of each active producer is kept, emptied if
// necessary, and so is the last batch of each rewritten group. So recovery from any point finds the same log
// end and the same producers.
//
// The table holds a 128-bit keyed hash in place of each key.
#pragma once
#include <array>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "tributary/storage/log.h"

namespace tributary::storage {

class Segment;

// Returns whether the batch has records to erase. If so, it appends the batch without them to `rest`, unless
// that is null.
using SiftBatch = std::function<Result<bool>(const wire::BatchView& batch, std::vector<uint8_t>* rest)>;

// Such a pass does not compact. It rewrites only these segments, and keeps at least the header of each batch.
// If one of them is the active segment, Log::begin_cleaning() closes it. That call returns kBusy as long as a
// segment is not synced and checkpointed, or has an open transaction.
struct Erasing {
  std::set<Offset> segments;  // their base offsets
  SiftBatch sift;
};

struct CleaningOptions {
  std::optional<Erasing> erasing = {};
  TimestampMs now = 0;
  Offset tombstones_kept_from = INT64_MAX;  // a copy still needs those, and the markers, from here on
  bool waits_for_all_copies = false;        // also for those that are overdue (copy_positions.h)
  size_t map_bytes = 128 << 20;
  double map_load_factor = 0.9;
  size_t io_buffer_bytes = 256 << 10;  // read and written in one step; larger batches are read whole
  // Rewritten data may be larger than before. Beyond this size it goes into several segments.
  uint64_t longest_segment = INT32_MAX;
  std::array<uint64_t, 2> hash_secret{};  // random, so that nobody can choose keys that collide
};

struct CleaningStats {
  uint64_t map_bytes_read = 0;
  uint64_t bytes_read = 0;
  uint64_t bytes_written = 0;
  uint64_t records_read = 0;
  uint64_t records_kept = 0;
  uint64_t keyless_records = 0;  // dropped, since a compacted log needs keys
  double map_utilization = 0;
};

// Tells how dirty a log is, so that the cleaner can choose the next log. Log::cleanable() returns it.
struct CleanableLog {
  Offset first_dirty = 0;
  Offset first_uncleanable = 0;  // the start of a segment
  uint64_t clean_bytes = 0;
  uint64_t cleanable_bytes = 0;
  TimestampMs now = 0;
  double min_dirty_ratio = 0;
  int64_t max_lag_ms = INT64_MAX;
  std::vector<std::shared_ptr<const Segment>> dirty;  // closed segments; only filled if max_lag_ms is a limit

  double dirty_ratio() const;
  // Returns for how long the oldest dirty segment has been over max.compaction.lag.ms, or 0 if it is not. It
  // may read the first batches of segments, so call it on a thread that may block.
  Result<int64_t> overdue_ms() const;
  bool worth_cleaning(int64_t overdue_ms) const;
};

// One pass over one log. One thread at a time may use it. The log may be destroyed before it.
class Cleaning {
 public:
  enum class Next {
    kStep,
    kSwap,       // call Log::swap_cleaned, then step() again
    kDone,       // all swaps are durable: the checkpoint may move to end_offset()
    kCancelled,  // the log was truncated, closed or deleted meanwhile
  };
  // Does about one buffer's worth of work. Returns kCorruption if a batch of the log is damaged, and
  // kTooLarge if the keys of a single batch do not fit the table. Both errors come back in every pass, so the
  // log cannot be cleaned. Other errors may be temporary.
  Result<Next> step();
  // Removes files that were written but not swapped in. Call it after an error or kCancelled, before
  // Log::end_cleaning.
  void discard();

  const TopicPartition& name() const;
  Offset end_offset() const;  // where the pass ends; known once copying begins
  const CleaningStats& stats() const;

  struct State;
  explicit Cleaning(std::unique_ptr<State> state);
  ~Cleaning();
  State& state() { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

}  // namespace tributary::storage
