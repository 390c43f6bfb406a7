#include "tributary/control/metadata_follower.h"

#include "controller/snapshot_records.h"
#include "tributary/base/assert.h"

namespace tributary::control {
namespace {

constexpr int64_t kSnapshotRetryMs = 60'000;

}  // namespace

Status MetadataFollower::on_snapshot(const quorum::SnapshotContent& snapshot) {
  builder_.reset();
  builder_.set_kraft_version(snapshot.kraft_version);
  for (const ByteView value : snapshot.values) TRIBUTARY_TRY(builder_.apply(value));
  last_offset_ = snapshot.end.offset - 1;
  last_epoch_ = snapshot.end.epoch;
  last_timestamp_ = snapshot.last_contained_timestamp;
  bytes_since_snapshot_ = 0;
  return {};
}

Status MetadataFollower::on_commit(const quorum::CommittedBatch& batch) {
  TRIBUTARY_ASSERT(batch.last_offset > last_offset_, "records would be applied twice");
  for (const ByteView value : batch.values) {
    if (Status applied = builder_.apply(value); !applied) {
      failed_ = true;
      return applied;
    }
  }
  builder_.set_kraft_version(batch.kraft_version);
  last_offset_ = batch.last_offset;
  last_epoch_ = batch.epoch;
  last_timestamp_ = batch.timestamp;
  bytes_since_snapshot_ += batch.size_bytes;
  return {};
}

Status MetadataFollower::publish() {
  TRIBUTARY_ASSIGN(image_, builder_.publish(last_offset_, last_epoch_));
  return {};
}

Status MetadataFollower::keep_snapshots(quorum::Quorum& quorum, const config::Values& values,
                                        TimestampMs now) {
  Status kept;
  if (snapshot_due(values, now)) kept = take_snapshot(quorum, now);
  if (!kept) {
    kept.error().message.insert(0, "cannot take a snapshot of the metadata: ");
    retry_at_ = now + kSnapshotRetryMs;
  }
  const Status cleaned = quorum.clean(now);
  return kept ? cleaned : kept;
}

bool MetadataFollower::snapshot_due(const config::Values& values, TimestampMs now) const {
  if (failed_ || now < retry_at_ || bytes_since_snapshot_ == 0 || builder_.in_transaction()) return false;
  const int64_t max_bytes = values.get_long("metadata.log.max.record.bytes.between.snapshots");
  const int64_t interval = values.get_long("metadata.log.max.snapshot.interval.ms");
  return bytes_since_snapshot_ >= static_cast<uint64_t>(max_bytes) ||
         (interval > 0 && now - last_snapshot_ >= interval);
}

Status MetadataFollower::take_snapshot(quorum::Quorum& quorum, TimestampMs now) {
  const Image& image = *image_;
  TRIBUTARY_ASSERT(image.offset() <= last_offset_, "the snapshot would have records behind its end");
  image.check_invariants();
  TRIBUTARY_TRY(quorum.write_snapshot({last_offset_ + 1, last_epoch_}, last_timestamp_, now,
                                      [&](const auto& take) { return write_image(image, take); }));
  bytes_since_snapshot_ = 0;
  last_snapshot_ = now;
  return {};
}

}  // namespace tributary::control
