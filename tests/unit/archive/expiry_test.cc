// What is older than the archive keeps it goes, and nothing else does.
#include "tributary/archive/expiry.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "memory_store.h"
#include "tributary/archive/gaps.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/archive/segment_object.h"
#include "tributary/archive/topic_manifest.h"

namespace tributary::archive {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const Uuid kId = *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ");

class ExpiryTest : public testing::Test {
 protected:
  // Ten records, the newest of which has the timestamp `latest`.
  void store(Offset first, TimestampMs latest, const std::string& topic = "t", int32_t partition = 0,
             const std::string& cluster = "mine") {
    const SegmentObject object{first, first + 10, LeaderEpoch{0}, 1, latest, 7, 0, false};
    const std::string prefix = PartitionAddress{cluster, topic, kId, partition}.prefix();
    EXPECT_TRUE(store_.put(prefix + object.name(), as_bytes("records")));
    EXPECT_TRUE(store_.put(prefix + object.txn_index_name(), as_bytes("aborted")));
  }
  Expired run(ExpiryRule rule) {
    return expire(store_, "mine", [&](const std::string& topic, const Uuid& id) -> Result<ExpiryRule> {
      EXPECT_EQ(id, kId);
      asked_.push_back(topic);
      return rule;
    });
  }
  // TOPIC/PARTITION:FIRST of all that is left, and the names of other objects.
  std::vector<std::string> left(const std::string& cluster = "mine") const {
    std::vector<std::string> found;
    for (const auto& [key, content] : store_.objects()) {
      if (!key.starts_with(cluster + "/")) continue;
      const std::string name = key.substr(key.rfind('/') + 1);
      const auto object = SegmentObject::parse(name);
      const std::string folder = key.substr(0, key.rfind('/'));
      if (object)
        found.push_back(fmt::format("{}/{}:{}", key.substr(5, key.find('/', 5) - 5),
                                    folder.substr(folder.rfind('/') + 1), object->first));
      else if (!name.ends_with(".txnindex") && !name.starts_with("absent-"))
        found.push_back(name);
    }
    return found;
  }

