#include "share/simple_assignor.h"

#include <gtest/gtest.h>

#include <map>
#include <numeric>

#include "tributary/base/random.h"

namespace tributary::group {
namespace {

SharedPool pool_of(uint8_t topic, size_t partitions, size_t readers) {
  SharedPool pool{{}, std::vector<size_t>(readers)};
  std::iota(pool.readers.begin(), pool.readers.end(), 0);
  for (size_t i = 0; i < partitions; ++i) pool.partitions.push_back({{{topic}}, static_cast<int32_t>(i)});
  return pool;
}

void expect_balanced(const SharedPool& pool, const std::vector<Slots>& targets) {
  const size_t sharing = (pool.readers.size() + pool.partitions.size() - 1) / pool.partitions.size();
  const size_t least = sharing * pool.partitions.size() / pool.readers.size();
  std::map<Slot, size_t> holders;
  for (size_t member = 0; member < targets.size(); ++member) {
    const Slots own = both(targets[member], pool.partitions);
    for (const Slot& slot : own) ++holders[slot];
    const bool reads = std::ranges::count(pool.readers, member) > 0;
    ASSERT_TRUE(reads ? own.size() == least || own.size() == least + 1 : own.empty());
  }
  for (const Slot& slot : pool.partitions) ASSERT_EQ(holders[slot], sharing);
}

TEST(SimpleAssignor, AnyHistory_EndsBalanced_AndThenNothingMoves) {
  Random random(1);
  std::vector<Slots> targets;
  for (int round = 0; round < 3'000; ++round) {
    targets.resize(1 + random.below(random.one_in(4) ? 40 : 8));
    std::vector<SharedPool> pools;
    for (uint8_t topic = 1, count = static_cast<uint8_t>(1 + random.below(3)); topic <= count; ++topic) {
      pools.push_back(pool_of(topic, 1 + random.below(12), targets.size()));
      if (topic > 1) std::erase_if(pools.back().readers, [&](size_t i) { return i > 0 && random.one_in(2); });
    }
    targets = assign_simple(pools, targets);
    for (const SharedPool& pool : pools) ASSERT_NO_FATAL_FAILURE(expect_balanced(pool, targets)) << round;
    ASSERT_EQ(assign_simple(pools, targets), targets) << round;
  }
}

TEST(SimpleAssignor, NewMember_OnlyTakesFromTheOthers) {
  std::vector<Slots> targets;
  for (size_t members = 1; members <= 12; ++members) {
    targets.emplace_back();
    const auto next = assign_simple(std::vector{pool_of(1, 12, members)}, targets);
    for (size_t i = 0; i + 1 < members; ++i) EXPECT_TRUE(without(next[i], targets[i]).empty()) << members;
    targets = next;
  }
}

}  // namespace
}  // namespace tributary::group
