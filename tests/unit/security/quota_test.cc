#include <gtest/gtest.h>

#include "tributary/security/quota_meter.h"
#include "tributary/security/quota_table.h"

namespace tributary::security {
namespace {

constexpr auto kProduce = QuotaKind::kProduce;
constexpr auto kNobody = std::nullopt;

TEST(QuotaTable, EachLevel_GoesBeforeAllLaterOnes) {
  const std::vector<QuotaEntity> levels = {{"u", "c"}, {"u", ""},     {"u", kNobody}, {"", "c"},
                                           {"", ""},   {"", kNobody}, {kNobody, "c"}, {kNobody, ""}};
  QuotaTable table;
  table.set(kProduce, {"other", "c"}, 100);
  table.set(kProduce, {"u", "other"}, 100);
  EXPECT_FALSE(table.find(kProduce, "u", "c"));
  for (size_t i = levels.size(); i-- > 0;) {
    table.set(kProduce, levels[i], static_cast<double>(i + 1));
    const auto match = table.find(kProduce, "u", "c");
    ASSERT_TRUE(match);
    EXPECT_EQ(match->value, static_cast<double>(i + 1));
    EXPECT_EQ(match->group.user, levels[i].user ? std::optional<std::string>("u") : kNobody);
    EXPECT_EQ(match->group.client_id, levels[i].client_id ? std::optional<std::string>("c") : kNobody);
  }
  EXPECT_FALSE(table.find(QuotaKind::kFetch, "u", "c")) << "each key is looked up by itself";
}

TEST(RateMeter, Pause_IsTheTimeUntilTheWindowFitsTheRate) {
  RateMeter meter({});
  meter.add(100'000, 5000);
  EXPECT_EQ(meter.pause_ms(10'000, 5000), 0);
  meter.add(30'000, 5000);
  EXPECT_EQ(meter.pause_ms(10'000, 5000), 3000);
  EXPECT_FALSE(meter.is_idle(15'999));
  EXPECT_TRUE(meter.is_idle(16'000));
  meter.add(1e18, 20'000);
  EXPECT_EQ(meter.pause_ms(1, 20'000), INT32_MAX);
}

TEST(RateMeter, ClientThatObeysItsPauses_GetsItsRate) {
  for (const double size : {100.0, 5000.0, 40'000.0}) {
    RateMeter meter({});
    double sent = 0;
    int64_t now = 0;
    for (; now < 1'000'000; now += std::max<int64_t>(1, meter.pause_ms(10'000, now))) {
      meter.add(size, now);
      sent += size;
    }
    EXPECT_NEAR(sent * 1000 / static_cast<double>(now), 10'000, 1500) << size;
  }
}

TEST(RateMeter, RefusedAmount_IsNotCounted) {
  RateMeter meter({});
  EXPECT_EQ(meter.try_add(60'000, 10'000, 0), 0);
  EXPECT_EQ(meter.try_add(60'000, 10'000, 0), 2000);
  EXPECT_EQ(meter.try_add(40'000, 10'000, 0), 0);
}

TEST(RateMeter, AmountAboveTheCapacity_PassesAfterItsPause) {
  RateMeter meter({});
  EXPECT_EQ(meter.try_add(130'000, 10'000, 0), 3000);
  EXPECT_EQ(meter.try_add(130'000, 10'000, 1000), 2000);
  EXPECT_EQ(meter.try_add(130'000, 10'000, 3000), 0);
  EXPECT_GT(meter.try_add(1, 10'000, 3000), 0);
}

TEST(TokenBucket, OneTaker_MayOverdrawIt) {
  TokenBucket bucket({});
  bucket.take(11, 1, 1000);
  EXPECT_EQ(bucket.pause_ms(1, 1000), 0);
  bucket.take(9, 1, 1000);
  EXPECT_EQ(bucket.pause_ms(1, 1000), 9000);
  EXPECT_EQ(bucket.pause_ms(1, 10'000), 0);
  EXPECT_FALSE(bucket.is_idle(20'000));
  EXPECT_TRUE(bucket.is_idle(21'000));
}

}  // namespace
}  // namespace tributary::security
