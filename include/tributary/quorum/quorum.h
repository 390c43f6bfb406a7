// The replicated metadata log (__cluster_metadata) as the controller sees it. Appends go to the leader, and
// committed records come back through the Listener, on the leader as on every other node, so the metadata
// image is built in one way only. raft_node.h implements it for voters, observer.h for nodes that only
// follow. All calls come from the control thread.
#pragma once
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/storage/file_system.h"

namespace tributary::quorum {

// A position in the log: the end offset (exclusive) and the epoch of the record before it.
struct OffsetAndEpoch {
  Offset offset = 0;
  LeaderEpoch epoch{0};
  auto operator<=>(const OffsetAndEpoch&) const = default;
};

struct LeaderAndEpoch {
  NodeId leader = kNoNode;
  LeaderEpoch epoch = kNoLeaderEpoch;
};

struct Voter {
  NodeId id = kNoNode;
  Uuid directory_id;
  std::vector<Endpoint> endpoints;
  int16_t min_kraft_version = 0;
  int16_t max_kraft_version = 1;
  bool operator==(const Voter&) const = default;
};

// What is known about a replica's progress, for DescribeQuorum.
struct ReplicaFacts {
  NodeId id = kNoNode;
  Uuid directory_id;
  Offset log_end_offset = -1;
  TimestampMs last_fetch = kNoTimestamp;
  TimestampMs last_caught_up = kNoTimestamp;
};

struct QuorumFacts {
  LeaderAndEpoch leader;
  Offset high_watermark = -1;
  std::vector<ReplicaFacts> voters;
  std::vector<ReplicaFacts> observers;
  std::vector<Voter> nodes;  // where the voters can be reached
};

// One committed batch. Its views are valid only during the call.
struct CommittedBatch {
  Offset base_offset = 0;
  Offset last_offset = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;
  TimestampMs timestamp = kNoTimestamp;
  size_t size_bytes = 0;
  std::span<const ByteView> values;  // the record values; empty for a control batch
  int16_t kraft_version = 0;         // the level as of this batch
};

struct SnapshotContent {
  OffsetAndEpoch end;
  TimestampMs last_contained_timestamp = kNoTimestamp;
  std::span<const ByteView> values;
  int16_t kraft_version = 0;
};

// Receives what is committed. If it returns an error, the call that delivered the records fails with it,
// since records that cannot be understood must not be skipped.
class Listener {
 public:
  virtual ~Listener() = default;
  virtual Status on_snapshot(const SnapshotContent& snapshot) = 0;  // replaces everything before
  virtual Status on_commit(const CommittedBatch& batch) = 0;
  // Called when everything that the directory held at open has been delivered. Nothing has been written yet,
  // so an error leaves the directory as it was.
  virtual Status on_read(int16_t /*kraft_version*/) { return {}; }
  virtual Status on_leader(LeaderAndEpoch leader) = 0;  // all batches of earlier epochs have been delivered
};

// Calls `take` once for each record value of a snapshot, in order.
using SnapshotSource = std::function<Status(const std::function<Status(ByteView)>& take)>;

class Quorum {
 public:
  virtual ~Quorum() = default;

  virtual LeaderAndEpoch leader() const = 0;
  virtual Offset high_watermark() const = 0;  // exclusive
  // Appends one batch, completely or not at all, and returns the offset of its last record. The batch is
  // committed once on_commit() has received that offset; a quorum of one does that before this returns.
  // Returns kTooLarge above kMaxBatchBytes and kBusy if this node is not the leader. After a failed sync
  // (kIo) every append fails, because it is unknown what reached the disk.
  virtual Result<Offset> append(std::span<const ByteView> values, TimestampMs now) = 0;

  virtual OffsetAndEpoch latest_snapshot() const = 0;  // 0-0 if there is only the bootstrap snapshot
  // Writes a snapshot. `content` is the state as of `end`, which must not be above the high watermark.
  virtual Status write_snapshot(OffsetAndEpoch end, TimestampMs last_contained_timestamp, TimestampMs now,
                                const SnapshotSource& content) = 0;
  // Applies the retention limits: removes old snapshots and the part of the log that a snapshot covers.
  virtual Status clean(TimestampMs now) = 0;

  virtual QuorumFacts describe(TimestampMs now) const = 0;
  // Replaces the servers that are asked for the leader while none is known. An empty list changes nothing.
  virtual void set_bootstrap(std::vector<Endpoint> servers) = 0;
  virtual Status close() = 0;
};

// Where a member of the quorum keeps the log, and how much of it.
struct MetadataStoreOptions {
  storage::FileSystem* fs = nullptr;  // outlives the quorum
  std::string log_dir;                // holds __cluster_metadata-0
  TimestampMs now = 0;
  int64_t segment_bytes = 1 << 30;
  int64_t segment_ms = 7LL * 24 * 3600 * 1000;
  int64_t max_retention_bytes = 100LL << 20;  // of log and snapshots; -1: no limit
  int64_t max_retention_ms = 7LL * 24 * 3600 * 1000;
  bool keep_damaged = false;  // see storage::LogOptions; else damaged records are cut off and fetched again
};

inline constexpr size_t kMaxBatchBytes = 8 << 20;
inline constexpr std::string_view kMetadataDirectory = "__cluster_metadata-0";

}  // namespace tributary::quorum
