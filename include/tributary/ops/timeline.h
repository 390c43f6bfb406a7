// Where the records of a topic are over time: in the archive, on the brokers' disks, or nowhere.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

// Spans of different kinds overlap.
struct TimelineSpan {
  enum class Kind { kArchived, kDisk, kWaiting, kGap };  // waiting: on disk, and not yet in the archive

  Kind kind = Kind::kDisk;
  TimestampMs from_time = 0, to_time = 0;   // a gap has the times of its neighbours
  Offset start_offset = 0, end_offset = 0;  // the end is exclusive
};

struct PartitionTimeline {
  int32_t partition = 0;
  std::vector<TimelineSpan> spans;
};

// An estimate: the records of an object or a log count as spread evenly over its time.
struct TimelineBucket {
  TimestampMs from_time = 0, to_time = 0;
  int64_t records = 0, bytes = 0;
};

struct TopicTimeline {
  std::string topic;
  bool exists = false;  // else only the archive has it
  bool is_archived = false;
  std::optional<std::string> deleted_topic_id;  // of an archived topic whose name this one has taken
  TimestampMs now = 0;
  std::optional<TimestampMs> from_time, to_time;  // empty without records
  int64_t archived_bytes = 0;
  std::optional<TimestampMs> hourly_files_until;
  std::vector<TimelineBucket> buckets;
  size_t partitions_total = 0;
  std::vector<PartitionTimeline> partitions;  // the first 256
};

struct TimelineOptions {
  std::string topic;
};

// Notes say what was left out of a topic with very many partitions or objects.
Result<TopicTimeline> topic_timeline(Session& session, const TimelineOptions& options);

Json to_json(const TimelineSpan& span);
Json to_json(const PartitionTimeline& partition);
Json to_json(const TimelineBucket& bucket);
Json to_json(const TopicTimeline& timeline);

}  // namespace tributary::ops
