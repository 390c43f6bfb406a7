// Reads the segments of all logs again, slowly, so that a disk that returns wrong bytes is noticed
// while other replicas are good. The first pass begins at the start, the next a day after the one before has
// ended.
#pragma once
#include <optional>
#include <vector>

#include "partitions/partition_service.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/replica/partition.h"
#include "tributary/storage/segment_check.h"

namespace tributary::broker {

class LogScrubber {
 public:
  using OnDamage = PartitionService::OnDamage;

  struct Place {
    size_t shard;
    Uuid topic_id;
    int32_t partition;
    Offset end;  // when the pass began: a log may grow faster than it is checked
  };

  LogScrubber(PartitionService& service, OnDamage on_damage)
      : service_(service), on_damage_(std::move(on_damage)) {}

  // 0: pause. The first call starts it, when all logs are open.
  void set_rate(int64_t bytes_per_second);
  // Checks this log before the next one of the pass, or at once between passes. Any thread.
  void check_soon(const Place& place);
  // To be called while the shards still run.
  void stop() { job_.stop(); }
  uint64_t checked_bytes() const { return checked_bytes_.value(); }  // any thread

 private:
  // It holds one segment at a time, because a segment that is held keeps its disk space when it is deleted.
  struct Reading {
    Place place;
    Offset from = 0;
    Offset suspect = -1;  // the segment in which damage was found once
    std::optional<storage::SegmentCheck> segment = {};
  };

  void run();
  std::optional<Place> next_place();
  std::vector<Place> partitions();
  std::optional<storage::SegmentCheck> segment_from(const Place& place, Offset offset);
  // Returns the bytes that it has read, or nothing at the end of the log.
  std::optional<uint64_t> step(Reading& reading);
  void report(const Place& place, Offset base, const Error& error);

  PartitionService& service_;
  Node& node_ = service_.node;
  const OnDamage on_damage_;
  std::atomic<int64_t> rate_{0};
  Mutex mutex_;
  std::vector<Place> urgent_ GUARDED_BY(mutex_);
  Counter checked_bytes_;
  // Of the job.
  std::vector<Place> pass_;  // what is left of it
  std::optional<Reading> reading_;
  std::optional<std::chrono::steady_clock::time_point> next_pass_{std::in_place};  // none during a pass
  JobPool::Job job_{node_.jobs, [this] { run(); }};
};

}  // namespace tributary::broker
