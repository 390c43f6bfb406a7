// Which of several overlapping objects counts.
#include "tributary/archive/timeline.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "memory_store.h"
#include "tributary/base/random.h"

namespace tributary::archive {
namespace {

SegmentObject object(Offset first, Offset next, int epoch, TimestampMs time = 0) {
  return {first, next, LeaderEpoch{epoch}, time, time, 0};
}

Timeline timeline_with(std::vector<SegmentObject> objects, Epochs epochs = {}) {
  return Timeline::of({std::move(objects), std::move(epochs), {}});
}

struct Range {
  Offset from, until;
  int epoch;
  bool operator==(const Range&) const = default;
};
void PrintTo(const Range& range, std::ostream* out) {
  *out << range.from << ".." << range.until << " of epoch " << range.epoch;
}

std::vector<Range> ranges(std::initializer_list<SegmentObject> objects, Epochs epochs = {}) {
  const Timeline timeline = timeline_with(objects, std::move(epochs));
  std::vector<Range> found;
  for (const Piece& piece : timeline.pieces())
    found.push_back({piece.from, piece.until, raw(piece.object.epoch)});
  return found;
}

TEST(Timeline, ObjectsInARow_CountWhole) {
  EXPECT_EQ(ranges({object(0, 10, 1), object(10, 20, 1), object(20, 30, 2)}),
            (std::vector<Range>{{0, 10, 1}, {10, 20, 1}, {20, 30, 2}}));
}

// Epoch 3 has followed 1 as well, but an unclean election has ended it.
TEST(Timeline, Epochs_EndAsInTheLastLeadersLog) {
  const Timeline timeline = timeline_with({}, {{LeaderEpoch{1}, {10, LeaderEpoch{0}}},
                                               {LeaderEpoch{3}, {30, LeaderEpoch{1}}},
                                               {LeaderEpoch{5}, {20, LeaderEpoch{1}}}});
  std::vector<std::pair<int, Offset>> ends;
  for (int asked = -1; asked <= 5; ++asked) {
    const auto end = timeline.end_offset_for_epoch(LeaderEpoch{asked}).value_or(storage::EpochEndOffset{});
    ends.emplace_back(raw(end.epoch), end.end_offset);
  }
  EXPECT_EQ(ends, (decltype(ends){{-1, -1}, {0, 10}, {1, 20}, {1, 20}, {1, 20}, {1, 20}, {-1, -1}}));
}

TEST(Timeline, TimesOutOfOrder_FindTheFirstPieceThatReachesThem) {
  Timeline timeline = timeline_with({object(0, 1, 0, 500), object(1, 2, 0, 100), object(2, 3, 0, 300)});
  EXPECT_EQ(timeline.find_time(300)->from, 0);
  timeline.drop_before(1);
  EXPECT_EQ(timeline.find_time(300)->from, 2);
  EXPECT_EQ(timeline.find_time(301), nullptr);
}

TEST(Timeline, Producers_AreThoseBesideTheLastRecordBeforeTheLog) {
  test::MemoryStore store;
  const PartitionAddress address{"cluster", "t", {}, 0};
  for (const SegmentObject& one : {object(0, 10, 0), object(10, 20, 0), object(20, 30, 0)}) {
    ASSERT_TRUE(store.put(address.prefix() + one.name(), {}));
    if (one.first == 20) continue;
    ASSERT_TRUE(store.put(address.prefix() + one.snapshot_name(), as_bytes(std::to_string(one.next))));
  }
  const auto read = [&](Offset start) {
    return std::string(as_text(read_producers(store, address, start).value()));
  };
  EXPECT_EQ(read(10), "10");
  EXPECT_EQ(read(11), "20");
  EXPECT_EQ(read(30), "");
  EXPECT_EQ(read(31), "");
}

TEST(Timeline, Producers_AreFoundWithoutListingAllObjects) {
  constexpr Offset kEach = 50'000, kObjects = 300;
  test::MemoryStore store;
  const PartitionAddress address{"cluster", "t", {}, 0};
  SegmentObject last;
  for (Offset first = 0; first < kObjects * kEach; first += kEach) {
    last = object(first, first + kEach, 0);
    ASSERT_TRUE(store.put(address.prefix() + last.name(), {}));
  }
  ASSERT_TRUE(store.put(address.prefix() + last.snapshot_name(), as_bytes("idle")));
  EXPECT_EQ(as_text(read_producers(store, address, last.next).value()), "idle");
  EXPECT_LT(store.lists(), 5);
}

TEST(Timeline, SameRecordsTwice_CountOnce) {
  EXPECT_EQ(ranges({object(0, 10, 1), object(0, 25, 1), object(10, 20, 1), object(20, 30, 1)}),
            (std::vector<Range>{{0, 10, 1}, {10, 25, 1}, {25, 30, 1}}));
}

TEST(Timeline, AfterAnUncleanElection_TheNewLeadersRecordsCount) {
  // Epoch 1 had stored up to 30. The log was cut at 15, and epoch 3 began to store from 10.
  EXPECT_EQ(
      ranges({object(0, 10, 1), object(10, 20, 1), object(10, 25, 3), object(20, 30, 1), object(25, 40, 3)}),
      (std::vector<Range>{{0, 10, 1}, {10, 25, 3}, {25, 40, 3}}));
}

// Epoch 2 cut the log at 15. Epoch 3 is the first leader again, whose log ends at 30.
const Epochs kBackAndForth{{LeaderEpoch{2}, {15, LeaderEpoch{1}}}, {LeaderEpoch{3}, {30, LeaderEpoch{1}}}};

TEST(Timeline, LeaderThatReturnsWithItsOldLog_ItsRecordsCountAgain) {
  EXPECT_EQ(
      ranges({object(0, 10, 1), object(10, 20, 1), object(10, 45, 2), object(20, 30, 1)}, kBackAndForth),
      (std::vector<Range>{{0, 10, 1}, {10, 20, 1}, {20, 30, 1}}));
}

TEST(Timeline, ObjectOfAnotherLog_CountsAsFarAsBothAreAlike) {
  EXPECT_EQ(ranges({object(0, 45, 2), object(12, 30, 1)}, kBackAndForth),
            (std::vector<Range>{{0, 15, 2}, {15, 30, 1}}));
}

TEST(Timeline, Deletion_HidesOnlyTheRecordsOfItsLog) {
  const SegmentListing stored{{}, kBackAndForth, {{25, LeaderEpoch{1}}, {20, LeaderEpoch{2}}}};
  EXPECT_EQ(Timeline::of(stored, LeaderEpoch{2}).deleted_until(), 20);
  EXPECT_EQ(Timeline::of(stored).deleted_until(), 25);
  EXPECT_EQ(Timeline::of({{}, kBackAndForth, {{40}}}).deleted_until(), 40) << "it names no log";
}

TEST(Timeline, EmptyLog_ContinuesTheObjectThatEndsWhereItBegins) {
  const SegmentListing stored{{object(0, 30, 1), object(15, 45, 2)}, {*kBackAndForth.begin()}, {}};
  const auto epoch_at_20 = [&](Offset start) {
    return raw(Timeline::of_log(stored, {{LeaderEpoch{3}, {start}}}).find(20)->object.epoch);
  };
  EXPECT_EQ(epoch_at_20(30), 1);
  EXPECT_EQ(epoch_at_20(45), 2);
  EXPECT_EQ(epoch_at_20(25), 2) << "none does, so it stays as it was";
}

TEST(Timeline, Find_ReturnsThePieceOrTheNext) {
  EXPECT_EQ(Timeline().find(0), nullptr);
  const Timeline timeline = timeline_with({object(10, 20, 1), object(30, 40, 1)});
  EXPECT_EQ(timeline.find(0)->from, 10);
  EXPECT_EQ(timeline.find(19)->from, 10);
  EXPECT_EQ(timeline.find(20)->from, 30) << "compaction left nothing between them";
  EXPECT_EQ(timeline.find(40), nullptr);
}

TEST(Timeline, FindTime_ReturnsTheFirstPieceThatReachesIt) {
  const Timeline timeline =
      timeline_with({object(0, 10, 1, 1000), object(10, 20, 1, 500), object(20, 30, 1, 2000)});
  EXPECT_EQ(timeline.find_time(0)->from, 0);
  EXPECT_EQ(timeline.find_time(1001)->from, 20);
  EXPECT_EQ(timeline.find_time(2001), nullptr);
}

// A partition through several elections: leaders append, store and lose the ends of their logs.
class History {
 public:
  explicit History(uint64_t seed) : random_(seed) {
    const int leaders = 2 + static_cast<int>(random_.below(5));
    for (int epoch = 1; epoch <= leaders; ++epoch) lead(epoch);
  }

