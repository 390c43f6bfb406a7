// Turns what is known of a topic's partitions into the spans and buckets of its timeline. Pure.
#pragma once
#include <map>

#include "common/activity_reports.h"
#include "tributary/archive/segment_object.h"
#include "tributary/ops/timeline.h"

namespace tributary::ops {

inline constexpr size_t kMostBuckets = 200;
inline constexpr size_t kMostSpansOfKind = 32;  // in one partition

// Consecutive records, which count as spread evenly over their time.
struct Stretch {
  archive::OffsetRange offsets;
  TimestampMs from_time = 0, to_time = 0;
  double bytes = 0;
};

// All lists are in the order of the offsets.
struct PartitionRecords {
  std::vector<Stretch> archived, disk;
  std::vector<archive::OffsetRange> gaps;
  std::optional<Offset> unarchived;  // the leader has yet to upload the records from here on
  uint64_t archived_bytes = 0;       // with the objects that do not count
};
using TopicRecords = std::map<int32_t, PartitionRecords>;

// Divides a log at the records that its leader has found. `facts.found` is for `times`, which ascend.
std::vector<Stretch> stretches_of_log(const LeaderFacts& facts, const std::vector<TimestampMs>& times,
                                      TimestampMs now);

// The objects with the offsets in `skipped` were not listed, so what seems to be missing there is no gap. It
// gets the times of its neighbours, and as many bytes for each record as the others have.
PartitionRecords records_in_archive(const archive::SegmentListing& stored, archive::OffsetRange expected,
                                    const std::vector<archive::OffsetRange>& skipped);

// Returns 0, and at most `most` - 1 of the borders between buckets that fall into the time of the logs.
std::vector<TimestampMs> times_to_look_up(const TopicRecords& records, size_t most);

// Fills in the times, bytes, buckets and spans. Returns false if a partition has too many spans of a kind:
// the last one then includes all later ones.
bool lay_out_timeline(const TopicRecords& records, TopicTimeline& timeline);

}  // namespace tributary::ops
