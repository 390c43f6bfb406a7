#include "tributary/base/time_text.h"

#include <gtest/gtest.h>

namespace tributary {
namespace {

TEST(Duration, Units_AddUp) {
  using std::chrono::milliseconds;
  EXPECT_EQ(parse_duration("500ms"), milliseconds(500));
  EXPECT_EQ(parse_duration("10"), milliseconds(10'000));
  EXPECT_EQ(parse_duration("1h30m"), milliseconds(5'400'000));
  EXPECT_EQ(parse_duration("2d"), milliseconds(172'800'000));
  for (const char* text : {"", "h", "1x", "1h-1m", "-1h", "1.5s", "4000000000d4000000000d"}) {
    EXPECT_FALSE(parse_duration(text)) << text;
  }
}

TEST(Timestamp, Forms_AreUnderstood) {
  constexpr TimestampMs kBase = 1'000'000;
  EXPECT_EQ(parse_timestamp("1600000000123", kBase), 1'600'000'000'123);
  EXPECT_EQ(parse_timestamp("1600000000", kBase), 1'600'000'000'000);
  EXPECT_EQ(parse_timestamp("2020-01-02", kBase), 1'577'923'200'000);
  EXPECT_EQ(parse_timestamp("2020-01-02T03:04:05.25Z", kBase), 1'577'934'245'250);
  EXPECT_EQ(parse_timestamp("2020-01-02T03:04:05+02:00", kBase), 1'577'927'045'000);
  EXPECT_EQ(parse_timestamp("-1s", kBase), kBase - 1000);
  EXPECT_EQ(parse_timestamp("1s", kBase), kBase + 1000);
  EXPECT_EQ(parse_timestamp("now", kBase), kBase);
  for (const char* text :
       {"", "12", "2020-13-01", "2020-02-30", "2020-01-02T25:00:00Z", "2020-01-02 03:04:05",
        "2020-01-02T03:04:05Zx", "2020-01-02T03:04:05.Z", "yesterday"}) {
    EXPECT_FALSE(parse_timestamp(text, kBase)) << text;
  }
}

TEST(Timestamp, Printed_ReadsBack) {
  for (const TimestampMs time :
       {TimestampMs{0}, TimestampMs{1'577'934'245'250}, TimestampMs{4'102'444'799'999}}) {
    EXPECT_EQ(parse_timestamp(to_rfc3339(time), 0), time);
  }
  EXPECT_EQ(to_rfc3339(1'577'934'245'250), "2020-01-02T03:04:05.250Z");
  EXPECT_EQ(to_rfc3339(-1), "1969-12-31T23:59:59.999Z");
  EXPECT_EQ(to_rfc3339(INT64_MAX), "9999-12-31T23:59:59.999Z");
  EXPECT_EQ(to_rfc3339(INT64_MIN), "0000-01-01T00:00:00.000Z");
}

}  // namespace
}  // namespace tributary