  // Up to where the last leader has stored its log, the timeline must lead to the records in it.
  void check() const {
    auto sorted = stored_;
    std::ranges::sort(sorted, {}, [](const SegmentObject& one) { return one.name(); });
    const Timeline timeline = timeline_with(sorted);
    for (size_t at = 0; at < archived_; ++at) {
      const Piece* piece = timeline.find(static_cast<Offset>(at));
      ASSERT_NE(piece, nullptr) << at;
      ASSERT_LE(piece->from, static_cast<Offset>(at));
      const auto& records = contents_[piece->object.unique];
      ASSERT_EQ(records[at - static_cast<size_t>(piece->object.first)], log_[at]) << at;
    }
  }

 private:
  struct Record {
    int epoch, id;
    bool operator==(const Record&) const = default;
  };

  void lead(int epoch) {
    if (random_.one_in(2)) log_.resize(log_.size() - random_.below(log_.size() / 2 + 1));
    archived_ = 0;
    for (const SegmentObject& one : stored_) {  // as first_unarchived does
      const auto next = static_cast<size_t>(one.next);
      if (next <= log_.size() && log_[next - 1].epoch == raw(one.epoch))
        archived_ = std::max(archived_, next);
    }
    for (uint64_t turns = 1 + random_.below(5); turns > 0; --turns) {
      for (uint64_t records = 1 + random_.below(20); records > 0; --records)
        log_.push_back({epoch, next_id_++});
      if (!random_.one_in(3)) store();
    }
  }

