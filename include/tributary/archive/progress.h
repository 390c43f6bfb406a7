// Each broker records how far the partitions and topics that it leads are archived:
//
//   CLUSTER/progress-BROKER.json
//
// A new leader whose log ends where the record says need not list the partition's objects. Readers learn from
// it that the last objects of a partition are missing, and a recovery learns what the logs had. The object
// may be missing or old, or come from a broker that leads nothing any more.
#pragma once
#include <map>
#include <span>
#include <string>

#include "tributary/archive/segment_object.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

struct Progress {
  using Key = std::pair<Uuid, int32_t>;
  struct Partition {
    LogEnd end;  // the archive has the log up to here
    LeaderEpoch leader_epoch{};
    bool has_hourly_files = false;  // all archived records are in hourly files
    bool is_tiered = false;         // the store has a TieringMark that says so
    bool has_gap = false;           // there is a gap that the operator has not accepted
    bool has_start_mark = false;    // the store has an Absence from offset 0 on
    bool operator==(const Partition&) const = default;
  };
  struct Log {
    Offset start = 0;
    TimestampMs complete = 0;  // the archive has all records that were appended before; kIdle: written_ms
    bool operator==(const Log&) const = default;
  };
  static constexpr TimestampMs kIdle = -1;

  std::map<Key, Partition> partitions;
  std::map<Uuid, uint32_t> manifests;  // the checksum of each topic's newest one
  std::map<Key, Log> logs = {};        // of all partitions that are archived; earlier versions record none
  TimestampMs written_ms = 0;
  bool has_transactions = false;  // then the object is written in each interval, also if nothing has changed
  bool operator==(const Progress&) const = default;
};

Status write_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker,
                      const Progress& progress);
// Returns an empty Progress if the object is missing or damaged, or if the store refuses to read it.
Result<Progress> read_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker);

// Returns what the newest leader of each partition has recorded, of all brokers that the cluster ever had.
using RecordedEnds = std::map<Progress::Key, Progress::Partition>;
Result<RecordedEnds> read_recorded_ends(ObjectStore& store, const std::string& cluster_id);

// What all brokers together have recorded of the logs. No `complete` is kIdle.
struct RecordedLogs {
  std::map<Progress::Key, Progress::Log> logs;
  TimestampMs written_ms = 0;  // the last time
  bool has_transactions = false;

  Offset start_of(const PartitionAddress& address) const;
};
Result<RecordedLogs> read_recorded_logs(ObjectStore& store, const std::string& cluster_id);

// The next two take the progress of the brokers of all replicas.

// Returns what the newest leader has recorded of the partition, if it had archived a log with the end of
// `needed`, without a gap, and with the flags that `needed` has.
std::optional<Progress::Partition> find_archived(std::span<const Progress* const> all,
                                                 const Progress::Key& partition,
                                                 const Progress::Partition& needed);
// Returns whether at least one broker knows the topic, and all that do have stored this manifest last.
bool has_manifest(std::span<const Progress* const> all, const Uuid& topic, uint32_t checksum);

}  // namespace tributary::archive
