#include "tributary/base/iso_duration.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tributary/base/random.h"

namespace tributary {
namespace {

TEST(IsoDuration, FormsOfJava_AreRead) {
  EXPECT_EQ(parse_iso_duration("P2DT3H4M5.006S"), 183'845'006);
  EXPECT_EQ(parse_iso_duration("pt0,5s"), 500);
  EXPECT_EQ(parse_iso_duration("PT1.S"), 1'000);
  EXPECT_EQ(parse_iso_duration("PT0.000999999S"), 0);
  EXPECT_EQ(parse_iso_duration("PT+1H-1M"), 3'540'000);
  EXPECT_EQ(parse_iso_duration("-PT-0.25S"), 250);
}

TEST(IsoDuration, OtherTexts_AreRefused) {
  for (const auto text : {"", "P", "PT", "P1DT", "1H", "PT1", "P1H", "P1W", "P1M", "PT1M1H", "PT1.5H",
                          " PT1H", "PT0.0000000001S", "P999999999999999D", "PT99999999999999999999S"})
    EXPECT_EQ(parse_iso_duration(text), std::nullopt) << text;
}

TEST(IsoDuration, AnyTime_IsReadAsWritten) {
  Random random(1);
  for (int i = 0; i < 1'000; ++i) {
    const auto ms = static_cast<int64_t>(random.next() >> (1 + random.below(63)));
    const std::string text = fmt::format("P{}DT{}H{}M{}.{:03}S", ms / 86'400'000, ms / 3'600'000 % 24,
                                         ms / 60'000 % 60, ms / 1'000 % 60, ms % 1'000);
    EXPECT_EQ(parse_iso_duration(text), ms) << text;
  }
}

}  // namespace
}  // namespace tributary
