// Replays the committed records of a quorum into images, and takes snapshots of them as Kafka's settings say.
// Voters and observers use this. One thread (control).
#pragma once
#include "tributary/config/values.h"
#include "tributary/control/image_builder.h"
#include "tributary/quorum/quorum.h"

namespace tributary::control {

class MetadataFollower final : public quorum::Listener {
 public:
  MetadataFollower(ReplayOptions options, TimestampMs now) : builder_(options), last_snapshot_(now) {}

  // The last published revision; null before the first.
  const ImagePtr& image() const { return image_; }
  Offset last_offset() const { return last_offset_; }  // replayed, also within a metadata transaction
  bool failed() const { return failed_; }              // a committed record could not be replayed

  bool has_news() const { return builder_.has_news(); }  // see ImageBuilder
  // A metadata transaction has begun. The image is the one before it.
  bool in_transaction() const { return builder_.in_transaction(); }

  // Publishes an image of all records replayed so far.
  Status publish();
  // Takes a snapshot if one is due, and deletes old snapshots and old segments. If this fails, for example
  // because the disk is full, the log stays as it is, and a later call tries again.
  Status keep_snapshots(quorum::Quorum& quorum, const config::Values& values, TimestampMs now);

  Status on_snapshot(const quorum::SnapshotContent& snapshot) override;
  Status on_commit(const quorum::CommittedBatch& batch) override;
  Status on_leader(quorum::LeaderAndEpoch) override { return {}; }

 private:
  bool snapshot_due(const config::Values& values, TimestampMs now) const;
  Status take_snapshot(quorum::Quorum& quorum, TimestampMs now);

  ImageBuilder builder_;
  ImagePtr image_;
  bool failed_ = false;
  Offset last_offset_ = -1;
  LeaderEpoch last_epoch_ = kNoLeaderEpoch;
  TimestampMs last_timestamp_ = 0;
  uint64_t bytes_since_snapshot_ = 0;
  TimestampMs last_snapshot_;
  TimestampMs retry_at_ = 0;  // after a snapshot that failed
};

}  // namespace tributary::control
