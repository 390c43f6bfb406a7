// Computes the lag of groups in rounds, from their offsets and from what the leaders answer. It does no IO.
//
// A group lags from the first record on that it would get: markers and aborted records before that do not
// count. When that record arrived follows from the ends that its partition had in earlier rounds, because
// producers may give records any timestamp. Only for records that are older than this history does the
// timestamp count.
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
  // A round calls these in this order. Without set_bounds(), its lags are unknown.
  void begin_round();
  void add_committed(Offset offset);
  bool drop_unused();  // returns true if no group is left
  struct Bounds {
    Offset local_start, end;
    bool is_tiered;  // consumers also get records before local_start
  };
  void set_bounds(const Bounds& bounds, TimestampMs now);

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
  };
  std::optional<Lag> lag_of(Offset committed, TimestampMs now);

 private:
  struct Position {
    Offset next = 0;        // the group gets no record of the log between its offset and this one
    bool is_found = false;  // it gets this one
    std::optional<TimestampMs> arrival = {};
    bool is_new = true;
    bool is_used = true;
    int reads = 0;       // in this round
    bool waits = false;  // for the next round

    void move_to(Offset offset);
  };

  std::map<Offset, Position> positions_;  // by committed offset
  std::optional<Bounds> bounds_;
  EndHistory history_;
};

}  // namespace tributary::link
