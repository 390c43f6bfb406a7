// Finds records in the archive that the logs here do not have any more. Each shard has one of these; it runs
// there.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shard/shard.h"
#include "tributary/archive/timeline.h"
#include "tributary/replica/fetch_watch.h"

namespace tributary::broker {

class ArchiveCache;

class OldRecords {
 public:
  explicit OldRecords(Shard& shard) : shard_(shard) {}

  using Reach = replica::ArchiveReach;

  // Returns whether such a reader may get records below the partition's log start.
  bool has_some(const replica::Partition& partition, Reach reach) const;

  // Returns null if the records are being loaded; `ready` is called here when it is worth asking again. Fails
  // with kOutOfRange if the offset is no longer kept, and with another error if the store does not
  // answer.
  Result<std::optional<storage::ReadPlan>> plan_read(const replica::Partition& partition, Reach reach,
                                                     const storage::ReadRequest& request,
                                                     const std::function<void()>& ready);
  // Returns where the records go on if the archive is known to lack `offset`, and otherwise `offset`.
  Offset end_of_gap(const replica::Partition& partition, Offset offset) const;
  // `done` is called here, with the first offset that can be read.
  void find_start(const replica::Partition& partition, Reach reach, std::function<void(Result<Offset>)> done);
  // `done` is called here, with the first record from `timestamp` on that is below the log start, or with
  // offset -1.
  using Found = Result<storage::OffsetAndTimestamp>;
  void look_up(const replica::Partition& partition, Reach reach, TimestampMs timestamp,
               std::function<void(Found)> done);
  // As look_up(), for the first record with the largest timestamp, if that is `at_least` or more.
  void look_up_latest(const replica::Partition& partition, Reach reach, TimestampMs at_least,
                      std::function<void(Found)> done);
  // `done` is called here, with what the archive knows of an epoch that ended before the log start.
  using EpochEnd = Result<std::optional<storage::EpochEndOffset>>;
  void find_epoch_end(const replica::Partition& partition, LeaderEpoch epoch,
                      std::function<void(EpochEnd)> done);
  // Consumers must not read earlier records any more. `done` is called here when the store has noted it.
  void delete_before(const replica::Partition& partition, Offset offset, std::function<void(Status)> done);
  void stop() { partitions_.clear(); }

 private:
  using Key = std::pair<Uuid, int32_t>;
  struct Timeline : archive::Timeline {
    Offset within_bytes = 0;  // the records from here on fit into retention.bytes
  };
  using TimelinePtr = std::shared_ptr<const Timeline>;
  struct Known {
    archive::SegmentListing stored;
    TimelinePtr timeline;                // made of it; null: not listed yet
    Offset log_start = 0;                // when it was listed
    LeaderEpoch epoch = kNoLeaderEpoch;  // of the leader then
    std::string fault;                   // the store's last one
    int64_t retry_ns = 0;                // until then the fault is the answer
    bool is_listing = false;
    std::vector<std::function<void()>> waiting;
    uint64_t used = 0;
  };

  struct ListTask {
    Key key;
    Offset from = 0;
    // Of the log when it was begun.
    Offset log_start = 0;
    uint64_t log_bytes = 0;
    int64_t retention_bytes = -1;
    LeaderEpoch epoch = kNoLeaderEpoch;
    archive::Epochs epochs;
  };

  Known& known_of(const Key& key);
  void make_room(const Known& latest);
  // Returns null if the store is being asked; `then` is called afterwards.
  Result<TimelinePtr> timeline_of(const replica::Partition& partition, std::function<void()> then);
  // Calls `use` with the partition and its timeline, or with an error.
  void with_timeline(const Key& key,
                     const std::function<void(Result<const replica::Partition*>, const TimelinePtr&)>& use);
  void list(const replica::Partition& partition, Known& known);
  void on_listed(const ListTask& task, const Result<archive::SegmentListing>& found);
  void note_fault(Known& known, const Error& error);
  archive::PartitionAddress address_of(const replica::Partition& partition) const;
  Offset first_readable(const replica::Partition& partition, Reach reach, const Timeline& timeline) const;
  void note_gap(const replica::Partition& partition, Offset from, Offset until);

  Shard& shard_;
  std::map<Key, Known> partitions_;
  uint64_t uses_ = 0;
};

}  // namespace tributary::broker
