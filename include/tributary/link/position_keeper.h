// Decides when the positions of all sources of a gathered partition have to be written again. Thus a new
// leader need not read far back, and the last positions are never deleted: retention and DeleteRecords only
// get as far as the newest committed and synced batch that names all sources. Runs on the partition's shard.
#pragma once
#include "tributary/link/position_table.h"
#include "tributary/replica/partition.h"

namespace tributary::link {

class PositionKeeper {
 public:
  // Both must outlive this object. Nothing is deleted before begin().
  PositionKeeper(replica::Partition& partition, const PositionTable& table);
  ~PositionKeeper();
  PositionKeeper(const PositionKeeper&) = delete;
  PositionKeeper& operator=(const PositionKeeper&) = delete;

  // The table now has what the log says.
  void begin();
  // A source has begun or has come to its end, and the log does not say so yet.
  void note_change() { at_once_ = true; }
  // `bytes` of the sources were read, so their positions have moved.
  void note_read(uint64_t bytes) { read_ += bytes; }

  bool is_due(TimestampMs now) const;
  TimestampMs wake_time() const;  // INT64_MAX: only a call can change that
  // True if the state of the log requires a new batch of positions, a call of keep() or a sync.
  bool is_asked_for() const;

  // Returns the timestamp for the batch: not newer than the newest record, so that no search by time ends at
  // it. If retention would delete the batch because of that, it is `now`.
  TimestampMs timestamp(TimestampMs now) const;
  void written(TimestampMs now);  // the batch is the last one in the log
  void failed(TimestampMs now);   // it is tried again a little later
  void keep();                    // allows deletion up to the newest batch of positions, if it is committed

 private:
  bool has_newer() const { return kept_ < last_ && last_ < partition_.high_watermark(); }
  void block_deletion_from(Offset offset);
  bool is_asked_for_by_log() const;
  uint64_t bytes_between() const;
  int64_t ms_between() const;

  replica::Partition& partition_;
  const PositionTable& table_;
  bool at_once_ = false;
  bool is_first_ = false;       // the log has no positions yet
  uint64_t read_ = 0;           // of the sources, since the last batch of positions
  uint64_t visible_bytes_ = 0;  // of the partition, at that time
  TimestampMs written_at_ = 0;
  TimestampMs not_before_ = 0;
  Offset last_ = -1;
  Offset kept_ = -1;
};

}  // namespace tributary::link
