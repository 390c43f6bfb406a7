// The directory __cluster_metadata-0 as every quorum member keeps it: the log, its snapshots and the voters
// that they name. It delivers committed records to the listener, once and in order. Runs on the control
// thread.
#pragma once
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "control_records.h"
#include "snapshot_store.h"
#include "tributary/base/random.h"
#include "tributary/storage/log.h"

namespace tributary::quorum {

inline constexpr std::string_view kMetadataTopic = "__cluster_metadata";

class MetadataStore {
 public:
  MetadataStore(MetadataStoreOptions options, Listener& listener);

  // Opens or creates the directory and delivers the newest intact snapshot. Returns kCorruption if snapshots
  // and log together do not give the whole state.
  Status open();
  // Renames the directory after open() has failed with `why`. Returns a line for the log.
  Result<std::string> set_aside(const Error& why, Random& random);
  // Delivers the log from delivered() to `end`, in whole batches. A batch that goes beyond `end` waits.
  Status deliver_up_to(Offset end);
  Offset delivered() const { return delivered_; }  // exclusive
  // Reads whole batches, beginning with the one that contains `from`. Returns at least one batch, and beyond
  // that no more than `max_bytes`.
  Result<std::vector<uint8_t>> read(Offset from, size_t max_bytes) const;
  // Returns the CRC of the batch that has the record before `end`, or null if it cannot be read.
  using BatchCrc = std::array<uint8_t, 4>;
  std::optional<BatchCrc> crc_before(Offset end) const;
  // Calls `take` for each whole batch of the log up to `end`, from the one that contains `from` on.
  Status read_batches(Offset from, Offset end,
                      const std::function<Status(const wire::BatchView&)>& take) const;

  // Replaces the log with a downloaded snapshot, which is already in the directory under its final name, and
  // delivers it. Returns false if the snapshot is damaged; it was removed then.
  Result<bool> adopt_snapshot(const OffsetAndEpoch& end);

  storage::Log& log() { return *log_; }
  const storage::Log& log() const { return *log_; }
  SnapshotStore& snapshots() { return snapshots_; }
  const SnapshotStore& snapshots() const { return snapshots_; }
  const std::string& directory() const { return directory_; }
  std::string opening_fault() const;  // what open() had to leave out; may be empty
  // The position after the last record of the log, or of the snapshot if the log has no record after it.
  OffsetAndEpoch end() const;

  // Applies the retention limits: removes old snapshots and the part of the log that a snapshot covers.
  Status clean(TimestampMs now);
  Status sync();

  VoterSet voters;
  std::vector<NodeId> electorate;  // the voters in the last leader's epoch

 private:
  Status open_log();
  Status check_segments() const;
  Status load_snapshot();
  Status drop_log_before(const OffsetAndEpoch& snapshot);
  Status deliver_snapshot(const OffsetAndEpoch& end, SnapshotFile& file);
  Status deliver_batch(const wire::BatchView& batch);
  Status take_control(const wire::BatchView& batch);
  bool over_size() const;
  bool over_age(TimestampMs now);

  MetadataStoreOptions options_;
  std::string directory_;
  Listener& listener_;
  SnapshotStore snapshots_;
  storage::LogProbe probe_;
  std::unique_ptr<storage::Log> log_;
  Offset delivered_ = 0;
  LeaderEpoch delivered_epoch_{0};
  std::string damage_;  // what is wrong with the last damaged snapshot
};

}  // namespace tributary::quorum
