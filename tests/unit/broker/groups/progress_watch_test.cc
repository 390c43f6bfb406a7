#include "groups/progress_watch.h"

#include <gtest/gtest.h>

namespace tributary::broker {
namespace {

struct WatchedOffset {
  Offset committed;
  int64_t records, ms;  // records -1: the leader has not answered
};

ProgressWatch watch_round(const ProgressWatch* before, TimestampMs now,
                          const std::vector<WatchedOffset>& offsets) {
  ProgressWatch watch(before, now);
  int32_t partition = 0;
  for (const auto& [committed, records, ms] : offsets) {
    const link::PartitionLag::Lag lag{.records = records, .ms = ms, .next = committed};
    watch.add("t", {partition++, committed}, records < 0 ? std::nullopt : std::optional(lag));
  }
  watch.end_round();
  return watch;
}

TEST(ProgressWatch, StuckPartition_IsFoundWhenItHasTheOldestRecord_AndStays) {
  ProgressWatch watch = watch_round(nullptr, 1000, {{10, 5, 900}, {7, 1, 100}});
  EXPECT_EQ(watch.standstill()->partition, 0);
  EXPECT_EQ(watch.moved(), -1);
  watch = watch_round(&watch, 2000, {{20, 5, 900}, {7, 2, 1100}});
  watch = watch_round(&watch, 3000, {{30, 5, 9000}, {7, -1, 0}});
  watch = watch_round(&watch, 4000, {{30, 5, 9900}, {7, 4, 3100}});
  EXPECT_EQ(std::tuple(watch.standstill()->partition, watch.standstill()->next, watch.standstill()->since),
            std::tuple(1, 7, 2000));
  EXPECT_EQ(watch.moved(), 3000);
}

TEST(ProgressWatch, IdlePartition_StandsStillOnlyFromItsNextRecordOn) {
  ProgressWatch watch = watch_round(nullptr, 1000, {{10, 0, 0}});
  EXPECT_FALSE(watch.standstill());
  watch = watch_round(&watch, 90'000, {{10, 1, 50}});
  EXPECT_EQ(watch.standstill()->since, 90'000);
  watch = watch_round(&watch, 91'000, {{11, 0, 0}});
  EXPECT_FALSE(watch.standstill());
}

}  // namespace
}  // namespace tributary::broker
