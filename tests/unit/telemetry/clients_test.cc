#include "tributary/telemetry/clients.h"

#include <gtest/gtest.h>

namespace tributary::telemetry {
namespace {

using wire::ErrorCode;

class ClientsTest : public testing::Test {
 protected:
  static Uuid client(uint64_t number) { return {{1, static_cast<uint8_t>(number)}}; }
  ErrorCode ask(uint64_t number = 0) { return clients.admit_question(client(number), demand, now_ms); }
  ErrorCode admit(wire::PushTelemetryRequest request = {.subscription_id = 7}) {
    request.client_instance_id = client(0);
    return clients.admit_push(request, demand, now_ms);
  }
  // Each series increases by 1.
  void push(uint64_t number, size_t series) {
    const wire::PushTelemetryRequest request{client(number), demand.id};
    if (clients.admit_push(request, demand, now_ms) != ErrorCode::kNone) return;
    Pushed pushed;
    for (size_t i = 0; i < series; ++i) pushed.series[{std::to_string(i)}] = {Point::Kind::kIncrease, 1};
    clients.store({.instance = client(number), .pushed_ms = now_ms}, std::move(pushed));
  }

  Clients clients{{.push_bytes = 4, .series = 10, .clients = 5}};
  Demand demand{{"*"}, 1000, 7};
  int64_t now_ms = 0;
};

TEST_F(ClientsTest, Requests_AreThrottledToTheInterval) {
  EXPECT_EQ(ask(), ErrorCode::kNone);
  EXPECT_EQ(ask(), ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_EQ(admit(), ErrorCode::kNone) << "the first one at once";
  now_ms += 999;
  EXPECT_EQ(admit(), ErrorCode::kThrottlingQuotaExceeded);
  ++now_ms;
  EXPECT_EQ(admit(), ErrorCode::kNone);
  EXPECT_EQ(admit({.subscription_id = 7, .terminating = true}), ErrorCode::kNone);
  now_ms += 1000;
  EXPECT_EQ(admit(), ErrorCode::kInvalidRequest);
}

TEST_F(ClientsTest, BadPushes_GetKafkasErrors) {
  EXPECT_EQ(clients.admit_push({}, demand, now_ms), ErrorCode::kInvalidRequest);
  EXPECT_EQ(admit({.subscription_id = 8}), ErrorCode::kUnknownSubscriptionId);
  EXPECT_EQ(ask(), ErrorCode::kNone) << "it may ask at once";
  EXPECT_EQ(ask(), ErrorCode::kThrottlingQuotaExceeded);
  now_ms += 1000;
  EXPECT_EQ(admit({.subscription_id = 7, .compression_type = 5}), ErrorCode::kUnsupportedCompressionType);
  now_ms += 1000;
  EXPECT_EQ(admit({.subscription_id = 7, .metrics = as_bytes("12345")}), ErrorCode::kTelemetryTooLarge);
}

TEST_F(ClientsTest, ACounterThatAPushLeavesOut_KeepsItsSum) {
  std::vector<double> sums;
  for (const size_t series : {1, 0, 1}) {
    push(0, series);
    sums.push_back(clients.reports(now_ms).at(0)->series.begin()->second.value);
    now_ms += 1000;
  }
  EXPECT_EQ(sums, (std::vector<double>{1, 1, 2}));
}

TEST(ClientSeries, AtTheLimit_ThoseOfPartitionsGoFirst) {
  Series series{{{"z.total"}, {}}, {{"z.total", "orders"}, {}}};
  for (int i = 0; i < 10; ++i) series[{"a.lag", "orders", "partition=" + std::to_string(i)}] = {};
  EXPECT_EQ(keep_coarsest(series, 3), 9);
  EXPECT_TRUE(series.contains({"z.total", "orders"}));
  EXPECT_EQ(keep_coarsest(series, 1), 2);
  EXPECT_TRUE(series.contains({"z.total"}));
}

TEST_F(ClientsTest, Increases_AreAddedUpUntilTheClientFallsSilent) {
  for (int i = 0; i < 3; ++i, now_ms += 1000) push(0, 1);
  EXPECT_EQ(clients.reports(61'999).at(0)->series.begin()->second.value, 3);
  EXPECT_TRUE(clients.reports(62'000).empty());
  EXPECT_EQ(clients.size() + clients.series(), 0u);
}

TEST_F(ClientsTest, ClientThatOnlyAsks_LosesItsSeries) {
  push(0, 1);
  push(1, 1);
  for (; now_ms < 60'000; now_ms += 1000) EXPECT_EQ(clients.series(), 2u), ask(0);
  ask(0);
  EXPECT_EQ(clients.series(), 0u);
  push(0, 1);
  ++demand.id;
  EXPECT_EQ(ask(0), ErrorCode::kNone) << "a new demand is not throttled";
  EXPECT_EQ(clients.series(), 0u);
}

TEST_F(ClientsTest, Newcomer_GetsOnlyTheSeriesThatAreLeft) {
  for (int i = 0; i < 2; ++i, now_ms += 1000) push(0, 8), push(1, 8);
  const auto reports = clients.reports(now_ms);
  EXPECT_EQ(reports.at(0)->series.size(), 8u);
  EXPECT_EQ(reports.at(1)->series.size(), 2u);
  EXPECT_EQ(clients.dropped().series, 12u);
}

TEST_F(ClientsTest, AnyRequests_StayWithinTheLimits) {
  Random random(1);
  for (int step = 0; step < 20'000; ++step) {
    now_ms += static_cast<int64_t>(random.below(random.one_in(50) ? 80'000 : 700));
    demand.id += random.one_in(100) ? 1 : 0;
    random.one_in(3) ? void(ask(random.below(8))) : push(random.below(8), random.below(6));
    size_t series = 0;
    for (const ReportPtr& report : clients.reports(now_ms)) series += report->series.size();
    ASSERT_EQ(series, clients.series());
    ASSERT_TRUE(series <= 10 && clients.size() <= 5);
  }
  EXPECT_GT(clients.dropped().clients, 0u);
}

}  // namespace
}  // namespace tributary::telemetry
