// The objects that hold a partition's records, and the marks beside them (docs/reference/archive-format.md).
// An object is a piece of the partition's log, batch by batch as Kafka stores it:
//
//   CLUSTER/TOPIC/TOPIC-ID/PARTITION/FIRST-LAST-EPOCH-EARLIEST-LATEST-UNIQUE.log
//
// The name tells which records an object has, so a listing is the index. A name is never used twice. The
// numbers are padded, so a store lists the objects in the order of their first offsets, and the marks last.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/archive/lineage.h"
#include "tributary/archive/object_store.h"
#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/storage/log.h"

namespace tributary::archive {

struct PartitionAddress {
  std::string cluster_id;
  std::string topic;
  Uuid topic_id;
  int32_t partition = 0;
  std::string prefix() const;  // of the names of all its objects
};

struct SegmentObject {
  Offset first = 0;                      // the object has all records of the log from this offset on
  Offset next = 0;                       // the first offset that the object does not cover
  LeaderEpoch epoch = kNoLeaderEpoch;    // of the last record
  TimestampMs earliest = 0, latest = 0;  // of the records, if they have timestamps
  uint64_t unique = 0;                   // drawn at random for each upload
  // Not in the name, but known from a listing.
  uint64_t size = 0;
  bool has_txn_index = false;
  std::shared_ptr<const std::string> folder = {};  // if it is inherited: the prefix of its own partition
  bool operator==(const SegmentObject&) const = default;

  std::string name() const;  // without the partition's prefix
  std::string txn_index_name() const;
  std::string snapshot_name() const;
  // `prefix` is that of the partition which is read.
  std::string key(const std::string& prefix) const { return (folder ? *folder : prefix) + name(); }
  std::string txn_index_key(const std::string& prefix) const {
    return (folder ? *folder : prefix) + txn_index_name();
  }
  static std::optional<SegmentObject> parse(std::string_view name);
  static std::optional<SegmentObject> of(std::string_view name);  // also takes those of the objects beside it
};

// Describes whole batches that a log has from `first` on. `next` is where the log continues after them.
// Records without timestamps count as written at `now`. Returns kCorruption if they are not batches.
Result<SegmentObject> describe(ByteView batches, Offset first, Offset next, uint64_t unique,
                               TimestampMs now = 0);

// Consumers must not read earlier records any more.
struct Deletion {
  Offset until = 0;
  LeaderEpoch epoch = kNewestEpoch;  // of the leader whose log is meant; kNewestEpoch: that of every leader
  auto operator<=>(const Deletion&) const = default;
};

struct OffsetRange {
  Offset from = 0, until = 0;  // `until` is exclusive
  auto operator<=>(const OffsetRange&) const = default;
};
std::string to_string(const OffsetRange& range);  // "offsets 100 to 199"

// No object has these offsets on purpose, so they are no gap: compaction or DeleteRecords removed them before
// the upload, they have expired, or the archive began later. A range from offset 0 says where the archive of
// the partition begins, and may be empty.
struct Absence {
  OffsetRange offsets;
  LeaderEpoch epoch = kNewestEpoch;  // as in Deletion
  auto operator<=>(const Absence&) const = default;
};

// Says whether the topic had remote.storage.enable. The mark with the highest epoch and number counts.
struct TieringMark {
  LeaderEpoch epoch{};  // of the leader that stored the mark
  int32_t number = 0;
  std::optional<Offset> start;  // the log start when tiering was turned on; null: it is off
  auto operator<=>(const TieringMark&) const = default;
};

// Two logs that end in the same way have the same records.
struct LogEnd {
  Offset offset = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;  // of the last record
  bool operator==(const LogEnd&) const = default;
};

struct SegmentListing {
  std::vector<SegmentObject> objects;
  Epochs epochs;
  std::set<Deletion> deletions;
  std::set<Absence> absent = {};
  std::set<OffsetRange> accepted = {};  // see accept_gap()
  std::optional<TieringMark> tiering = {};
  std::optional<LogEnd> last_end = {};    // see mark_end()
  std::optional<Offset> diverged = {};    // see mark_diverged()
  bool had_gap = false;                   // see mark_gap()
  std::set<Deletion> trims = {};          // see mark_trimmed()
  std::map<Offset, bool> compacted = {};  // see mark_compacted(); true: it is accepted
  std::set<OffsetRange> lost = {};        // see mark_lost()

