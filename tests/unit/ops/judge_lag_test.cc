#include "groups/judge_lag.h"

#include <gmock/gmock.h>

namespace tributary::ops {
namespace {

using ::testing::HasSubstr;
using enum LagReason::Kind;

constexpr TimestampMs kMeasured = 1'700'000'000'000;

// A group that reads, and is ten minutes behind.
LagFacts lag_going(int64_t from, int64_t to) {
  reports::GroupProgress progress{
      .last = {kMeasured, to, 600'000}, .earlier = {kMeasured - 120'000, from, 0}, .moved = kMeasured};
  progress.standstill = {"orders", 2, 40, 41, kMeasured};
  return {"Stable", std::nullopt, progress};
}

LagFacts standing_for(int64_t ms) {
  LagFacts facts = lag_going(100, 100);
  facts.progress->standstill->since = facts.progress->moved = kMeasured - ms;
  return facts;
}

TEST(JudgeLag, Trend_TellsSlowFromCatchingUp) {
  EXPECT_EQ(judge_lag(lag_going(100, 900)).text,
            "The group consumes more slowly than records arrive: its lag has grown from 100 to 900 records "
            "in 2min.");
  EXPECT_EQ(judge_lag(lag_going(900, 600)).text,
            "The group is catching up, and needs about 4min more at this rate.");
  EXPECT_EQ(judge_lag(lag_going(1000, 1010)).kind, kSteady);
}

TEST(JudgeLag, YoungLag_IsNoTrouble_EvenIfItGrows) {
  LagFacts facts = lag_going(1, 90'000);
  facts.progress->last.ms = 4000;
  EXPECT_EQ(judge_lag(facts).kind, kKeepsUp);
  facts.state = "Empty";
  EXPECT_EQ(judge_lag(facts).kind, kKeepsUp);
  facts.progress->moved = -1;
  EXPECT_EQ(judge_lag(facts).kind, kNoMembers);
}

TEST(JudgeLag, Standstill_NamesItsPlaceAndCause) {
  EXPECT_NE(judge_lag(standing_for(59'000)).kind, kStuck);
  LagFacts facts = standing_for(60'000);
  EXPECT_EQ(judge_lag(facts).text,
            "The group is stuck at offset 41 of orders-2, since 2023-11-14 22:12:20 UTC or earlier.");
  EXPECT_EQ(to_json(judge_lag(facts))["place"]["offset"], 41);
  facts.progress->standstill->committed = -1;
  EXPECT_EQ(judge_lag(facts).kind, kNoCommits);
  facts.progress->standstill->is_unread = true;
  EXPECT_EQ(judge_lag(facts).kind, kUnread);
  facts.state = "PreparingRebalance";
  EXPECT_EQ(judge_lag(facts).kind, kRebalancing);
}

TEST(JudgeLag, Transaction_HoldsAGroupOnlyIfItLasts) {
  EXPECT_FALSE(may_be_held(standing_for(9000)));
  LagFacts facts = standing_for(10'000);
  facts.transaction = {7, std::nullopt};
  EXPECT_THAT(judge_lag(facts).text, HasSubstr("by the open transaction of producer 7"));
  facts.transaction->id = "billing";
  EXPECT_EQ(judge_lag(facts).transactional_id, "billing");
}

TEST(JudgeLag, PresentLag_CountsBeforeTheCoordinators) {
  LagFacts facts = standing_for(600'000);
  facts.total = {0, 0};
  EXPECT_EQ(judge_lag(facts).kind, kCaughtUp);
  facts.total = {0, 50};
  EXPECT_EQ(judge_lag(facts).kind, kLost);
  facts.total = GroupLagTotal{};
  EXPECT_EQ(judge_lag(facts).kind, kUnknown);
}

TEST(JudgeLag, WithoutFacts_NamesNoCause) {
  EXPECT_EQ(judge_lag({"Stable"}).kind, kUnknown);
  EXPECT_EQ(judge_lag({"Stable", GroupLagTotal{5, 0}}).kind, kUnknown);
  LagFacts facts = lag_going(1, 900);
  facts.progress->earlier.time = -1;
  EXPECT_THAT(judge_lag(facts).text, HasSubstr("not known yet"));
  facts = standing_for(600'000);
  facts.progress->age_ms = 3'600'000;
  EXPECT_EQ(judge_lag(facts).kind, kUnknown);
}

}  // namespace
}  // namespace tributary::ops
