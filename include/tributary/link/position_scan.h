// Reads the positions of a gathered partition from its log. None of these classes does IO: each returns the
// offset at which to read next, and the caller passes in whole batches from there. Runs on the partition's
// shard; the log must outlive these objects.
#pragma once
#include <functional>

#include "tributary/link/position_table.h"
#include "tributary/storage/log.h"

namespace tributary::link {

// Reads forward from an offset, and visits the positions that count.
class PositionScan {
 public:
  // `here` is the offset of the first record that the position describes, if there is one.
  using Visit = std::function<void(const PositionBatch& position, Offset here)>;

  PositionScan(const storage::Log& log, Offset from) : log_(&log), next_(from) {}

  Offset next() const { return std::max(next_, log_->start_offset()); }
  // Returns whether all positions below `upto` are known.
  bool has_reached(Offset upto) const;
  // `batches` begin at next(); if there are none, the log has ended. Fails with kCorruption if a position is
  // malformed.
  Status read(ByteView batches, const Visit& visit);

 private:
  struct Awaiting {  // the next batch decides whether it counts
    PositionBatch position;
    Offset here;
    LeaderEpoch epoch;
  };
  bool counts(const Awaiting& one, const wire::BatchView& follower) const;

  const storage::Log* log_;
  Offset next_;
  std::optional<Awaiting> awaiting_;
};

// Fills the table when this broker becomes the leader. Looks backward, in growing steps, for the newest batch
// that names all sources, and reads forward from there.
class PositionRecovery {
 public:
  PositionRecovery(const storage::Log& log, PositionTable& table);

  std::optional<Offset> next_read() const;  // null: everything is known
  Status on_read(ByteView batches);

 private:
  void look_before(Offset end);

  const storage::Log& log_;
  PositionTable& table_;
  const Offset end_;  // earlier leaders wrote nothing after this
  Offset step_;
  Offset window_begin_ = 0;
  Offset window_end_ = 0;
  Offset begin_;  // where to read forward: the first position found, or the newest complete one
  bool complete_ = false;
  bool forwards_ = false;
  PositionScan scan_;
};

// Finds the offset here of the first kept record at or after an offset of a source, if that record is too old
// to be remembered. Bisects the log until it is close, and then reads on from there. If compaction or a
// deletion has removed positions, the result is the last known place before that record.
class OffsetSearch {
 public:
  // Searches the log below `end`. If the record is not there, the result is `end`. With a successor, it is
  // then the place at which the flow passed the offset, because the successor's records follow.
  OffsetSearch(const storage::Log& log, SourceKey source, Offset wanted, Offset end, bool has_successor);

  // Records at the start of the log whose position has been deleted count as those of other sources.
  void pass_nameless_records() { passed_ = true; }

  std::optional<Offset> next_read() const;  // null: result() is final
  Status on_read(ByteView batches);
  Offset result() const { return result_; }

 private:
  void look_between(Offset low, Offset high);
  std::optional<Offset> next_in(const PositionBatch& position) const;
  std::optional<Offset> find_in(const PositionBatch& position, Offset here) const;
  void go_through(const PositionBatch& position, Offset here);

  const storage::Log& log_;
  const SourceKey source_;
  const Offset wanted_;
  const Offset end_;
  const bool has_successor_;
  Offset result_;
  Offset low_ = 0;   // the flow had not reached the record here
  Offset high_ = 0;  // the flow had passed the record here
  Offset middle_ = 0;
  bool passed_ = false;  // a position has confirmed low_
  bool near_ = false;
  bool found_ = false;
  PositionScan scan_;
};

}  // namespace tributary::link
