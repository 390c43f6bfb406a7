#include "groups/lag_history.h"

#include <gtest/gtest.h>

namespace tributary::broker {
namespace {

constexpr TimestampMs kFirstRound = 1'700'000'000'000;

TEST(LagHistory, Points_CoverAnHour_AndTheOlderOnesAreFewer) {
  LagHistory history;
  for (int64_t round = 0; round <= 2000; ++round)
    history.add({{"g", round, 1500}}, kFirstRound + round * 5000, true);
  const auto points = history.of("g", SIZE_MAX);
  ASSERT_LE(points.size(), LagHistory::kMostOfGroup);
  EXPECT_EQ(points.back().records, 2000);
  EXPECT_EQ(points.back().seconds, 1.5F);
  const uint32_t now = points.back().time;
  EXPECT_LE(now - points.front().time, 3600U);
  EXPECT_GE(now - points.front().time, 3400U);
  const auto aged = [&](uint32_t from, uint32_t until) {
    return std::ranges::count_if(
        points, [&](const auto& one) { return now - one.time >= from && now - one.time < until; });
  };
  EXPECT_EQ(aged(0, 120), 24);
  EXPECT_GT(aged(0, 600), 3 * aged(3000, 3600));
  EXPECT_GT(aged(3000, 3600), 5);
}

TEST(LagHistory, ManyGroups_ShareThePoints) {
  std::vector<std::string> names(10'000);
  std::vector<LagHistory::Lag> lags;
  for (std::string& name : names) lags.push_back({name = std::to_string(lags.size())});
  LagHistory history;
  for (int64_t round = 0; round < 100; ++round) history.add({lags.front()}, kFirstRound + round * 5000, true);
  for (int64_t round = 100; round < 120; ++round) history.add(lags, kFirstRound + round * 5000, true);
  size_t points = 0;
  for (const std::string& name : names) points += history.of(name, SIZE_MAX).size();
  EXPECT_EQ(points, LagHistory::kMostPoints);
  EXPECT_EQ(history.of("0", SIZE_MAX).front().time, kFirstRound / 1000);
}

TEST(LagHistory, FewerPoints_IncludeTheFirstAndTheLast) {
  LagHistory history;
  for (int64_t round = 0; round < 100; ++round)
    history.add({{"g", round, -1}}, kFirstRound + round * 5000, true);
  const auto points = history.of("g", 30);
  ASSERT_EQ(points.size(), 30U);
  EXPECT_EQ(std::pair(points.front().records, points.back().records), (std::pair<int64_t, int64_t>(0, 99)));
  EXPECT_EQ(history.of("g", 1).at(0).records, 99);
  EXPECT_LT(points.back().seconds, 0);
}

TEST(LagHistory, GroupThatARoundLacks_StaysOnlyAWhile_AndOnlyIfTheRoundWasIncomplete) {
  LagHistory history;
  history.add({{"a"}, {"b"}}, kFirstRound, true);
  history.add({{"a"}}, kFirstRound + 5000, true);
  EXPECT_TRUE(history.of("b", 9).empty());
  history.add({}, kFirstRound + 10'000, false);
  EXPECT_EQ(history.of("a", 9).size(), 2U);
  history.add({}, kFirstRound + 600'000, false);
  EXPECT_TRUE(history.of("a", 9).empty());
}

TEST(LagHistory, ClockThatIsSetBack_DropsLaterPoints) {
  LagHistory history;
  for (const int64_t second : {0, 50, 60, 20})
    history.add({{"g", second}}, kFirstRound + second * 1000, true);
  const auto points = history.of("g", 9);
  ASSERT_EQ(points.size(), 2U);
  EXPECT_EQ(points.back().records, 20);
}

}  // namespace
}  // namespace tributary::broker
