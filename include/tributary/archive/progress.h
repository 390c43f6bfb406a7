// What a broker knows to be archived of the partitions and topics that it leads:
//
//   CLUSTER/progress-BROKER.json
//
// The next leader finds its idle partitions there, and need not list their objects. This is the only object
// that is ever replaced. It only says what listings would say, so it may be missing, old, or the work of a
// broker that leads nothing any more.
#pragma once
#include <map>
#include <span>
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

// Two logs that end in the same way have the same records.
struct LogEnd {
  Offset offset = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;  // of the last record
  bool operator==(const LogEnd&) const = default;
};

struct Progress {
  using Key = std::pair<Uuid, int32_t>;
  struct Partition {
    LogEnd end;  // the archive has the whole log
    LeaderEpoch leader_epoch{};
    bool has_hourly_files = false;  // of all that is stored
    bool is_tiered = false;         // the store has the mark that says so (TieringMark)
    bool has_gap = false;           // one that the operator has not accepted
    bool operator==(const Partition&) const = default;
  };
  std::map<Key, Partition> partitions;
  std::map<Uuid, uint32_t> manifests;  // the checksum of each topic's newest one
  bool operator==(const Progress&) const = default;
};

Status write_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker,
                      const Progress& progress);
// Returns an empty one if there is none, if it is damaged, or if the store refuses it.
Result<Progress> read_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker);

// Returns what the newest leader of each partition has recorded, of all brokers that the cluster ever had.
using RecordedEnds = std::map<Progress::Key, Progress::Partition>;
Result<RecordedEnds> read_recorded_ends(ObjectStore& store, const std::string& cluster_id);

// These take the progress of all replicas' brokers.
// Returns whether the newest leader that has recorded the partition had archived a log with the end of
// `needed`, without a gap, and with the flags that `needed` has.
bool is_archived(std::span<const Progress* const> all, const Progress::Key& partition,
                 const Progress::Partition& needed);
// Returns whether all that know the topic, and at least one, have stored this manifest last.
bool has_manifest(std::span<const Progress* const> all, const Uuid& topic, uint32_t checksum);

}  // namespace tributary::archive
