#include "tributary/archive/upload_pace.h"

#include <gtest/gtest.h>

namespace tributary::archive {
namespace {

// Runs as many uploads together as there is room for, and returns their number.
size_t upload_round(UploadPace& pace, size_t bytes_per_ms, int64_t latency_ms) {
  const size_t bytes = pace.object_bytes();
  size_t count = 0;
  for (; count < 10 && pace.has_room_for(bytes); ++count) pace.begin(bytes);
  for (size_t i = 0; i < count; ++i)
    pace.end(bytes, count * bytes, latency_ms + static_cast<int64_t>(count * bytes / bytes_per_ms));
  return count;
}

TEST(UploadPace, FastLine_SoonGetsAllThreadsAndWholeObjects) {
  UploadPace pace;
  upload_round(pace, 100'000, 20);
  upload_round(pace, 100'000, 20);
  EXPECT_EQ(upload_round(pace, 100'000, 20), 10u);
  EXPECT_EQ(pace.object_bytes(), kObjectBytes);
}

TEST(UploadPace, LineThatBecomesSlow_GetsTwoShortUploads) {
  UploadPace pace;
  for (int i = 0; i < 3; ++i) upload_round(pace, 100'000, 20);
  upload_round(pace, 250, 200);
  EXPECT_EQ(upload_round(pace, 250, 200), 2u);
  EXPECT_NEAR(static_cast<double>(pace.object_bytes()), 250.0 * UploadPace::kUploadMs / 2, 50'000);
}

TEST(UploadPace, StoreThatAnswersLate_IsNoSlowLine) {
  UploadPace pace;
  for (int i = 0; i < 8; ++i) upload_round(pace, 100'000, 4'000);
  EXPECT_EQ(pace.object_bytes(), kObjectBytes);
}

}  // namespace
}  // namespace tributary::archive
