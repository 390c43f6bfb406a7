#include "tributary/erasure/reach.h"

#include <gmock/gmock.h>

#include <random>

#include "unit/control/test_cluster.h"

namespace tributary::erasure {
namespace {

using control::test_id;
using reports::ErasureSelector;

class NotedCluster {
 public:
  void create(const std::string& topic, uint8_t id) {
    EXPECT_TRUE(replay_.apply(control::topic_record(topic, test_id(id))));
    EXPECT_TRUE(replay_.apply(control::partition(test_id(id), 0, {1})));
    names_.insert(topic);
  }
  void set(const std::string& key, const std::string& text) {
    EXPECT_TRUE(replay_.apply(control::md::ConfigRecord{4, "", key, text, {}}));
  }
  void note(const Copy& copy) {
    set(fmt::format("tributary.copied.{}/{}/{}/{}/", copy.into, copy.topic, copy.link, copy.cluster_id),
        reports::to_text(copy));
  }
  Result<std::vector<ErasureSelector>> find(const std::string& named,
                                            const std::vector<reports::ErasedTopic>& elsewhere = {}) {
    const control::ImagePtr image = replay_.image();
    return find_topics({*image, "here", names_},
                       {.id = {}, .topic = {}, .names = {named}, .follows_links = true}, elsewhere);
  }

 private:
  control::Replay replay_;
  std::set<std::string> names_;
};

TEST(Reach, AnyCopies_TakeExactlyTheTopicsThatRecordsCanHaveComeTo) {
  constexpr uint8_t kTopics = 8;
  for (uint64_t seed = 0; seed < 500; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    NotedCluster cluster;
    std::set<std::string> existing, expected{"0"};
    for (uint8_t topic = 0; topic < kTopics; ++topic)
      if (random() % 4 > 0) cluster.create(*existing.insert(std::to_string(topic)).first, topic + 1);
    std::vector<Copy> copies(random() % 12);
    for (Copy& copy : copies) {
      const auto into = static_cast<uint8_t>(random() % kTopics);
      copy = {.into = std::to_string(into),
              .topic = std::to_string(random() % kTopics),
              .ids = {{test_id(into + 1), {}}}};
      cluster.note(copy);
    }
    for (int step = 0; step < kTopics; ++step) {
      for (const Copy& copy : copies)
        if (expected.contains(copy.topic)) expected.insert(copy.into);
    }
    std::set<std::string> earlier;
    for (const ErasureSelector& one : cluster.find("0").value()) {
      EXPECT_THAT(one.origins, testing::IsSubsetOf(earlier));
      EXPECT_EQ(one.is_gone, !existing.contains(one.topic));
      EXPECT_TRUE(one.scope.takes(test_id(static_cast<uint8_t>(std::stoi(one.topic) + 1))));
      EXPECT_EQ(one.scope.takes(test_id(99)), one.topic == "0");
      earlier.insert(one.topic);
    }
    EXPECT_EQ(earlier, expected);
  }
}

TEST(Reach, CopyInAnotherCluster_TakesOnlyTheMirrorOfThatCluster) {
  NotedCluster cluster;
  cluster.create("again", 1);
  cluster.create("eu.again", 2);
  cluster.create("us.again", 3);
  cluster.note({"eu.again", "again", "eu", "id-eu", {}, {{test_id(2), {}}}});
  cluster.note({"us.again", "again", "us", "id-us", {}, {{test_id(3), {}}}});
  auto found = cluster.find("orders", {{"id-eu", "again", {.letters_of = {"orders"}}}}).value();
  std::erase_if(found, [](const ErasureSelector& one) { return one.is_gone; });
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].topic, "eu.again");
  EXPECT_THAT(found[0].scope.letters_of, testing::ElementsAre("orders"));
}

TEST(Reach, AggregateTopic_NeedsANameUnlessAllItsSourcesAreErased) {
  NotedCluster cluster;
  cluster.create("all", 1);
  for (const char* topic : {"eu.orders", "us.orders"})
    cluster.note({"all", topic, "centre", "id", {}, {{test_id(1), {}}}});
  EXPECT_THAT(cluster.find("orders", {{"id", "eu.orders"}})->back().objection,
              testing::HasSubstr("us.orders"));
  EXPECT_EQ(cluster.find("orders", {{"id", "eu.orders"}, {"id", "us.orders"}})->back().objection, "");
}

TEST(Reach, MoreCopiesWithOneNameThanANoteHolds_MayAllHaveBeenCopiedOn) {
  NotedCluster cluster;
  cluster.note({.into = "kept", .topic = "daily", .ids = {{test_id(100), test_id(101)}}});
  std::map<std::string, Copy> notes;
  for (uint8_t id = 1; id <= kMostNotedIds + 1; ++id) {
    join(notes, {.into = "daily", .topic = "orders", .ids = {{test_id(id), {}}}});
    cluster.note(notes.begin()->second);
    EXPECT_EQ(cluster.find("orders")->back().topic, id <= kMostNotedIds ? "daily" : "kept");
  }
  EXPECT_EQ(notes.begin()->second.ids.size(), kMostNotedIds);
}

TEST(Reach, RecordsThatARestoreOfACopyHasSetAside_NeedNoName) {
  NotedCluster cluster;
  cluster.create("copy", 3);
  cluster.create("__tributary_aside_copy", 4);
  cluster.note({.into = "copy", .topic = "orders", .ids = {{test_id(1), {}}, {test_id(3), {}}}});
  cluster.note({.into = "__tributary_aside_copy", .topic = "copy", .ids = {{test_id(4), test_id(2)}}});
  const auto found = cluster.find("orders").value();
  ASSERT_EQ(found.size(), 3U);
  EXPECT_TRUE(found[1].scope.gets_records_back);
  EXPECT_EQ(found[2].objection, "");
}

TEST(Reach, MalformedNote_IsNotPassedOver) {
  NotedCluster cluster;
  cluster.set("tributary.copied.again/orders///", "{");
  const auto found = cluster.find("orders");
  ASSERT_FALSE(found);
  EXPECT_THAT(found.error().message, testing::HasSubstr("config unset"));
}

}  // namespace
}  // namespace tributary::erasure
