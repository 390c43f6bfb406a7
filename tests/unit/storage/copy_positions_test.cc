#include "tributary/storage/copy_positions.h"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "fs/checkpoint_text.h"
#include "tributary/base/random.h"

namespace tributary::storage {
namespace {

TEST(CopyPositions, IdleTime_DoesNotUseUpThePatience) {
  CopyPositions copies;
  EXPECT_TRUE(copies.note({1, 10}));
  EXPECT_FALSE(copies.await(10, 1000, 1));
  EXPECT_TRUE(copies.await(20, 2000, 1));
  EXPECT_FALSE(copies.await(20, 2006, 1));
  EXPECT_EQ(copies.needed_from(), 10);
  EXPECT_TRUE(copies.await(20, 2007, 1));
  EXPECT_EQ(copies.needed_from(), INT64_MAX);
}

TEST(CopyPositions, Progress_RenewsThePatience) {
  CopyPositions copies;
  copies.note({1, 10});
  copies.await(20, 1000, 1);
  EXPECT_TRUE(copies.note({1, 11}));
  EXPECT_FALSE(copies.note({1, 12}));
  copies.await(20, 2000, 1);
  EXPECT_EQ(copies.needed_from(), 12);
}

TEST(CopyPositions, OverdueCopy_HasMissedTombstonesUntilItPassesThem) {
  CopyPositions copies;
  copies.note({1, 10});
  copies.note({2, 15});
  copies.await(20, 1000, 1);
  copies.await(20, 2000, 1);
  copies.note({3, 0});
  EXPECT_TRUE(copies.note_removed_tombstones(15));
  EXPECT_EQ(copies.find(2)->missed_below + copies.find(3)->missed_below, 0);
  copies.note({1, 14});
  EXPECT_EQ(copies.find(1)->missed_below, 15);
  EXPECT_TRUE(copies.note({1, 15}));
  EXPECT_EQ(copies.find(1)->missed_below, 0);
}

TEST(CopyPositions, File_IsReadWholeOrNotAtAll) {
  Random random(1);
  for (int round = 0; round < 50; ++round) {
    CopyPositions copies;
    for (uint64_t left = 1 + random.below(1200); left > 0; --left)
      copies.note({static_cast<int64_t>(random.next()), static_cast<Offset>(random.below(100)), 70, 30});
    copies.await(50, 1000, 1);
    ASSERT_LE(copies.all().size(), CopyPositions::kMost);
    const auto numbers = copies.to_numbers();
    const std::string text = checkpoint_head(numbers.size()) + fmt::format("{}\n", fmt::join(numbers, "\n"));
    ASSERT_EQ(CopyPositions::from_numbers(parse_numbers(text)).all(), copies.all());
    ASSERT_TRUE(parse_numbers(text.substr(0, random.below(text.size()))).empty());
  }
}

}  // namespace
}  // namespace tributary::storage
