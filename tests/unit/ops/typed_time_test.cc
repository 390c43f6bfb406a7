#include "operator/ops/common/typed_time.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tributary/base/random.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/offset_spec.h"

namespace tributary::ops {
namespace {

constexpr TimestampMs kTypedAt = 1'798'327'800'000;  // 2026-12-26T23:30:00Z

std::string understood(std::string_view text) {
  return parse_typed_time(text, kTypedAt).map(to_rfc3339).value_or("refused");
}

TEST(TypedTime, FormsThatPeopleType_AreUnderstood) {
  for (const char* text :
       {"2026-12-26 09:00", "2026-12-26T09:00", " 2026-12-26  9:00 utc ", "2026-12-26t09:00:00z",
        "2026-12-26T10:00+0100", "2026-12-26 10:00:00 +01", "2026-12-26 03:30-05:30", "Today 9:00",
        "yesterday 10:00 +0100", "14h30m ago", "-14h30m"})
    EXPECT_EQ(understood(text), "2026-12-26T09:00:00.000Z") << text;
  EXPECT_EQ(understood("yesterday"), "2026-12-25T00:00:00.000Z");
  EXPECT_EQ(understood("today +0100"), "2026-12-26T23:00:00.000Z") << "it is the 27th there";
  EXPECT_EQ(understood("1900-01-01"), "1970-01-01T00:00:00.000Z");
}

TEST(TypedTime, Nonsense_IsRefused) {
  for (const char* text :
       {"", " ", "09:00", "todays", "2026-12-26 09", "2026-12-26T", "2026-12-26 24:00", "2026-02-30 09:00",
        "2026-12-26 09:0", "2026-12-26 09:00 +1", "2026-12-26 09:00+0160", "2026-12-26 09:00 CET",
        "2026-12-26-01", " ago", "-1h ago"})
    EXPECT_EQ(understood(text), "refused") << text;
  EXPECT_FALSE(parse_timestamp("today", kTypedAt)) << "data has no such times";
}

TEST(TypedTime, RandomTimes_AreTheSameInEachForm) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    const auto time = static_cast<TimestampMs>(1440 + random.below(100'000'000)) * 60'000;
    const auto zone = static_cast<int64_t>(random.below(1679)) - 839;  // in minutes
    std::string text = to_rfc3339(time + zone * 60'000).substr(0, random.one_in(2) ? 16 : 19);
    if (random.one_in(2)) text[10] = ' ';
    text += fmt::format("{}{}{:02}{}{:02}", random.one_in(2) ? " " : "", zone < 0 ? '-' : '+',
                        std::abs(zone) / 60, random.one_in(2) ? ":" : "", std::abs(zone) % 60);
    ASSERT_EQ(parse_typed_time(text, kTypedAt), time) << text;
    const auto range = parse_offset_range(fmt::format("@{0}:{0}", text), kTypedAt);
    ASSERT_TRUE(range && range->from.value == time && range->until == range->from) << text;
    text[random.below(text.size())] = static_cast<char>(random.below(256));
    if (const auto strict = parse_timestamp(text, kTypedAt); strict && *strict >= 0)
      ASSERT_EQ(parse_typed_time(text, kTypedAt), *strict) << text;
    ASSERT_GE(parse_typed_time(text, kTypedAt).value_or(0), 0) << text;
  }
}

TEST(TypedTime, DayAtTheEndOfARange_CountsFromNow) {
  EXPECT_EQ(describe_times(*parse_offset_range("@yesterday:today", kTypedAt), kTypedAt),
            "from 2026-12-25T00:00:00.000Z (UTC) to 2026-12-26T00:00:00.000Z (UTC)");
}

}  // namespace
}  // namespace tributary::ops
