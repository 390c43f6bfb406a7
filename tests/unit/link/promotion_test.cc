#include "tributary/link/promotion.h"

#include <gmock/gmock.h>

#include "tributary/link/plan.h"
#include "unit/control/test_cluster.h"

namespace tributary::link {
namespace {

using control::test_id;
using testing::ElementsAre;
using testing::IsEmpty;
using State = MirrorTopicState;

// Brokers 1 and 2, each of which leads a partition of "t", a mirror by link "eu".
class PromotionTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const int32_t id : {1, 2}) ASSERT_TRUE(here_.apply(control::broker_record(id)));
    ASSERT_TRUE(here_.apply(control::topic_record("t", test_id(50))));
    for (const int32_t id : {0, 1}) ASSERT_TRUE(here_.apply(control::partition(test_id(50), id, {id + 1})));
  }
  void set(State state, std::vector<Offset> ends = {}) {
    MirrorTopic mirror{"eu", "all", "edge", "t", test_id(1), state, ""};
    mirror.ends = std::move(ends);
    ASSERT_TRUE(here_.apply(control::config_record(control::ResourceType::kBroker, "",
                                                   std::string(kMirrorConfigPrefix) + "t", to_json(mirror))));
    image_ = here_.image();
    mirrors_ = MirrorTopics::read(image_->find_config(control::ResourceType::kBroker, ""), {});
  }
  PromotionView view(bool speaks = true) const {
    const NodeId coordinator = coordinator_of("eu", *image_);
    return {*mirrors_, *image_, speaks ? coordinator : NodeId{3 - raw(coordinator)}};
  }
  // Null: it stays as it is.
  std::optional<State> next(const LeadersWords& said, bool speaks = true) const {
    const auto steps = next_steps(view(speaks), said);
    return steps.empty() ? std::nullopt : std::optional(steps.at("t").state);
  }

  control::Replay here_;
  control::ImagePtr image_;
  std::shared_ptr<const MirrorTopics> mirrors_;
};

TEST_F(PromotionTest, EachStep_WaitsForTheWordOfAllLeaders) {
  set(State::kPromoting);
  EXPECT_THAT(leaders_to_ask(view()), ElementsAre(NodeId{1}, NodeId{2}));
  EXPECT_EQ(next({{"t", 0, "copied"}, {"t", 1, "promoting"}}), std::nullopt);
  EXPECT_EQ(next({{"t", 0, "copied"}, {"t", 1, "copied"}}), State::kDetaching);
  set(State::kDetaching);
  EXPECT_EQ(next({{"t", 0, "promoted"}, {"t", 1, "copied"}}), std::nullopt)
      << "it does not know of this step";
  EXPECT_EQ(next({{"t", 0, "promoted"}, {"t", 1, "promoted"}}), State::kPromoted);
}

TEST_F(PromotionTest, WhereTheCopyEnded_IsWrittenDownBeforeAnythingElse) {
  set(State::kDetaching);
  EXPECT_TRUE(next_steps(view(), {}, {{{"t", 0}, 5}}).empty()) << "not all leaders have said it";
  const auto steps = next_steps(view(), {}, {{{"t", 0}, 5}, {{"t", 1}, 7}});
  ASSERT_TRUE(steps.contains("t"));
  EXPECT_EQ(steps.at("t").state, State::kDetaching);
  EXPECT_THAT(steps.at("t").ends, ElementsAre(5, 7));
  set(State::kDetaching, {5, 7});
  EXPECT_TRUE(next_steps(view(), {}, {{{"t", 0}, 6}, {{"t", 1}, 8}}).empty());
}

TEST_F(PromotionTest, OnlyWhoSpeaksForTheLink_TakesSteps) {
  set(State::kPromoting);
  EXPECT_THAT(leaders_to_ask(view(false)), IsEmpty());
  EXPECT_EQ(next({{"t", 0, "copied"}, {"t", 1, "copied"}}, false), std::nullopt);
}

TEST_F(PromotionTest, OthersStayAsTheyAre) {
  for (const State state : {State::kMirror, State::kPaused, State::kPromoted}) {
    set(state);
    EXPECT_THAT(leaders_to_ask(view()), IsEmpty());
    EXPECT_EQ(next({{"t", 0, "promoted"}, {"t", 1, "promoted"}}), std::nullopt);
  }
}

}  // namespace
}  // namespace tributary::link