  bool has_marked_start() const { return !absent.empty() && absent.begin()->offsets.from == 0; }
  // Adds the object with this name, which is without the partition's prefix. Names must come in order.
  void add(std::string_view name, uint64_t size);
};
// Lists what a partition has in the store, without the objects that begin below `from`.
Result<SegmentListing> list_segments(ObjectStore& store, const PartitionAddress& address, Offset from);
// Lists only its epochs and deletions.
Result<SegmentListing> list_marks(ObjectStore& store, const PartitionAddress& address);

// The oldest comes first, so the store never has an epoch without those before it.
Status store_epochs(ObjectStore& store, const PartitionAddress& address, const Epochs& epochs);

// Returns the object with the highest first offset, or null. It takes a few requests, however many there are.
Result<std::optional<SegmentObject>> last_segment(ObjectStore& store, const PartitionAddress& address);

// Hides records from consumers. The objects stay; deleted-UNTIL-EPOCH or deleted-UNTIL is beside them.
Status delete_until(ObjectStore& store, const PartitionAddress& address, Offset until,
                    LeaderEpoch epoch = kNewestEpoch);

// Records that the owner has deleted these records from the topic. Restores and replays leave them out,
// unless they are asked for. The mark is trimmed-UNTIL-EPOCH.
Status mark_trimmed(ObjectStore& store, const PartitionAddress& address, const Deletion& trim);
Status remove_trim_mark(ObjectStore& store, const PartitionAddress& address, const Deletion& trim);

// Stores an Absence. The mark is absent-FROM-UNTIL-EPOCH, or absent-FROM-UNTIL.
Status mark_absent(ObjectStore& store, const PartitionAddress& address, const OffsetRange& offsets,
                   LeaderEpoch epoch = kNewestEpoch);
// Records that the objects from this offset on are of a log that no leader has, and that epochs cannot tell
// it from the leader's. The mark is diverged-OFFSET.
Status mark_diverged(ObjectStore& store, const PartitionAddress& address, Offset offset);
// Records where the log ended when its topic was deleted. The mark is end-OFFSET-EPOCH.
Status mark_end(ObjectStore& store, const PartitionAddress& address, const LogEnd& end);
// Records that a leader has found a gap, so that the next leader looks for it at once. The mark is
// gap-FROM-UNTIL.
Status mark_gap(ObjectStore& store, const PartitionAddress& address, const OffsetRange& gap);
// Records that a broker has deleted these offsets without knowing them archived. Those that no object has are
// a gap, whatever an Absence says. The mark is lost-FROM-UNTIL.
Status mark_lost(ObjectStore& store, const PartitionAddress& address, const OffsetRange& offsets);
// Takes an object out of all listings, without deleting it. The mark is outdated-NAME, without ".log".
Status mark_outdated(ObjectStore& store, const PartitionAddress& address, const SegmentObject& object);
// Records that the operator knows of a gap. Readers still report it. The mark is accepted-FROM-UNTIL.
Status accept_gap(ObjectStore& store, const PartitionAddress& address, const OffsetRange& gap);
// Records that the cleaner may have removed tombstones from this offset on before they were uploaded. The
// earlier objects then have keys that the log has deleted. The mark is compacted-OFFSET, and
// compacted-OFFSET-accepted says that the operator knows.
Status mark_compacted(ObjectStore& store, const PartitionAddress& address, Offset offset, bool is_accepted);
// Removes the absences, losses and accepted gaps that `expired`, which begins at offset 0, includes.
Status remove_marks_below(ObjectStore& store, const PartitionAddress& address, const Absence& expired);
// The mark is tiering-EPOCH-NUMBER-START, or tiering-EPOCH-NUMBER.
Status mark_tiering(ObjectStore& store, const PartitionAddress& address, const TieringMark& mark);

// After a trim, a leader's first object can begin within a batch. It has that batch whole, so a reader that
// goes on with it omits the batch from the object before. A reader that stops at `until` must keep it.
enum class LastBatch : uint8_t { kOmittedIfCut, kKept };

// Returns the batches of an object that have records in [from, until). Fails with kCorruption if the object
// is damaged or cut.
Result<std::vector<uint8_t>> read_batches(ObjectStore& store, const PartitionAddress& address,
                                          const SegmentObject& object, Offset from, Offset until,
                                          LastBatch last = LastBatch::kOmittedIfCut);
// The same batches, and the transactions among them that were aborted.
struct SegmentContent {
  std::vector<uint8_t> batches;
  std::vector<storage::AbortedTransaction> aborted;
};
Result<SegmentContent> read_segment(ObjectStore& store, const PartitionAddress& address,
                                    const SegmentObject& object, Offset from, Offset until,
                                    LastBatch last = LastBatch::kOmittedIfCut);

// Returns the first offset from which on the log has to be archived, if `objects` are stored already. Objects
// with records that the log never had, or lost in an unclean election, do not count.
Offset first_unarchived(std::span<const SegmentObject> objects, const storage::Log& log);

}  // namespace tributary::archive
