#include "tributary/link/partition_lag.h"

#include <gtest/gtest.h>

namespace tributary::link {
namespace {

std::optional<PartitionLag::Lag> lag_after_round(PartitionLag& lag, Offset committed,
                                                 PartitionLag::Bounds bounds, TimestampMs now) {
  lag.begin_round();
  lag.add_committed(committed);
  lag.drop_unused();
  lag.set_bounds(bounds, now);
  return lag.lag_of(committed, now);
}

TEST(EndHistory, OfAWeek_StaysSmallAndTellsAgesRoughly) {
  constexpr int64_t kRounds = 20'000, kRoundMs = 30'000;
  EndHistory history;
  for (int64_t round = 0; round <= kRounds; ++round) history.add(round * round, round * kRoundMs);
  EXPECT_EQ(history.size(), EndHistory::kMostSamples);
  for (int64_t age = 1; age < kRounds; age *= 3) {
    const int64_t round = kRounds - age;
    EXPECT_LE(std::abs(*history.arrival_of(round * round) - round * kRoundMs), age * kRoundMs / 4) << age;
  }
}

TEST(PartitionLag, WhatAShareGroupHasFinished_IsNeitherLagNorLost) {
  PartitionLag lag;
  lag_after_round(lag, 10, {0, 0, 100}, 0);
  EXPECT_EQ(lag.lag_of(10, 0, 30)->records, 60);
  EXPECT_EQ(lag.lag_of(10, 0, 95)->records, 0);
  lag_after_round(lag, 10, {50, 50, 100}, 1000);
  EXPECT_EQ(lag.lag_of(10, 1000, 30)->records, 50);
  EXPECT_EQ(lag.lag_of(10, 1000, 30)->deleted, 10);
  EXPECT_EQ(lag.lag_of(10, 1000, 90)->deleted, 0);
}

TEST(PartitionLag, RecordAfterAnIdleDay_IsYoung) {
  PartitionLag lag;
  lag_after_round(lag, 5, {0, 0, 5}, 0);
  lag_after_round(lag, 5, {0, 0, 5}, 86'400'000);
  EXPECT_EQ(lag_after_round(lag, 5, {0, 0, 6}, 86'430'000)->ms, 15'000);
}

TEST(PartitionLag, GroupThatMoves_CostsNoReadUntilItStandsStill) {
  PartitionLag lag;
  EXPECT_FALSE(lag_after_round(lag, 0, {0, 0, 100}, 1000)->ms);
  EXPECT_TRUE(lag.next_read());
  lag_after_round(lag, 150, {0, 0, 200}, 2000);
  EXPECT_FALSE(lag.next_read());
  lag_after_round(lag, 150, {0, 0, 200}, 3000);
  ASSERT_TRUE(lag.next_read());
  lag.take(*lag.next_read(), {.error_code = wire::ErrorCode::kNotLeaderOrFollower});
  EXPECT_FALSE(lag.next_read());
  EXPECT_EQ(lag.lag_of(150, 3000)->records, 50);
}

TEST(PartitionLag, DeletedRecords_AreCountedApart) {
  PartitionLag lag;
  const auto some = lag_after_round(lag, 10, {60, 60, 100}, 1000).value();
  EXPECT_EQ(some.records, 40);
  EXPECT_EQ(some.deleted, 50);
  const auto all = lag_after_round(lag, 10, {100, 100, 100}, 2000).value();
  EXPECT_EQ(all.ms, 0);
  EXPECT_EQ(all.deleted, 90);
  EXPECT_EQ(lag_after_round(lag, 10, {0, 0, 100}, 3000)->deleted, 0) << "another leader has them";
}

TEST(PartitionLag, SingleOffsetThatWasNeverSeen_MayBeAMarker) {
  PartitionLag unseen, seen;
  EXPECT_TRUE(lag_after_round(unseen, 5, {6, 6, 6}, 1000).value().may_be_marker);
  EXPECT_FALSE(lag_after_round(unseen, 5, {7, 7, 7}, 2000).value().may_be_marker);
  lag_after_round(seen, 5, {0, 0, 6}, 1000);
  EXPECT_FALSE(lag_after_round(seen, 5, {6, 6, 6}, 2000).value().may_be_marker);
}

TEST(PartitionLag, RecordsInTheArchive_AreNeitherDeletedNorFetched) {
  PartitionLag lag;
  const auto found = lag_after_round(lag, 10, {5, 60, 100}, 1000).value();
  EXPECT_EQ(found.records, 90);
  EXPECT_EQ(found.deleted, 0);
  EXPECT_FALSE(lag.next_read());
}

TEST(PartitionLag, WithoutACommit_AllRecordsWait) {
  PartitionLag lag;
  const auto found = lag_after_round(lag, PartitionLag::kNoCommit, {60, 60, 100}, 1000).value();
  EXPECT_EQ(found.records, 40);
  EXPECT_EQ(found.deleted, 0);
}

TEST(PartitionLag, OffsetBeyondATruncatedLog_IsUnknown) {
  PartitionLag lag;
  lag_after_round(lag, 90, {0, 0, 100}, 1000);
  EXPECT_FALSE(lag_after_round(lag, 90, {0, 0, 50}, 2000));
  EXPECT_EQ(lag_after_round(lag, 90, {0, 0, 95}, 3000)->records, 5);
}

}  // namespace
}  // namespace tributary::link