  void store() {
    const size_t next = std::min(log_.size(), archived_ + 1 + random_.below(25));
    SegmentObject one =
        object(static_cast<Offset>(archived_), static_cast<Offset>(next), log_[next - 1].epoch);
    one.unique = contents_.size();
    contents_.emplace_back(log_.begin() + static_cast<ptrdiff_t>(archived_),
                           log_.begin() + static_cast<ptrdiff_t>(next));
    stored_.push_back(one);
    archived_ = next;
  }

  Random random_;
  std::vector<Record> log_;
  size_t archived_ = 0;
  int next_id_ = 0;
  std::vector<SegmentObject> stored_;
  std::vector<std::vector<Record>> contents_;
};

TEST(Timeline, RandomHistories_LeadToTheLastLeadersRecords) {
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(seed);
    ASSERT_NO_FATAL_FAILURE(History(seed).check());
  }
}

TEST(ListAll, Pages_ComeInOrder) {
  test::MemoryStore store;
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(store.put(fmt::format("t/{}", i), {}));
  ASSERT_TRUE(store.put("u/0", {}));
  std::vector<std::string> keys;
  ASSERT_TRUE(list_all(store, {"t/", "t/1", ""}, [&](const Listing& part) {
    for (const auto& one : part.objects) keys.push_back(one.key);
  }));
  EXPECT_EQ(keys, (std::vector<std::string>{"t/2", "t/3", "t/4", "t/5", "t/6", "t/7", "t/8", "t/9"}));
}

}  // namespace
}  // namespace tributary::archive
