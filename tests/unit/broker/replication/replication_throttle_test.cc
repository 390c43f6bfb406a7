#include "broker/shard/replication_throttle.h"

#include <gtest/gtest.h>

#include "tributary/net/io_throttle.h"

namespace tributary::broker {
namespace {

constexpr NodeId kSelf{2};

std::vector<int32_t> listed(std::string_view list) {
  const ThrottledReplicas replicas(list, kSelf);
  std::vector<int32_t> found;
  for (int32_t i = 0; i < 20; ++i) {
    if (replicas.contains(i)) found.push_back(i);
  }
  return found;
}

TEST(ThrottledReplicas, PairsOfThisBrokerCount) {
  EXPECT_EQ(listed("3:2,0:1,1:2,3:1, 7:2"), (std::vector<int32_t>{1, 3, 7}));
  EXPECT_TRUE(listed("0:1,4:22").empty());
}

TEST(ThrottledReplicas, StarIsAllAndNothingIsNone) {
  EXPECT_EQ(listed("*").size(), 20u);
  EXPECT_TRUE(ThrottledReplicas("", kSelf).empty());
  EXPECT_FALSE(ThrottledReplicas("*", kSelf).empty());
}

TEST(ThrottledReplicas, WhatIsNoPairIsPassedOver) {
  EXPECT_EQ(listed("x:2,5,:,5:,:2,1:2x,,6:2"), std::vector<int32_t>{6});
}

TEST(IoThrottle, IsBusyWhileMoreThanASecondsWorthIsAhead) {
  net::IoThrottle throttle;
  throttle.set_rate(1000);
  EXPECT_FALSE(throttle.is_busy(5'000'000'000));
  throttle.delay_ns(1000, 5'000'000'000);
  EXPECT_FALSE(throttle.is_busy(5'000'000'000));
  throttle.delay_ns(1000, 5'000'000'000);
  EXPECT_TRUE(throttle.is_busy(5'999'999'999));
  EXPECT_FALSE(throttle.is_busy(6'000'000'000));
  throttle.set_rate(0);
  EXPECT_TRUE(throttle.is_busy(7'000'000'000));
}

TEST(IoThrottle, HigherRate_TakesEffectAtOnce) {
  net::IoThrottle throttle;
  throttle.set_rate(1000);
  for (int partition = 0; partition < 10; ++partition) throttle.delay_ns(1'000'000, 0);
  throttle.set_rate(1'000'000);
  EXPECT_FALSE(throttle.is_busy(0));
}

TEST(MovedReplica, IsThrottledOnlyWhileThePartitionHasEnoughCopies) {
  control::PartitionImage partition;
  partition.replicas = {NodeId{1}, NodeId{4}, NodeId{3}, NodeId{2}};
  partition.isr = {NodeId{1}, NodeId{2}};
  partition.adding_replicas = {NodeId{4}};
  EXPECT_TRUE(can_wait_for(partition, NodeId{4}, 2));
  EXPECT_FALSE(can_wait_for(partition, NodeId{3}, 2));
  EXPECT_FALSE(can_wait_for(partition, NodeId{4}, 3));
  partition.isr.pop_back();
  EXPECT_FALSE(can_wait_for(partition, NodeId{4}, 1));
  partition.replicas = {NodeId{1}, NodeId{4}};
  EXPECT_TRUE(can_wait_for(partition, NodeId{4}, 2)) << "it never had more copies";
}

TEST(MovedReplica, NewRecordsDoNotCountTowardsItsRate) {
  CatchUpProgress progress;
  EXPECT_EQ(progress.advance(100, 100'000, 100'000), 100'000U);
  EXPECT_EQ(progress.advance(200, 99'900, 100'000), 100'000U);
  EXPECT_TRUE(progress.lacks_much());
  EXPECT_EQ(progress.advance(300, 99'950, 100'000), 0U) << "150 records were written";
  EXPECT_EQ(progress.advance(400, 99'850, 100'000), 50'000U);
  EXPECT_EQ(progress.prepay(), 50'000U);
  EXPECT_EQ(progress.prepay(), 0U);
  EXPECT_EQ(progress.advance(500, 99'750, 100'000), 50'000U);
}

TEST(MovedReplica, WaitsForASlot_ButNotForOneWhoseLeaderIsGone) {
  CopySlots slots;
  slots.set_count(2);
  EXPECT_TRUE(slots.take({}, 0, 0) && slots.take({}, 1, 0) && slots.take({}, 0, 4000));
  EXPECT_FALSE(slots.take({}, 2, 4000));
  EXPECT_TRUE(slots.take({}, 2, 6000));
  EXPECT_FALSE(slots.take({}, 3, 6000));
  slots.give_back({}, 0);
  EXPECT_TRUE(slots.take({}, 3, 6000));
}

}  // namespace
}  // namespace tributary::broker
