// Writes the hourly files of one partition. They are made from the stored objects, which never change, and
// the groups of objects are decided in the store (archive/hourly_group.h). So any broker can take over at any
// point, and makes the same names and bytes. If an object is lost for good meanwhile, only the names stay.
//
// A restored partition first has records that a predecessor had (archive/hourly_topic.h). Their files belong
// to the predecessor: this class completes those, and begins its own files at the first record that differs.
// For example, a topic had the offsets 0 to 99, with files up to 79. It is restored up to 49, and gets new
// records from 50 on. The old records 80 to 99 get files under the old topic's id, the restored ones get
// none, and the new ones get files under the new id.
//
// Calls wait for the store. One thread at a time.
#pragma once
#include <optional>
#include <vector>

#include "tributary/archive/hour_notes.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/archive/progress.h"

namespace tributary::archive {

inline constexpr TimestampMs kNeverDue = INT64_MAX;

// What the leader knows when it asks for files.
struct HourlyTurn {
  Offset first_new = INT64_MAX;      // the lowest first offset of the objects stored since the last turn
  TimestampMs deadline = kNeverDue;  // for writing all stored records to files
  LogEnd stored_end = {};            // of the last object that this leader has stored
  Offset log_start = 0;              // when this broker began to lead
  bool is_deleted = false;           // no more records come, and no log can fill a gap
  std::optional<HourlyTopic> origin = {};  // of a restored topic, if the metadata names it
};

struct HourlyOutcome {
  Status status = {};
  HourlyPosition position = {};
  TimestampMs due = kNeverDue;  // when the records without files need them; kNeverDue: there are none
  TimestampMs oldest_waiting = INT64_MAX;  // their earliest timestamp
  Offset listed_end = 0;                   // of the objects that the turn has seen
  bool has_noted_hours = false;            // see archive/hour_notes.h
  bool is_inheriting = false;  // the next objects may have records that an earlier topic has exported
};

// Returns the error that tells the operator of a gap, and of the ways out.
Status wait_at_gap(const HourlyTarget& target, const PartitionAddress& address, const OffsetRange& gap);

class HourlyPartition {
 public:
  // The target must outlive this object.
  HourlyPartition(const HourlyTarget& target, PartitionAddress address);

  // Writes the files that are due. Stops with an error at a gap that is not accepted.
  HourlyOutcome advance(const HourlyTurn& turn, TimestampMs now);
  // Writes all remaining files of a deleted topic's partition.
  Status finish(TimestampMs now);

  struct Remade {
    std::vector<std::string> keys;
    bool has_untyped_values = false;  // among the records of the files that were stored, or next to them
  };
  // Makes the files again that have the record at `offset`, also those of predecessors. It stores only the
  // `wanted` ones.
  Result<Remade> remake(Offset offset, const std::set<std::string>& wanted);

  void check_invariants() const;

 private:
  struct Predecessor {
    PartitionAddress address;
    Timeline timeline;                 // all its records have files
    std::optional<Offset> until = {};  // of an earlier log of this very partition: only those below it
  };
  struct Waiting {
    Timeline timeline;
    std::optional<OffsetRange> gap;  // the files must not pass it
  };

  Status write_due();
  Status find_position();
  Result<Waiting> list();
  Result<Offset> expected_end(const SegmentListing& stored, const Timeline& timeline);
  std::optional<OffsetRange> first_open_gap(const SegmentListing& stored, OffsetRange within, Offset end);
  // Returns false if another broker's decision has moved the position, so that the listing is out of date.
  Result<bool> write_groups(const Waiting& waiting);
  bool postpone(const Timeline& timeline, const HourlyGroup& group);
  // Cuts the group to the records that predecessors have, if it begins with one.
  Status find_inherited(const Timeline& timeline, HourlyGroup& group);
  Status load_predecessors(const Timeline& timeline, Offset from);
  Result<std::optional<Predecessor>> find_earlier_log(const Timeline& timeline, Offset from) const;
  Status complete(Predecessor& predecessor);
  Status write_decided(const HourlyDecision& decision);
  Status write(const Timeline& timeline, const HourlyDecision& decision);
  Status make_files(const Timeline& timeline, const HourlyDecision& decision, const HourlyOptions& options,
                    RegisteredColumns& registered, const std::function<Status(const HourlyFiles&)>& take);
  Status remake_own(Offset offset, const std::set<std::string>& wanted, Remade& remade);
  void move_behind(const HourlyDecision& decision);

  const HourlyTarget& target_;
  const PartitionAddress address_;
  HourNoter hours_;
  bool has_noted_place_ = false;
  std::optional<HourlyPosition> position_;  // null: the store has not been asked yet
  Offset first_new_ = INT64_MAX;            // of all turns since the last successful one
  Offset first_offset_ = 0;             // where the archive begins, if this object has made the first group
  Offset reported_until_ = 0;           // earlier gaps have been reported
  std::optional<Offset> recorded_end_;  // what earlier leaders say they have stored

  Offset repeated_ = 0;                                   // as the position had it at the last look
  bool may_inherit_ = true;                               // the partition's log has no files of its own yet
  std::optional<std::vector<Predecessor>> predecessors_;  // null: not searched yet
  std::vector<Uuid> successors_;  // the topics on whose behalf this object works; they are no predecessors

  // Of the current turn.
  HourlyTurn turn_;
  TimestampMs now_ = 0;
  HourlyOptions options_;
  HourlyOutcome outcome_;
};

}  // namespace tributary::archive
