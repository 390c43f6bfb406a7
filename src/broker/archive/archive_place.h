// What the shards and the archive's pool tell each other about partitions.
#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "tributary/archive/segment_object.h"
#include "tributary/archive/topic_manifest.h"

namespace tributary::broker {

// A partition that is led here.
struct ArchivePlace {
  size_t shard = 0;
  Uuid topic_id;
  int32_t partition = 0;
  uint64_t term = 0;  // differs each time the partition is taken over; work of an earlier term does not count
};

// A topic whose first partition is led here.
struct LedTopic {
  std::string name;
  Uuid id;
  archive::TopicManifest manifest;
  std::vector<NodeId> replicas;  // of that partition
  bool is_backed_up = false;
};

// How far the archive is behind a partition.
struct ArchiveLag {
  std::string topic;
  Uuid topic_id;
  int32_t partition = 0;
  Offset archived = -1;   // the first offset that is not archived; -1: not known yet
  Offset end = 0;         // the high watermark
  Offset stable_end = 0;  // the records from here on wait for an open transaction
  uint64_t bytes = 0;
  int64_t ms = 0;                      // how long the oldest record has waited
  TimestampMs complete = 0;            // the archive has all records that were appended before this time
  bool is_hourly = false;              // hourly files are made of the partition
  archive::OffsetRange expected = {};  // see PartitionUpload::expected()
  Offset log_start = 0, log_end = 0;
  ArchivePlace place = {};
  bool has_table = false;
  LeaderEpoch epoch{};
  // With hourly files or a table, as in archive::HourlyProgress.
  TimestampMs copied = INT64_MAX, told = 0;
  std::string waits_for = {};

  int64_t records() const { return archived < 0 ? 0 : std::max<int64_t>(end - archived, 0); }
};

}  // namespace tributary::broker
