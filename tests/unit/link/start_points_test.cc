#include "tributary/link/start_points.h"

#include <gmock/gmock.h>

#include "tributary/link/plan.h"
#include "unit/control/test_cluster.h"

namespace tributary::link {
namespace {

using control::test_id;
using StartKind = StartAt::Kind;

// A flow that leaves out what is there already, and what the cluster's configuration has come to say of it.
class StartPointsTest : public testing::Test {
 protected:
  static SourceTopic topic(uint8_t id, std::optional<std::vector<Offset>> ends = {}) {
    SourceTopic topic;
    topic.id = test_id(id);
    topic.ends = std::move(ends);
    return topic;
  }
  // As planned once more after each step, with what that had to be written.
  std::optional<TopicStart> find(const std::string& name, const SourceTopic& there) {
    for (int steps = 0; steps < 3; ++steps) {
      const auto link = parse_link("eu", definition_);
      StartPoints points(*link, &configs_);
      auto found = points.find({0, name, name}, there);
      without_ends_ = points.without_ends();
      for (const auto& [key, text] : points.changes()) configs_.set(key, text);
      if (found) return found;
    }
    return std::nullopt;
  }

  std::string definition_ =
      R"({"bootstrap": "a:1", "flows": [{"name": "f", "topics": "t.*", "start": "latest"}]})";
  control::ConfigMap configs_;
  std::set<std::string> without_ends_;
};

TEST_F(StartPointsTest, WhatWasThereFirst_BeginsAtItsEndOfThen) {
  EXPECT_FALSE(find("t", topic(1)));
  EXPECT_THAT(without_ends_, testing::ElementsAre("t"));
  EXPECT_TRUE(configs_.empty()) << "nothing is noted before the ends are known";
  ASSERT_TRUE(find("t", topic(1, {{7, -1}})));
  const auto start = find("t", topic(1, {{9, 9}}));
  EXPECT_EQ(start->of(0), (StartAt{.kind = StartKind::kOffset, .offset = 7}));
  EXPECT_EQ(start->of(1).kind, StartKind::kLatest) << "its leader did not answer";
  EXPECT_EQ(start->of(2), StartAt{}) << "a partition that came later";
}

TEST_F(StartPointsTest, WhatComesLater_BeginsAtItsBeginning) {
  ASSERT_TRUE(find("t", topic(1, {{7}})));
  EXPECT_EQ(find("t2", topic(2))->of(0), StartAt{});
  EXPECT_EQ(find("t", topic(3))->of(0), StartAt{}) << "made anew";
}

TEST_F(StartPointsTest, FlowThatTakesMore_SeesThatForTheFirstTime) {
  ASSERT_TRUE(find("t", topic(1, {{7}})));
  definition_ = R"({"bootstrap": "a:1", "flows": [{"name": "f", "topics": [".*"], "start": "latest"}]})";
  EXPECT_FALSE(find("old", topic(2)));
  EXPECT_EQ(find("old", topic(2, {{5}}))->of(0).offset, 5);
  EXPECT_EQ(find("t", topic(1))->of(0).offset, 7);
}

TEST_F(StartPointsTest, EndsOfVeryManyPartitions_AreNotWrittenDown) {
  const std::vector<Offset> ends(9000, 1'000'000'000);
  const auto start = find("t", topic(1, ends));
  ASSERT_TRUE(start);
  EXPECT_LT(configs_.at("tributary.start.eu.f.t").size(), 32'767u);
  EXPECT_EQ(start->of(8999).kind, StartKind::kLatest);
  EXPECT_EQ(start->of(9000).kind, StartKind::kEarliest);
}

TEST_F(StartPointsTest, OtherFlows_NeedNothingWrittenDown) {
  definition_ = R"({"bootstrap": "a:1", "flows": [{"topics": "t", "start": "2023-11-14T22:13:21Z"}]})";
  EXPECT_EQ(find("t", topic(1))->of(0).kind, StartKind::kTime);
  EXPECT_TRUE(configs_.empty());
}

TEST(StartPoints, FirstOffset_IsBelowTheSourcesStartOnlyIfRecordsWereLost) {
  EXPECT_EQ(first_offset({}, 3, 9, -1), 3);
  EXPECT_EQ(first_offset({.kind = StartKind::kLatest}, 3, 9, -1), 9);
  EXPECT_EQ(first_offset({.kind = StartKind::kTime}, 3, 9, 5), 5);
  EXPECT_EQ(first_offset({.kind = StartKind::kTime}, 3, 9, -1), 9);
  EXPECT_EQ(first_offset({.kind = StartKind::kOffset, .offset = 1}, 3, 9, -1), 1);
  EXPECT_EQ(first_offset({.first_seen = 2}, 3, 9, -1), 2);
  EXPECT_EQ(first_offset({.kind = StartKind::kTime, .first_seen = 2}, 3, 9, 3), 2);
  EXPECT_EQ(first_offset({.kind = StartKind::kTime, .first_seen = 2}, 3, 9, 4), 4);
  EXPECT_EQ(first_offset({.kind = StartKind::kOffset, .offset = 20}, 3, 9, -1), 9);
}

}  // namespace
}  // namespace tributary::link
