// Each hour ends once, whatever the clocks do.
#include "tributary/archive/hour_folder.h"

#include <gtest/gtest.h>

namespace tributary::archive {
namespace {

constexpr TimestampMs kHourLong = 3'600'000;

TimeZone zone_of(const std::string& name) { return load_zone(name).value(); }

// Those that end in the two days from `begin` on, which has 48 of them if no clock is changed.
size_t hours_in_two_days(const std::string& zone, TimestampMs begin) {
  const auto hours = ended_hours(begin, begin + 48 * kHourLong, zone_of(zone));
  EXPECT_TRUE(std::ranges::is_sorted(hours));
  EXPECT_EQ(std::ranges::adjacent_find(hours), hours.end()) << zone;
  return hours.size();
}

TEST(HourFolder, HasTheLocalHour) {
  const TimestampMs time = 1'700'000'000'000;  // 2023-11-14 22:13:20 UTC
  EXPECT_EQ(hour_folder("t", hour_of(time, {}), HourlyLayout::kCamus), "t/hourly/2023/11/14/22");
  EXPECT_EQ(hour_folder("t", hour_of(time, zone_of("Asia/Kolkata")), HourlyLayout::kHive),
            "t/dt=2023-11-15/hr=03");
}

TEST(EndedHours, AreThoseWithTheirEndInTheSpan) {
  const TimestampMs ten = 10 * kHourLong;
  EXPECT_TRUE(ended_hours(ten, ten + kHourLong - 1, {}).empty());
  ASSERT_EQ(ended_hours(ten, ten + kHourLong, {}).size(), 1);
  EXPECT_EQ(ended_hours(ten, ten + kHourLong, {})[0], hour_of(ten, {}));
  EXPECT_TRUE(ended_hours(ten + kHourLong, ten, {}).empty());
}

TEST(EndedHours, ChangedClocks_RepeatOrSkipOne) {
  constexpr TimestampMs kMarch30 = 1'711'756'800'000, kOctober26 = 1'729'900'800'000;  // of 2024, 00:00 UTC
  EXPECT_EQ(hours_in_two_days("UTC", kMarch30), 48);
  EXPECT_EQ(hours_in_two_days("Asia/Kolkata", kMarch30), 48);
  EXPECT_EQ(hours_in_two_days("Europe/Berlin", kMarch30), 48);
  EXPECT_EQ(hours_in_two_days("Europe/Berlin", kOctober26), 47);
  EXPECT_EQ(hours_in_two_days("Antarctica/Troll", kOctober26), 46) << "its clocks go back by two hours";
}

TEST(EndedHours, NoRecord_ComesAfterTheEndOfItsHour) {
  constexpr TimestampMs k2024 = 1'704'067'200'000, kQuarter = kHourLong / 4;
  for (const char* name : {"Europe/Berlin", "Australia/Lord_Howe", "Pacific/Chatham", "Antarctica/Troll"}) {
    const TimeZone zone = zone_of(name);
    for (TimestampMs time = k2024; time < k2024 + kHourLong * 24 * 366; time += kQuarter) {
      const Hour hour = hour_of(time, zone);
      ASSERT_GT(end_of(hour, zone), time) << name;
      ASSERT_EQ(hour_of(end_of(hour, zone) - 1, zone), hour) << name;
    }
  }
}

TEST(HourFolder, UnknownZone_IsRefused) { EXPECT_FALSE(load_zone("Europe/Nowhere")); }

}  // namespace
}  // namespace tributary::archive
