#include "tributary/telemetry/otlp.h"

#include <gtest/gtest.h>

#include <cmath>

#include "otlp_writer.h"
#include "tributary/base/text.h"

namespace tributary::telemetry {
namespace {

using namespace otlp;

Result<Pushed> read_all(const std::string& message) { return read_otlp(as_bytes(message), {{"*"}}); }

TEST(Otlp, GaugesAndSums_BecomeSeries) {
  const std::string integer = field(1, fixed(6, static_cast<uint64_t>(-3)));
  const std::string labels =
      attribute("partition", "0") + attribute("topic", "t") + attribute("node_id", "1");
  const auto pushed = read_all(data(gauge("lag", point(1.5, labels) + integer) + counter("sent", point(2)) +
                                        counter("total", point(9), false) + gauge("none", point(NAN)),
                                    "shop"));
  ASSERT_TRUE(pushed);
  EXPECT_EQ(pushed->group, "shop");
  ASSERT_EQ(pushed->series.size(), 4u);
  EXPECT_EQ(pushed->series.at({"lag", "t", "node_id=1,partition=0"}).value, 1.5);
  EXPECT_EQ(pushed->series.at({"lag", "", ""}).value, -3);
  EXPECT_EQ(pushed->series.at({"sent", "", ""}).kind, Point::Kind::kIncrease);
  EXPECT_EQ(pushed->series.at({"total", "", ""}).kind, Point::Kind::kTotal);
}

TEST(Otlp, WhatIsNotAskedForOrTooMuch_IsCounted) {
  std::string points;
  for (size_t i = 0; i < kMostSeriesOfClient + 5; ++i) points += point(1, attribute("i", std::to_string(i)));
  const std::string histogram = field(2, field(1, "a.times") + field(9, ""));
  const std::string message = data(gauge("a.many", points) + gauge("b.other", point(1)) + histogram);
  const auto pushed = read_otlp(as_bytes(message), {{"a."}});
  ASSERT_TRUE(pushed);
  EXPECT_EQ(pushed->series.size(), kMostSeriesOfClient);
  EXPECT_EQ(pushed->too_many, 5u);
  EXPECT_EQ(pushed->unwanted, 2u);
}

TEST(Otlp, Texts_AreCutBetweenCharacters) {
  EXPECT_EQ(plain_text(std::string(kLongestText - 1, 'a') + "\xc3\xa9"), std::string(kLongestText - 1, 'a'));
  EXPECT_EQ(plain_text("a\nb\xff"), "a?b?");
}

TEST(Otlp, DamagedMessage_IsRefusedOrHasPlainSeries) {
  const std::string whole =
      data(gauge("lag", point(1, attribute("topic", "t") + attribute("a", "b"))) + counter("sent", point(2)));
  for (size_t size = 1; size < whole.size(); ++size) EXPECT_FALSE(read_all(whole.substr(0, size))) << size;
  Random random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string damaged = whole;
    for (uint64_t left = 1 + random.below(3); left > 0; --left)
      damaged[random.below(damaged.size())] = static_cast<char>(random.below(256));
    const Pushed pushed = read_all(damaged).value_or(Pushed{});
    for (const auto& [key, value] : pushed.series) {
      const std::string texts = key.name + key.topic + key.labels;
      ASSERT_TRUE(texts == printable(texts) && std::isfinite(value.value));
    }
  }
}

}  // namespace
}  // namespace tributary::telemetry
