#include "tributary/link/tombstone_watch.h"

#include <gtest/gtest.h>

#include "tributary/replica/compaction_guard.h"
#include "tributary/wire/own_tags.h"

namespace tributary::link {
namespace {

constexpr int64_t kHourMs = 3'600'000;

// The source is at offset 100, and keeps tombstones for an hour unless it says five.
class TombstoneWatchTest : public testing::Test {
 protected:
  bool has_missed(int64_t hour, Offset next, Offset first,
                  const std::vector<storage::CopyPosition>& told = {}) {
    wire::BatchBuilder builder({.base_offset = first});
    builder.append(0, as_bytes("key"), as_bytes("value"));
    std::vector<uint8_t> batch = builder.build(), tag = replica::CopyNote{told, 5 * kHourMs}.encode();
    wire::FetchResponse::PartitionData answer;
    answer.high_watermark = answer.last_stable_offset = 100;
    answer.records = batch;
    answer.unknown_tags.add(wire::kCopyTag, tag);
    watch.on_response({hour * unit_ms, hour * unit_ms});
    return watch.has_missed(answer, next, unit_ms);
  }

  int64_t unit_ms = kHourMs;  // of `hour`, and of the retention
  TimestampMs complete_at = 0;
  TombstoneWatch watch{complete_at};
};

TEST_F(TombstoneWatchTest, SilentSource_IsSuspectedOnlyForALateHole) {
  EXPECT_FALSE(has_missed(10, 0, 5));
  EXPECT_FALSE(has_missed(11, 6, 9));
  EXPECT_FALSE(has_missed(12, 10, 10));
  EXPECT_TRUE(has_missed(12, 11, 20));
}

TEST_F(TombstoneWatchTest, ShortRetention_CountsOnceTheFlowHasBegun) {
  unit_ms = 1000;
  EXPECT_FALSE(has_missed(10, 0, 5));
  EXPECT_FALSE(has_missed(40, 6, 99));
  watch.on_no_news(41'000, 100);
  EXPECT_TRUE(has_missed(50, 100, 105));
}

TEST_F(TombstoneWatchTest, IdleTime_DoesNotCountIfTheFlowHasAll) {
  has_missed(10, 99, 99);
  watch.on_no_news(20 * kHourMs, 99);
  EXPECT_EQ(complete_at, 10 * kHourMs);
  watch.on_no_news(20 * kHourMs, 100);
  EXPECT_FALSE(has_missed(21, 100, 105));
}

TEST_F(TombstoneWatchTest, SourceThatKnowsTheFlow_IsBelieved) {
  EXPECT_TRUE(has_missed(10, 5, 5, {{1, 5, 50, 0}}));
  EXPECT_FALSE(has_missed(15, 5, 9, {{1, 5, 0, 50}}));
  EXPECT_FALSE(has_missed(90, 5, 9, {{1, 5, 0, 0}}));
  EXPECT_TRUE(has_missed(90, 5, 9, {{1, 5, 0, 50}}));
}

}  // namespace
}  // namespace tributary::link
