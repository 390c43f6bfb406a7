// Decides which pieces of a partition become hourly files together: what follows the group before, as long as
// that fits in memory.
#pragma once
#include <optional>
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/archive/timeline.h"

namespace tributary::archive {

inline constexpr uint64_t kHourlyGroupBytes = 32 << 20;

// Returns when the hour of `time` is over, in UTC.
constexpr TimestampMs end_of_hour(TimestampMs time) { return (time / 3'600'000 + 1) * 3'600'000; }

// How far the files of a partition are.
struct HourlyPosition {
  Offset next = 0;                     // files have all earlier records
  Offset list_from = 0;                // objects that begin before are of no interest
  LeaderEpoch epoch = kNoLeaderEpoch;  // of the leader whose log the last files were made of
  Offset repeated = 0;                 // so many offsets had files already, with records that were lost since
};

// Lists what has no files yet. `first_new` is the lowest first offset of the objects that were stored since
// the last call. After an unclean election the log continues differently from an earlier offset: then
// `position` moves to the first record of the new log that is in no file.
Result<Timeline> list_waiting(ObjectStore& store, const PartitionAddress& address, Offset first_new,
                              HourlyPosition& position);

struct HourlyGroup {
  Offset from = 0, until = 0;  // exclusive
  Offset list_from = 0;        // its first object begins here
  LeaderEpoch epoch{};         // of the leader whose log it is a part of
  Offset repeated = 0;         // as in the position
  TimestampMs hour_end = 0;    // of the hour in which its first piece ends
  bool is_full = false;        // otherwise pieces that are stored later can belong to it
};
// Returns null if nothing is stored from there on.
std::optional<HourlyGroup> next_group(const Timeline& timeline, const HourlyPosition& position);

// Where a group ends is decided once, even if two brokers take themselves for the leader: the first one
// stores it in an object that the other finds. CLUSTER/TOPIC/TOPIC-ID/hourly-PARTITION/N has the numbers
// `from`, `until`, `list_from` and `epoch`, and N.done is beside it when all files of the group are there. N
// falls with each group by the number of its offsets, so the last decision is the first object of a listing.
struct HourlyDecision {
  Offset from = 0, until = 0, list_from = 0;
  LeaderEpoch epoch = kNewestEpoch;  // as in the group
  Offset repeated = 0;
  bool is_done = false;

  HourlyPosition end() const { return {until, list_from, epoch, repeated}; }
};
Result<HourlyDecision> decide(ObjectStore& store, const PartitionAddress& address, const HourlyGroup& group);
// Returns the records that the files are made of.
Result<SegmentContent> read_group(ObjectStore& store, const PartitionAddress& address,
                                  const Timeline& timeline, const HourlyDecision& decision);
Status set_done(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision);
// Returns null if no group has been decided yet.
Result<std::optional<HourlyDecision>> last_decision(ObjectStore& store, const PartitionAddress& address);

}  // namespace tributary::archive
