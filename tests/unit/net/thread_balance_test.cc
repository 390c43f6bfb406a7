// When shards get more threads, and when they return.
#include "tributary/net/thread_balance.h"

#include <gmock/gmock.h>

namespace tributary::net {
namespace {

using namespace std::chrono_literals;

class ThreadBalanceTest : public testing::Test {
 protected:
  using Loads = std::vector<ThreadLoad>;
  using Moves = std::vector<ShardMove>;

  Moves review(const Loads& loads, std::optional<double> idle_cpus = 4) {
    return balance_.review(loads, idle_cpus, ThreadBalance::kPeriod);
  }
  Moves review_twice(const Loads& loads, std::optional<double> idle_cpus = 4) {
    EXPECT_EQ(review(loads, idle_cpus), Moves{});
    return review(loads, idle_cpus);
  }
  // Returns an hour if nothing moves.
  std::chrono::milliseconds time_until_move(const Loads& loads) {
    std::chrono::milliseconds time = ThreadBalance::kPeriod;
    while (time < 1h && review(loads).empty()) time += ThreadBalance::kPeriod;
    return time;
  }

  const Loads overloaded_{{2, 1, 5ms}, {}};
  const Loads calm_{{1, 0.3, 30us}, {1, 0.3, 30us}};
  ThreadBalance balance_;
};

TEST_F(ThreadBalanceTest, ThreadWithTimeLeft_KeepsItsShards) {
  EXPECT_EQ(time_until_move({{3, 0.7, 5ms}, {}, {}}), 1h);
}

TEST_F(ThreadBalanceTest, BusyThreads_EachGiveHalfToAnUnusedOne) {
  EXPECT_EQ(review_twice({{4, 0.9, 1ms}, {}, {3, 0.9, 1ms}, {}}), (Moves{{0, 1, 2}, {2, 3, 1}}));
}

TEST_F(ThreadBalanceTest, BusyThreads_TakeOnlyTheIdleCpus) {
  EXPECT_EQ(review_twice({{4, 0.9, 1ms}, {}, {3, 0.9, 1ms}, {}}, 1), (Moves{{0, 1, 2}}));
  EXPECT_EQ(review_twice({{4, 0.9, 1ms}, {}}, 0.5), Moves{});
  EXPECT_EQ(review_twice({{4, 0.9, 1ms}, {}}, std::nullopt), Moves{});
}

TEST_F(ThreadBalanceTest, BusyThread_WithShortTurns_KeepsItsShards) {
  EXPECT_EQ(review_twice({{2, 1, 40us}, {}}), Moves{});
}

TEST_F(ThreadBalanceTest, SinglePauses_MoveNothing) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(review(overloaded_), Moves{});
    EXPECT_EQ(review({{2, 0.9, 100us}, {}}), Moves{});
  }
}

TEST_F(ThreadBalanceTest, OverloadedThread_GetsHelpOnACrowdedMachine) {
  EXPECT_EQ(review_twice(overloaded_, 0), (Moves{{0, 1, 1}}));
}

TEST_F(ThreadBalanceTest, HotShard_StaysAloneWhileTheOthersAreJoined) {
  const Loads loads{{2, 0.05, 20us}, {1, 0.9, 5ms}, {1, 0.01, 20us}};
  for (int i = 0; i < 9; ++i) EXPECT_EQ(review(loads), Moves{});
  EXPECT_EQ(review(loads), (Moves{{2, 0, 1}}));
  EXPECT_EQ(time_until_move({{3, 0.05, 20us}, {1, 0.9, 5ms}, {}}), 1h);
}

TEST_F(ThreadBalanceTest, Threads_WithWorkForMoreThanOne_StayApart) {
  EXPECT_EQ(time_until_move({{1, 0.6, 1ms}, {1, 0.6, 1ms}}), 1h);
}

TEST_F(ThreadBalanceTest, Burst_PostponesTheJoin) {
  for (int i = 0; i < 9; ++i) review(calm_);
  review({{1, 0.7, 1ms}, {1, 0.7, 1ms}});
  EXPECT_EQ(time_until_move(calm_), 1s);
}

TEST_F(ThreadBalanceTest, LoadAtTheEdge_MovesShardsEverMoreSeldom) {
  for (const auto patience : {1s, 2s, 4s, 8s, 16s, 32s, 64s, 64s}) {
    ASSERT_EQ(review_twice(overloaded_).size(), 1u);
    EXPECT_EQ(time_until_move(calm_), patience);
  }
  for (int i = 0; i < 100; ++i) review({{2, 0.1, 30us}, {}});
  ASSERT_EQ(review_twice(overloaded_).size(), 1u);
  EXPECT_EQ(time_until_move(calm_), 1s);
}

TEST_F(ThreadBalanceTest, AnyLoad_MovesOnlyShardsThatAreThere) {
  Random random(1);
  Loads loads(8);
  loads[0].shards = 8;
  size_t moves = 0;
  for (int period = 0; period < 100'000; ++period) {
    const double most = period / 1000 % 2 == 0 ? 0.01 : 0.002;
    for (ThreadLoad& load : loads)
      load = {load.shards, most * static_cast<double>(random.below(100)), random.below(4000) * 1us};
    std::vector<int> moves_of(loads.size());
    for (const ShardMove& move : review(loads, static_cast<double>(random.below(4)))) {
      ASSERT_EQ(moves_of.at(move.from)++ + moves_of.at(move.to)++, 0);
      ASSERT_THAT(move.shards, testing::AllOf(testing::Ge(1u), testing::Le(loads[move.from].shards)));
      loads[move.from].shards -= move.shards;
      loads[move.to].shards += move.shards;
      ++moves;
    }
  }
  EXPECT_GT(moves, 100u);
}

TEST(ThreadLoadTest, BusyTimeThatWentBack_CountsAsIdle) {
  const ThreadLoad usual = load_of(1, 50ms, 10, 100ms), late = load_of(1, -3ms, 8, 100ms);
  EXPECT_EQ(usual.busy, 0.5);
  EXPECT_EQ(usual.turn, 5ms);
  EXPECT_EQ(late.busy, 0);
  EXPECT_EQ(late.turn, 0ms);
}

}  // namespace
}  // namespace tributary::net
