#include "tributary/link/hold.h"

#include <gtest/gtest.h>

namespace tributary::link {
namespace {

TEST(LinkHold, CheckedArchives_MatchIfTheyHaveOneInCommon) {
  const std::string first = checked_archive("s3://b/kafka/"), second = checked_archive("s3://b/kafak/");
  EXPECT_FALSE(archives_match(first, second));
  EXPECT_TRUE(archives_match(first, join_archives(first, second)));
  EXPECT_TRUE(archives_match(join_archives(first, second), second));
  EXPECT_TRUE(archives_match("", second) && archives_match(first, ""));
}

TEST(LinkHold, CheckedArchives_KeepOnlyTheLastEight) {
  std::string list;
  for (int number = 0; number < 20; ++number)
    list = join_archives(list, checked_archive(std::to_string(number)));
  for (int number = 0; number < 20; ++number)
    EXPECT_EQ(archives_match(list, checked_archive(std::to_string(number))), number >= 12);
}

}  // namespace
}  // namespace tributary::link
