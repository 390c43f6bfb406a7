// Finds records in the archive that the logs here no longer have. Each shard has one of these objects. All
// calls and callbacks run on that shard.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "archive/read_faults.h"
#include "shard/shard.h"
#include "tributary/archive/gap_notices.h"
#include "tributary/replica/fetch_watch.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::broker {

class ArchiveCache;

// Returns how far DeleteRecords has removed the partition's records, here or in the source of a mirror.
inline Offset trimmed_until(const replica::Partition& partition) {
  return std::min(partition.deleted_until(), partition.asked_log_start());
}

class OldRecords {
 public:
  explicit OldRecords(Shard& shard) : shard_(shard), faults_(shard) {}

  using Reach = replica::ArchiveReach;

  // Returns whether such a reader may get records below the partition's log start.
  bool has_some(const replica::Partition& partition, Reach reach) const;

  struct Read {
    std::optional<storage::ReadPlan> plan = {};
    std::optional<archive::OldLog::Hole> hole = {};  // begins at the requested offset
  };
  using Consumer = archive::GapNotices::Consumer;
  // Returns neither a plan nor a hole while records are being loaded, and calls `ready` when it is worth
  // asking again. A `consumer` gets the records behind a hole if there are any, unless it has to be told of a
  // gap; other readers get each hole. Fails with kOutOfRange if the offset is no longer kept, and with
  // another error if the store fails.
  Result<Read> plan_read(const replica::Partition& partition, Reach reach,
                         const std::optional<Consumer>& consumer, storage::ReadRequest request,
                         const std::function<void()>& ready);
  archive::GapNotices& gap_notices() { return gap_notices_; }
  // Calls `done` with the first offset that can be read. A gap may begin there.
  void find_start(const replica::Partition& partition, Reach reach, std::function<void(Result<Offset>)> done);
  // Calls `done` with the first record from `timestamp` on that is below the log start, or with offset -1.
  using Found = Result<storage::OffsetAndTimestamp>;
  void look_up(const replica::Partition& partition, Reach reach, TimestampMs timestamp,
               std::function<void(Found)> done);
  // As look_up(), for the first record with the largest timestamp, if that is `at_least` or more.
  void look_up_latest(const replica::Partition& partition, Reach reach, TimestampMs at_least,
                      std::function<void(Found)> done);
  // Calls `done` with what the archive knows of an epoch that ended before the log start.
  using EpochEnd = Result<std::optional<storage::EpochEndOffset>>;
  void find_epoch_end(const replica::Partition& partition, LeaderEpoch epoch,
                      std::function<void(EpochEnd)> done);
  // Hides the records below `offset` from consumers. Calls `done` when the store has the mark.
  void delete_before(const replica::Partition& partition, Offset offset, std::function<void(Status)> done);

  // Returns the gaps that such a reader would come to, as of the last listing, and why reads fail.
  wire::ArchiveNotes notes_of(const replica::Partition& partition, Reach reach) const;
  // Returns the error for a client that cannot wait for the store any longer.
  Error silence(const archive::PartitionAddress& address) const { return faults_.silence(address); }
  archive::PartitionAddress address_of(const replica::Partition& partition) const;

  // To be called when the partition's settings have changed.
  void on_config(const replica::Partition& partition);
  void stop();

 private:
  using Key = ReadFaults::Key;
  using OldLogPtr = std::shared_ptr<const archive::OldLog>;
  // If any of this changes, the partition is listed again.
  struct LogState {
    Offset start = 0;
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    int64_t retention_bytes = -1;
    bool awaits_tiering_mark = false;
    bool operator==(const LogState&) const = default;
  };
  struct Known {
    archive::SegmentListing stored;
    archive::Heritage heritage;
    OldLogPtr old_log;  // made of `stored`; null: not listed yet
    LogState listed;    // when the last successful listing began
    int64_t listed_ns = 0;
    Offset outdated_from = 0;               // the objects from here on have to be listed again
    std::string vanished;                   // the last listed object that the store did not find
    std::map<Offset, int64_t> reported_ns;  // when each gap was last reported, by its first offset
    bool is_listing = false;
    std::vector<std::function<void()>> waiting;  // for the listing
    uint64_t last_use = 0;

    size_t size() const { return stored.objects.size() + heritage.timeline.pieces().size() + 1; }
  };
  struct ListTask {
    Key key;
    Offset from = 0;
    LogState state;
    uint64_t log_bytes = 0;
    archive::Epochs epochs;
    std::vector<archive::RaisedRetention> raises;
    std::optional<archive::Heritage> heritage = {};  // what the task has found; null: it has not looked
  };

  static Key key_of(const replica::Partition& partition) {
    return {partition.topic_id(), partition.name().partition};
  }
  ArchiveCache& cache() const;
  Known& known_of(const Key& key);
  void make_room(const Known& latest);

  // Returns null while the store is being listed, and calls `then` afterwards.
  Result<OldLogPtr> old_log_of(const replica::Partition& partition, std::function<void()> then);
  // Calls `use` with the partition and its old log, or with an error.
  void with_old_log(const Key& key,
                    const std::function<void(Result<const replica::Partition*>, const OldLogPtr&)>& use);
  bool doubt_listing(const Key& key);
  void list(const replica::Partition& partition, Known& known, const LogState& state);
  void on_listed(const ListTask& task, const Result<archive::SegmentListing>& found);

  Offset first_undeleted(const replica::Partition& partition, const archive::OldLog& old) const;
  Offset first_readable(const replica::Partition& partition, Reach reach, const archive::OldLog& old) const;
  Result<std::shared_ptr<const storage::StoredSegment>> load(const replica::Partition& partition,
                                                             const OldLogPtr& old,
                                                             const archive::Piece& piece,
                                                             const std::function<void()>& ready);
  Status on_loaded(const Key& key, const archive::SegmentObject& object, const Status& outcome);
  void search(const replica::Partition& partition, const OldLogPtr& old, Reach reach, TimestampMs timestamp,
              const std::function<void(Found)>& done);
  void report_gap(const archive::PartitionAddress& address, const archive::OffsetRange& gap,
                  std::string_view consequence);

  Shard& shard_;
  ReadFaults faults_;
  archive::GapNotices gap_notices_;
  std::map<Key, Known> partitions_;
  uint64_t uses_ = 0;
};

}  // namespace tributary::broker
