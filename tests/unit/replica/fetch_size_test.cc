#include "tributary/replica/fetch_size.h"

#include <gtest/gtest.h>

namespace tributary::replica {
namespace {

void fetch_at(FetchSize& size, int64_t bytes_per_ms, int times) {
  for (; times > 0; --times) size.note_response(size.bytes(), size.bytes() / bytes_per_ms);
}

TEST(FetchSize, FollowsTheLineInBothDirections) {
  FetchSize size(1 << 20, 16 << 20);
  fetch_at(size, 100'000, 2);
  EXPECT_EQ(size.bytes(), 16 << 20);
  fetch_at(size, 250, 1);
  EXPECT_NEAR(size.bytes(), 250 * FetchSize::kArrivalMs, 1000);
  fetch_at(size, 1, 1);
  EXPECT_EQ(size.bytes(), FetchSize::kLeastBytes);
  fetch_at(size, 100'000, 4);
  EXPECT_EQ(size.bytes(), 16 << 20);
}

// The filter in the source leaves almost nothing of what it has read.
TEST(FetchSize, SmallResponses_LetItGrow) {
  FetchSize size(1 << 20, 16 << 20);
  for (int i = 0; i < 13; ++i) size.note_response(200, 300);
  EXPECT_EQ(size.bytes(), 16 << 20);
}

}  // namespace
}  // namespace tributary::replica
