// Notices that the cleaner of a compacted source has removed tombstones before a flow has read them. The
// flow's topic then keeps deleted keys, and cannot simply begin anew, because it has other sources too.
//
// A Tributary source waits for the flow, and says so if it has given up. Apache Kafka says nothing. Then
// offsets that are missing are suspect once the flow is behind by more than delete.retention.ms.
//
// It does no IO, and lives on the partition's shard.
#pragma once
#include "tributary/replica/compaction_guard.h"

namespace tributary::link {

class TombstoneWatch {
 public:
  // The flow had read all that the source had at `complete_at`. It stores that time with its position.
  explicit TombstoneWatch(TimestampMs& complete_at) : complete_at_(complete_at) {}

  // As in FetchTarget. The flow continues at `next`.
  void on_response(const replica::ResponseTimes& times) { times_ = times; }
  void on_no_news(TimestampMs asked_ms, Offset next);
  // Returns whether tombstones from `next` on may be missing.
  bool has_missed(const wire::FetchResponse::PartitionData& answer, Offset next, int64_t delete_retention_ms);

 private:
  void note_progress(Offset next);

  TimestampMs& complete_at_;
  replica::ResponseTimes times_;
  Offset source_end_ = INT64_MAX;
  replica::CopyGoal goal_;
  bool is_beginning_ = false;  // the flow has begun here, and has not had all records yet
};

}  // namespace tributary::link
