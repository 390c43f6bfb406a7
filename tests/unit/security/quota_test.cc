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

// A connection that obeys its pauses. It has `size` bytes for each request, or else what has arrived by then.
struct QuotaClient {
  double size;
  double arriving_per_ms = 0;
  FairBucket::Share share = {};
  double used = 0;
  int64_t due_ms = 0, longest_pause_ms = 0;
};

// Returns the kB per second of each client, at a quota of 100 kB/s.
std::vector<double> share_quota(std::vector<QuotaClient>& clients, bool fetches) {
  constexpr int64_t kEndMs = 1'000'000;
  FairBucket bucket({});
  for (int64_t now = 0; now < kEndMs; now += 10) {
    for (QuotaClient& one : clients) {
      if (now < one.due_ms) continue;
      const double waiting = one.arriving_per_ms * static_cast<double>(now) - one.used;
      const double most = one.share.reserved > 0 ? one.share.reserved : one.size;
      const double amount = one.arriving_per_ms > 0 ? std::min(most, waiting) : most;
      const int64_t pause = fetches ? bucket.try_take(one.share, amount, 100'000, now)
                                    : bucket.take(one.share, amount, 100'000, now);
      if (!fetches || pause == 0) one.used += amount;
      one.due_ms = now + pause;
      one.longest_pause_ms = std::max(one.longest_pause_ms, pause);
    }
  }
  std::vector<double> rates;
  rates.reserve(clients.size());
  for (const QuotaClient& one : clients) rates.push_back(one.used / kEndMs);
  return rates;
}

TEST(FairBucket, LiveClient_KeepsUp_AndOneThatIsBehindGetsTheRest) {
  for (const bool fetches : {true, false}) {
    for (const double size : {1000.0, 100'000.0, 1e6, 3e6}) {
      std::vector<QuotaClient> clients{{100'000, 20}, {size}};
      const auto rates = share_quota(clients, fetches);
      EXPECT_NEAR(rates[0], 20, 0.1) << size;
      EXPECT_NEAR(rates[1], 80, 4.1) << size;
      EXPECT_LT(clients[0].longest_pause_ms, 100) << size;
    }
  }
}

TEST(FairBucket, ClientsThatAreBehind_GetEqualSharesOfAnySize) {
  for (const bool fetches : {true, false}) {
    std::vector<QuotaClient> clients{{5000}, {100'000}, {100'000}, {1e6}};
    double sum = 0;
    for (const double rate : share_quota(clients, fetches)) {
      EXPECT_GE(rate, 24.9);
      sum += rate;
    }
    EXPECT_LE(sum, 100 + 1 + 4) << "the quota, a window's worth, and the largest request for each client";
  }
}

TEST(FairBucket, NewConnections_GetNothingAboveTheQuota_AndLeaveNoDebt) {
  FairBucket bucket({});
  FairBucket::Share first;
  EXPECT_EQ(bucket.try_take(first, 100'000, 10'000, 0), 0);
  bucket.leave(first);
  for (int i = 0; i < 100; ++i) {
    FairBucket::Share next;
    EXPECT_EQ(bucket.try_take(next, 30'000, 10'000, 0), 3000);
    EXPECT_EQ(bucket.try_take(next, 30'000, 10'000, 0), 3000);
    bucket.leave(next);
  }
  EXPECT_TRUE(bucket.is_idle(10'000));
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
