// A replica in the role of a follower. It decides what to ask the leader for and applies the response to the
// log. It truncates by leader epoch only (KIP-101, KIP-279, KIP-320, KIP-595's diverging epoch in Fetch). It
// lives on the partition's shard and never waits for a disk: it returns a FetchAction instead.
#pragma once
#include "tributary/replica/compaction_guard.h"
#include "tributary/replica/fetch_target.h"
#include "tributary/storage/log.h"

namespace tributary::replica {

// Returns the offset in wire::kDeletedTag, or 0.
Offset deleted_until(const wire::FetchResponse::PartitionData& answer);
Offset deleted_from(const wire::FetchResponse::PartitionData& answer);  // see Log::deleted_from()

class FollowerState final : public FetchTarget {
 public:
  // `log` must outlive this object. `high_watermark` is the last one that this replica knew.
  FollowerState(storage::Log& log, LeaderEpoch leader_epoch, Offset high_watermark);

  FetchAction begin() const override;
  FetchPosition position() const override;
  void on_response(const ResponseTimes& times) override { guard_.on_response(times); }
  void on_no_news(TimestampMs asked_ms) override { guard_.on_no_news(asked_ms); }
  FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) override;
  FetchAction on_leader_offsets(Offset start, Offset end);
  void truncated();  // call it after kTruncate and kStartAt

  LeaderEpoch leader_epoch() const { return leader_epoch_; }
  // The leader's high watermark, or the log end if that is lower. It goes back only if the log is truncated
  // below it.
  Offset high_watermark() const { return high_watermark_; }
  storage::Log& log() { return log_; }
  // The leader's archive lacks the records from here on. 0 until the leader has said it.
  Offset tombstones_kept_from() const { return tombstones_kept_from_; }
  Offset deleted_until() const { return deleted_until_; }  // see Partition

 private:
  FetchAction sync_action() const;
  const storage::LogLoss* gap() const;  // null if the log has none
  FetchAction close_gap(const storage::LogLoss& gap, Offset leader_start, Offset leader_end);
  FetchAction refused(wire::ErrorCode code) const;
  FetchAction diverged(const wire::FetchResponse::EpochEndOffset& leader) const;
  FetchAction take(const wire::FetchResponse::PartitionData& answer);
  Status append(const wire::FetchResponse::PartitionData& answer);

  storage::Log& log_;
  CompactionGuard guard_;
  Offset tombstones_kept_from_ = 0;
  Offset deleted_until_ = 0;
  LeaderEpoch leader_epoch_;
  Offset high_watermark_;
  bool compared_ = false;  // the leader's log was compared and does not diverge
  bool lacks_space_ = false;
};

}  // namespace tributary::replica
