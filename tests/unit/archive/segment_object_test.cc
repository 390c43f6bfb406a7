// Names of archived pieces of a log, and how far a log is archived already.
#include "tributary/archive/segment_object.h"

#include <gtest/gtest.h>

#include "memory_store.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

const SegmentObject kObject{1000, 2000, LeaderEpoch{7}, 1'700'000'000'000, 1'700'000'060'000, 0xabcdef};

std::vector<uint8_t> batch(Offset base, int records, LeaderEpoch epoch, TimestampMs time) {
  wire::BatchOptions options;
  options.base_offset = base;
  options.leader_epoch = epoch;
  wire::BatchBuilder builder(options);
  for (int i = 0; i < records; ++i) builder.append(time + i, std::nullopt, as_bytes("value"));
  return builder.build();
}

std::vector<uint8_t> joined(std::initializer_list<std::vector<uint8_t>> parts) {
  std::vector<uint8_t> all;
  for (const auto& part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

TEST(SegmentObject, Name_TellsEverything) {
  EXPECT_EQ(kObject.name(),
            "00000000000000001000-00000000000000001999-0000000007-1700000000000-1700000060000-"
            "0000000000abcdef.log");
  EXPECT_EQ(SegmentObject::parse(kObject.name()), kObject);
}

TEST(SegmentObject, Names_SortByFirstOffset) {
  SegmentObject earlier = kObject, later = kObject;
  earlier.first = 999;
  later.first = 10'000;
  later.next = 10'001;
  EXPECT_LT(earlier.name(), kObject.name());
  EXPECT_LT(kObject.name(), later.name());
}

TEST(SegmentObject, OtherNames_AreNoObjects) {
  const std::string name = kObject.name();
  for (const std::string& other :
       {std::string(), std::string(".log"), name + "x", name.substr(1) + "g", "x" + name,
        name.substr(0, 40) + ".log", std::string("2-1-0-0-0-0.log"),
        std::string("0-9223372036854775807-0-0-0-0.log"), std::string("-1-2-0-0-0-0.log"),
        std::string("1-2-0-0-0-0-.log"), std::string("1-2-0-0-0-0-0.log")})
    EXPECT_EQ(SegmentObject::parse(other), std::nullopt) << other;
}

TEST(SegmentObject, Prefix_LeadsToPartition) {
  const PartitionAddress address{"cluster", "orders.eu", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 12};
  EXPECT_EQ(address.prefix(), "cluster/orders.eu/AAAAAAAAAAAAAAAAAAAAAQ/12/");
}

TEST(LastSegment, TakesAFewRequests) {
  PartitionAddress address{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
  test::MemoryStore store;
  EXPECT_EQ(last_segment(store, address).value(), std::nullopt);
  // An old log begins far from zero.
  for (const Offset begin : {Offset{0}, Offset{5'000'000'000}, Offset{7'000'000'000'000}}) {
    ++address.partition;
    for (Offset first = begin; first < begin + 2000; first += 2) {
      SegmentObject object = kObject;
      object.first = first;
      object.next = first + 2;
      ASSERT_TRUE(store.put(address.prefix() + object.name(), {}));
    }
    ASSERT_TRUE(delete_until(store, address, begin));
    store.set_page(100);
    const int before = store.lists();
    const auto last = last_segment(store, address);
    ASSERT_TRUE(last && *last);
    EXPECT_EQ((*last)->first, begin + 1998);
    EXPECT_LE(store.lists() - before, 20);
  }
}

TEST(Describe, RecordsWithoutTimes_CountAsOfNow) {
  const auto object = describe(batch(10, 1, LeaderEpoch{1}, -1), 10, 11, 7, 5000);
  ASSERT_TRUE(object);
  EXPECT_EQ(object->earliest, 5000);
  EXPECT_EQ(object->latest, 5000);
}

TEST(Describe, Batches_GiveTimesAndLastEpoch) {
  const auto bytes = joined({batch(10, 2, LeaderEpoch{1}, 5000), batch(12, 3, LeaderEpoch{4}, 3000)});
  const auto object = describe(bytes, 8, 20, 1);
  ASSERT_TRUE(object);
  EXPECT_EQ(*object, (SegmentObject{8, 20, LeaderEpoch{4}, 3000, 5001, 1}));
}

TEST(Describe, RecordsWithoutTime_CountAsTheFirstMoment) {
  const auto object = describe(batch(0, 1, LeaderEpoch{0}, kNoTimestamp), 0, 1, 1);
  ASSERT_TRUE(object);
  EXPECT_EQ(object->earliest, 0);
  EXPECT_EQ(object->latest, 0);
  EXPECT_EQ(SegmentObject::parse(object->name()), *object);
}

TEST(Describe, Garbage_IsRefused) {
  auto bytes = batch(0, 1, LeaderEpoch{0}, 1);
  bytes.resize(bytes.size() - 1);
  EXPECT_FALSE(describe(bytes, 0, 1, 1));
}

TEST(ReadSegment, BatchThatAnotherLeaderHasCut_IsLeftOut) {
  const PartitionAddress address{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
  const auto whole = batch(1000, 2, LeaderEpoch{7}, 1), cut = batch(1002, 5, LeaderEpoch{7}, 1);
  test::MemoryStore store;
  ASSERT_TRUE(store.put(address.prefix() + kObject.name(), joined({whole, cut})));
  EXPECT_EQ(read_segment(store, address, kObject, 1000, 1004).value().batches, whole);
}

TEST(ListMarks, OlderAndUnreadableNames_DoNoHarm) {
  const PartitionAddress address{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
  test::MemoryStore store;
  for (const char* name :
       {"deleted-00000000000000000007", "deleted-x", "epoch-3-10-3", "epoch-4", "epoch-5-10-2"})
    ASSERT_TRUE(store.put(address.prefix() + name, {}));
  const SegmentListing marks = list_marks(store, address).value();
  EXPECT_EQ(marks.deletions, (std::set<Deletion>{{7, kNewestEpoch}}));
  EXPECT_EQ(marks.epochs, (Epochs{{LeaderEpoch{5}, {10, LeaderEpoch{2}}}}));
}

class FirstUnarchivedTest : public testing::Test {
 protected:
  // Ten records of epoch 1, then ten of epoch 3.
  void SetUp() override {
    storage::LogOptions options;
    options.fs = &fs_;
    options.directory = "/data/t-0";
    options.name = {"t", 0};
    log_ = std::move(*storage::Log::open(std::move(options)));
    const auto records = joined({batch(0, 10, LeaderEpoch{1}, 1), batch(10, 10, LeaderEpoch{3}, 1)});
    ASSERT_TRUE(log_->append_as_follower(records));
    ASSERT_TRUE(log_->write_staged());
  }
  Offset after(std::initializer_list<SegmentObject> objects) const {
    return first_unarchived(std::vector(objects), *log_);
  }
  static SegmentObject object(Offset first, Offset next, int epoch) {
    return {first, next, LeaderEpoch{epoch}, 0, 0, 0};
  }

  storage::MemoryFileSystem fs_;
  std::unique_ptr<storage::Log> log_;
};

TEST_F(FirstUnarchivedTest, NothingStored_IsTheLogStart) { EXPECT_EQ(after({}), 0); }

TEST_F(FirstUnarchivedTest, StoredRecords_AreNotStoredAgain) {
  EXPECT_EQ(after({object(0, 10, 1)}), 10);
  EXPECT_EQ(after({object(0, 10, 1), object(10, 20, 3)}), 20);
}

TEST_F(FirstUnarchivedTest, RecordsLostInAnElection_DoNotCount) {
  EXPECT_EQ(after({object(0, 8, 1), object(8, 15, 1)}), 8) << "offsets 10 to 14 have other records now";
  EXPECT_EQ(after({object(0, 10, 1), object(10, 30, 3)}), 10) << "the log ends before";
  EXPECT_EQ(after({object(0, 10, 1), object(10, 20, 2)}), 10);
}

}  // namespace
}  // namespace tributary::archive
