// The one definition of a group's lag, for the metrics, the console and the command line. It is computed in
// rounds, from the group's offsets and from what the leaders answer. It does no IO.
//
// A group lags from the first record on that it would get: markers and aborted records before that do not
// count. Without a commit it would get all records. What was deleted before the group has read it is no lag,
// and is counted apart. When that first record arrived follows from the ends that its partition had in
// earlier rounds, because producers may give records any timestamp. Only for records that are older than this
// history does the timestamp count.
//
// A share group's start offset stands for the commit. Records behind it that the group has finished are no
// lag.
#pragma once
#include <map>
#include <optional>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/wire/messages/fetch.h"

namespace tributary::link {

// The ends that a partition has had. The older they are, the fewer are kept.
class EndHistory {
 public:
  static constexpr size_t kMostSamples = 32;

  void add(Offset end, TimestampMs now);
  void forget_before(Offset offset);
  // Returns null if the record was there from the beginning. `offset` must be below the last end.
  std::optional<TimestampMs> arrival_of(Offset offset) const;
  TimestampMs beginning() const { return samples_.front().first_seen; }
  size_t size() const { return samples_.size(); }

 private:
  struct Sample {
    Offset end;
    TimestampMs first_seen, last_seen;
  };
  std::vector<Sample> samples_;
};

// The lags in one partition. Groups with the same offset share the work.
class PartitionLag {
 public:
  static constexpr Offset kNoCommit = -1;  // the offset in a partition that is only assigned
  // What a round may ask of one leader.
  static constexpr size_t kMostFetches = 32, kMostFetchedBytes = 8 << 20;

  // A round calls these in this order. Without set_bounds(), its lags are unknown.
  void begin_round();
  void add_committed(Offset offset);
  bool drop_unused();  // returns true if no group is left
  Offset least_committed() const { return positions_.begin()->first; }
  struct Bounds {
    Offset start, local_start, end;  // only the archive has the records before local_start
  };
  void set_bounds(Bounds bounds, TimestampMs now);

  struct Read {
    Offset committed;
    Offset from;
    int32_t max_bytes;
    bool is_urgent;  // the group stands still, perhaps only before a marker
  };
  // Returns what to fetch with read_committed, if that would make a lag more exact.
  std::optional<Read> next_read() const;
  void take(const Read& read, const wire::FetchResponse::PartitionData& answer);

  struct Lag {
    int64_t records;
    std::optional<int64_t> ms;
    int64_t deleted = 0;         // offsets that the group has not read, and never will
    bool may_be_marker = false;  // it is a single one, and was gone before the first round
    Offset next = -1;            // of the first record that it has not read, if there is one
  };
  // Returns null if the lag is unknown: the leader has not answered, or the offset is beyond the end.
  std::optional<Lag> lag_of(Offset committed, TimestampMs now, int64_t finished = 0);

 private:
  struct Position {
    Offset next = 0;        // the group gets no record of the log between its offset and this one
    bool is_found = false;  // it gets this one
    std::optional<TimestampMs> arrival = {};
    int64_t deleted = 0;
    bool may_be_marker = false;
    int age = 0;  // rounds since it was found; compaction may have removed the record
    bool is_new = true;
    bool is_used = true;
    int reads = 0;       // in this round
    bool waits = false;  // for the next round

    void move_to(Offset offset);
  };

  std::map<Offset, Position> positions_;  // by committed offset
  std::optional<Bounds> bounds_;
  Offset last_start_ = 0;
  EndHistory history_;
};

// The lag of a group in several partitions.
struct LagSum {
  int64_t records = 0, ms = 0, deleted = 0;  // of those partitions whose lag is known
  int64_t doubtful = 0;                      // of `deleted`, those that may have been markers
  size_t unknown = 0;                        // the others

  void add(const std::optional<PartitionLag::Lag>& lag);
  void add(const LagSum& other);
  // A sum that lacks a partition would look as if the group had caught up, so it counts as not known.
  std::optional<int64_t> total() const { return unknown > 0 ? std::nullopt : std::optional(records); }
};

}  // namespace tributary::link