  test::MemoryStore store_;
  std::vector<std::string> asked_;
};

TEST_F(ExpiryTest, OldObjects_GoFromTheStartOfEachPartition) {
  for (const int32_t partition : {0, 1}) {
    store(0, 100, "t", partition);
    store(10, 200, "t", partition);
    store(20, partition == 0 ? 400 : 250, "t", partition);
    store(30, 150, "t", partition);  // its records came late
  }
  store(0, 100, "u");
  const Expired expired = run({.before = 300});
  EXPECT_FALSE(expired.fault);
  EXPECT_EQ(expired.objects, 14u);  // with the index beside each
  EXPECT_EQ(expired.bytes, 14u * 7);
  EXPECT_THAT(left(), ElementsAre("t/0:20", "t/0:30"));
  EXPECT_EQ(store_.objects().size(), 4u + 3) << "each partition has a mark";
  EXPECT_THAT(asked_, ElementsAre("t", "u"));
}

TEST_F(ExpiryTest, ExpiredRecords_AreNoGap) {
  const PartitionAddress address{"mine", "t", kId, 0};
  ASSERT_TRUE(mark_absent(store_, address, {0, 0}));
  for (const Offset first : {0, 10, 30}) store(first, 100 + first);
  store_.set_locked(".txnindex");
  for (const bool is_interrupted : {true, false}) {
    EXPECT_EQ(run({.before = 115}).fault.has_value(), is_interrupted);
    const SegmentListing stored = list_segments(store_, address, 0).value();
    EXPECT_THAT(find_gaps(stored, Timeline::of(stored)), ElementsAre(OffsetRange{20, 30}));
    EXPECT_EQ(stored.absent.size(), is_interrupted ? 2u : 1u);
    store_.set_locked("nothing");
  }
}

TEST_F(ExpiryTest, RemovalOfATopic_LeavesItsOldestRecordsToTheLast) {
  const std::string path = fmt::format("mine/t/{}/", kId.to_string());
  ASSERT_TRUE(store_.put(path + "topic-1.json", as_bytes("{}")));
  for (const Offset first : {0, 10}) store(first, 100);
  store(0, 100, "u");
  int allowed = 2;
  ASSERT_TRUE(remove_topic(store_, path, [&] { return allowed-- > 0; }));
  EXPECT_THAT(left(), ElementsAre("t/0:0", "topic-1.json", "u/0:0"));
  ASSERT_TRUE(remove_topic(store_, path, [] { return true; }));
  EXPECT_THAT(left(), ElementsAre("u/0:0"));
}

TEST_F(ExpiryTest, Producers_GoWithTheirRecords) {
  const SegmentObject object{0, 10, LeaderEpoch{0}, 1, 100, 7, 0, false};
  store(0, 100);
  ASSERT_TRUE(store_.put(PartitionAddress{"mine", "t", kId, 0}.prefix() + object.snapshot_name(), {}));
  EXPECT_EQ(run({.before = 50}).objects, 0u);
  EXPECT_EQ(run({.before = 300}).objects, 3u);
}

TEST_F(ExpiryTest, WithoutATime_EverythingStays) {
  store(0, 100);
  EXPECT_EQ(run({}).objects, 0u);
  EXPECT_THAT(left(), ElementsAre("t/0:0"));
}

TEST_F(ExpiryTest, OtherClusters_AreLeftAlone) {
  store(0, 100, "t", 0, "mine");
  store(0, 100, "t", 0, "mine2");
  store(0, 100, "t", 0, "hers");
  EXPECT_FALSE(run({.before = 300, .is_deleted = true}).fault);
  EXPECT_THAT(left(), IsEmpty());
  EXPECT_EQ(store_.objects().size(), 4u);
}

TEST_F(ExpiryTest, WhatHourlyFilesLack_Stays) {
  for (const Offset first : {0, 10, 20, 30}) store(first, 100);
  const ExpiryRule rule{.before = 300, .is_hourly = true};
  run(rule);
  EXPECT_EQ(left().size(), 4u) << "there are no files yet";
  const PartitionAddress address{"mine", "t", kId, 0};
  ASSERT_TRUE(set_done(store_, address, *decide(store_, address, {0, 20, 0})));
  ASSERT_TRUE(decide(store_, address, {20, 40, 20}));  // not written yet
  run(rule);
  EXPECT_THAT(left(), testing::Contains("t/0:20"));
  EXPECT_THAT(left(), testing::Not(testing::Contains("t/0:10")));
}

TEST_F(ExpiryTest, NotesOnHourlyFiles_GoWithTheRecords_ButForTheLast) {
  const PartitionAddress address{"mine", "t", kId, 0};
  const std::string hours = fmt::format("mine/t/{}/hours/", kId.to_string());
  for (const Offset first : {0, 10, 20, 30}) {
    store(first, first < 20 ? 100 : 400);
    ASSERT_TRUE(set_done(store_, address, *decide(store_, address, {first, first + 10, first})));
    ASSERT_TRUE(store_.put(fmt::format("{}{:019}", hours, INT64_MAX - 100 * (first / 10 + 1)), {}));
  }
  run({.before = 300, .is_hourly = true});
  EXPECT_EQ((*last_decision(store_, address))->from, 30);
  const auto is_left = [&](const std::string& path) {
    return std::ranges::count_if(store_.objects(),
                                 [&](const auto& one) { return one.first.starts_with(path); });
  };
  EXPECT_EQ(is_left(fmt::format("mine/t/{}/hourly-0/", kId.to_string())), 4);  // of 20 and 30
  EXPECT_EQ(is_left(hours), 2);                                                // 300 and 400
  for (int i = 0; i < 2; ++i) run({.before = 1000, .is_hourly = true});
  EXPECT_EQ((*last_decision(store_, address))->from, 30) << "whoever goes on needs it";
  EXPECT_EQ(is_left(hours), 1);
}

TEST_F(ExpiryTest, DeletedTopic_GoesWholeWithItsLastRecords) {
  const std::string manifest = fmt::format("mine/t/{}/topic-1.json", kId.to_string());
  ASSERT_TRUE(store_.put(manifest, as_bytes("{}")));
  store(0, 100);
  store(10, 400, "t", 2);
  run({.before = 300, .is_deleted = true});
  EXPECT_THAT(left(), ElementsAre("t/2:10", "topic-1.json"));
  run({.before = 1000, .is_deleted = false});
  EXPECT_THAT(left(), ElementsAre("topic-1.json")) << "the topic is still there";
  run({.before = 1000, .is_deleted = true});
  EXPECT_TRUE(store_.objects().empty());
}

TEST_F(ExpiryTest, MarkOfADeletion_GoesIfTheTopicIsThere) {
  store(0, 400);
  ASSERT_TRUE(mark_deleted(store_, "mine", "t", kId, 500));
  EXPECT_EQ(find_topic(store_, "mine", "t")->at(0).deleted, 500);
  run({.is_deleted = true});
  EXPECT_EQ(find_topic(store_, "mine", "t")->at(0).deleted, 500);
  run({});
  EXPECT_EQ(find_topic(store_, "mine", "t")->at(0).deleted, 0);
  EXPECT_THAT(left(), ElementsAre("t/0:0"));
}

TEST_F(ExpiryTest, WhatStays_IsNotListed) {
  for (Offset first = 0; first < 3000; first += 10) store(first, 400);
  store(0, 100, "t", 1);
  EXPECT_EQ(run({.before = 300}).objects, 2u);
  EXPECT_LT(store_.lists(), 10);
}

TEST_F(ExpiryTest, ObjectThatMustStay_DoesNotHoldUpOtherTopics) {
  for (const char* topic : {"a", "b", "c"}) store(0, 100, topic);
  store_.set_locked("/b/");
  const Expired expired = run({.before = 300});
  ASSERT_TRUE(expired.fault);
  EXPECT_EQ(expired.fault->code, Errc::kInvalidArgument);
  EXPECT_EQ(expired.objects, 4u);
  EXPECT_THAT(left(), ElementsAre("b/0:0"));
}

TEST_F(ExpiryTest, Faults_EndThePass_AndTheNextOneGoesOn) {
  store(0, 100);
  store_.set_fault(Error{Errc::kIo, "out of order"});
  EXPECT_EQ(run({.before = 300}).fault->message, "out of order");
  store_.set_fault(std::nullopt);
  const auto refuse = [](const auto&, const auto&) -> Result<ExpiryRule> { return fail(Errc::kIo, "no"); };
  EXPECT_EQ(expire(store_, "mine", refuse).fault->message, "no");
  EXPECT_THAT(left(), ElementsAre("t/0:0"));
  EXPECT_EQ(run({.before = 300}).objects, 2u);
}

}  // namespace
}  // namespace tributary::archive
