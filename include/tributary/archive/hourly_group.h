// Decides which objects of a partition become hourly files together. A group begins where the one before has
// ended, and is as large as fits in memory.
#pragma once
#include <optional>
#include <set>

#include "tributary/archive/hourly_files.h"
#include "tributary/archive/object_store.h"
#include "tributary/archive/timeline.h"

namespace tributary::archive {

inline constexpr uint64_t kHourlyGroupBytes = 32 << 20;

// How far the files of a partition are.
struct HourlyPosition {
  Offset next = 0;                     // the files have all earlier records
  Offset list_from = 0;                // objects that begin earlier need not be listed
  LeaderEpoch epoch = kNoLeaderEpoch;  // of the leader whose log the last files were made of
  // How often the position has gone back, in offsets. If files reach to 100 and an unclean election cuts the
  // log at 70, `next` becomes 70 and `repeated` 30. The sum keeps growing, so names stay unique.
  Offset repeated = 0;
};

struct HourlyListing {
  Offset from = 0;  // objects that begin earlier are left out
  SegmentListing stored;
  Timeline timeline;
};
// Lists the objects that have no files yet. `first_new` is the lowest first offset of the objects that were
// stored since the last call. After an unclean election the log continues differently from an earlier offset.
// Then `position` moves to the first record of the new log that is in no file.
Result<HourlyListing> list_waiting(ObjectStore& store, const PartitionAddress& address, Offset first_new,
                                   HourlyPosition& position);

struct HourlyGroup {
  Offset from = 0, until = 0;  // exclusive
  Offset list_from = 0;        // where the first object begins
  LeaderEpoch epoch{};         // of the leader whose log the group is a part of
  Offset repeated = 0;         // as in the position
  bool is_full = false;        // otherwise objects that are stored later can join the group
  bool is_inherited = false;  // the files of an earlier topic or log have the records, so the group gets none
};
// Returns null if nothing is stored between the position and `limit`.
std::optional<HourlyGroup> next_group(const Timeline& timeline, const HourlyPosition& position,
                                      Offset limit = INT64_MAX);

// Where a group ends is decided once, even if two brokers take themselves for the leader. The first one
// stores the decision with a conditional PUT, and the other one follows it.
//
// CLUSTER/TOPIC/TOPIC-ID/hourly-PARTITION/N has the numbers `from`, `until`, `list_from` and `epoch`, and the
// word `inherited` if that applies. N.done stands beside it when all files of the group are written. N falls
// with each group by the number of its offsets, so a listing begins with the last decision. A FilesNote comes
// before N.done.
struct HourlyDecision {
  Offset from = 0, until = 0, list_from = 0;
  LeaderEpoch epoch = kNewestEpoch;  // as in the group
  Offset repeated = 0;
  bool is_inherited = false;
  bool is_done = false;  // known to need no more files

  HourlyPosition end() const { return {until, list_from, epoch, repeated}; }
};
// Returns the decision that counts, which may be another broker's.
Result<HourlyDecision> decide(ObjectStore& store, const PartitionAddress& address, const HourlyGroup& group);
// Sets the format, layout and time zone to those of the first broker that has begun the group's files. With
// other ones, the files would get other names, and stand beside the first. They are stored in N.style.done.
inline constexpr std::string_view kStyleSuffix = ".style.done";
Status decide_style(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision,
                    HourlyOptions& options);
// Returns the records that the files are made of.
Result<SegmentContent> read_group(ObjectStore& store, const PartitionAddress& address,
                                  const Timeline& timeline, const HourlyDecision& decision);
// What a group's files are, so that a listing shows whether one is lost. It is the name of an empty object:
// N.files-FROM-UNTIL-TAG-COUNT-HOUR-HOUR….done, with hours such as 2026033114. Earlier versions skip it
// because of its ending, and wrote none.
struct FilesNote {
  static constexpr size_t kMostHours = 12;

  Offset from = 0, until = 0;
  uint32_t tag = 0;  // as in the files' names
  size_t count = 0;
  std::set<Hour> hours = {};  // of their folders; only the earliest if there are more

  std::string text() const;  // the name between its two dots
  static std::optional<FilesNote> parse(std::string_view key);
  bool operator==(const FilesNote&) const = default;
};
std::string decisions_folder(const PartitionAddress& address);
Status note_files(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision,
                  size_t count, const std::set<Hour>& hours);
Status set_done(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision);
// Returns null if no group has been decided yet.
Result<std::optional<HourlyDecision>> last_decision(ObjectStore& store, const PartitionAddress& address);
// Returns the decisions with files of their own that include the offset. Logs that were cut have several.
Result<std::vector<HourlyDecision>> decisions_with(ObjectStore& store, const PartitionAddress& address,
                                                   Offset offset);
// The last decision among those that are not inherited.
Result<std::optional<HourlyDecision>> last_own_decision(ObjectStore& store, const PartitionAddress& address);

}  // namespace tributary::archive
