// Which objects of a partition hold which of its records. Objects can overlap: two leaders in succession may
// have stored the same records, and after an unclean election the log continues differently from an earlier
// offset. An object counts as far as the leader's log shares its records (archive/lineage.h).
//
// Objects of older versions have no lineage. Leader epochs only grow along a log, so among these the one with
// the higher epoch counts from its first offset on, and one with a lower epoch than those before it does not.
#pragma once
#include <algorithm>
#include <span>
#include <vector>

#include "tributary/archive/segment_object.h"

namespace tributary::archive {

// The part of an object that counts.
struct Piece {
  SegmentObject object;
  Offset from = 0, until = 0;  // exclusive
  bool operator==(const Piece&) const = default;
};

class Timeline {
 public:
  // Returns the timeline of the log of the leader with this epoch.
  static Timeline of(const SegmentListing& stored, LeaderEpoch leader = kNewestEpoch);
  // The store may not know the newest `epochs` yet. `stored` is the listing from offset 0 on.
  static Timeline of_log(SegmentListing stored, const Epochs& epochs);

  // With this epoch, of() returns the same pieces whatever later leaders store.
  LeaderEpoch leader() const { return std::max(leader_, last_epoch_); }
  // Consumers must not read earlier records.
  Offset deleted_until() const { return deleted_until_; }
  // The owner has deleted the earlier records, so only a reader that asks for such records gets them.
  Offset trimmed_until() const { return std::max(trimmed_until_, deleted_until_); }

  // Records before `offset` do not count any more.
  void drop_before(Offset offset);

  // Puts the records of another partition in front, as far as they are below `until`. `folder` is its prefix.
  void inherit(const Timeline& earlier, const std::shared_ptr<const std::string>& folder, Offset until);

  bool empty() const { return pieces_.empty(); }
  Offset start() const { return pieces_.empty() ? 0 : pieces_.front().from; }
  Offset end() const { return pieces_.empty() ? 0 : pieces_.back().until; }
  std::span<const Piece> pieces() const { return pieces_; }
  // Returns the piece with `offset`, or the next one if there is none. Null: nothing is stored from there on.
  const Piece* find(Offset offset) const;
  // Returns whether an offset from `from` on is missing, below end() or below `until`.
  bool has_hole(Offset from, Offset until) const;
  // Returns the last piece that ends at `offset` or before, or null.
  const Piece* find_before(Offset offset) const;
  // Returns the first piece that has a record from `timestamp` on.
  const Piece* find_time(TimestampMs timestamp) const;
  // Like Log::end_offset_for_epoch(), for the epochs before the leader's. Null: the store does not tell.
  std::optional<storage::EpochEndOffset> end_offset_for_epoch(LeaderEpoch asked) const;
  // Returns the first offset from `offset` on at which an epoch of any leader's log begins, or INT64_MAX.
  Offset next_epoch_start(Offset offset) const;
  // The same for the offsets from which on archived records are of another log.
  Offset next_cut(Offset offset) const;

 private:
  // Objects must come in the order of their first offsets, as a store lists them.
  void add(const SegmentObject& object, const Lineage::Shared& shared);
  void index_times();
  void check_invariants() const;

  std::vector<Piece> pieces_;
  std::vector<TimestampMs> latest_;  // for each piece, the largest timestamp up to it
  std::map<LeaderEpoch, Offset> epoch_ends_;
  std::set<Offset> epoch_starts_, cuts_;
  LeaderEpoch leader_ = kNoLeaderEpoch;
  LeaderEpoch last_epoch_ = kNoLeaderEpoch;  // of the last piece
  Offset deleted_until_ = 0, trimmed_until_ = 0;
};

// Returns the producers that a log needs to know if it starts at `offset`, for Log::take_producers(). No
// bytes: there are none.
Result<std::vector<uint8_t>> read_producers(ObjectStore& store, const PartitionAddress& address,
                                            Offset offset);

}  // namespace tributary::archive
