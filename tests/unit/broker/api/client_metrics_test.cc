#include <gmock/gmock.h>

#include "running_broker.h"
#include "tributary/reports/activity.h"
#include "tributary/wire/compression.h"
#include "tributary/wire/messages/get_telemetry_subscriptions.h"
#include "tributary/wire/messages/push_telemetry.h"
#include "unit/telemetry/otlp_writer.h"

namespace tributary::broker::test {
namespace {

namespace otlp = telemetry::otlp;

class PushedMetrics : public ::testing::Test {
 protected:
  static constexpr int8_t kSubscription = 16, kAppend = 2;

  bool is_offered() {
    const auto reply = client_.call<wire::ApiVersionsResponse>(wire::ApiVersionsRequest{"shop", "1.0"}, 4);
    return std::ranges::any_of(reply->api_keys, [](const auto& api) { return api.api_key == 72; });
  }
  void subscribe() {
    wire::IncrementalAlterConfigsRequest request;
    request.resources.push_back(
        {kSubscription, "all", {{"metrics", kAppend, "a."}, {"match", 0, "client_software_name=shop"}}});
    ASSERT_EQ(client_.call<wire::IncrementalAlterConfigsResponse>(request, 1)->responses.at(0).error_code,
              ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return is_offered(); }));
  }
  // As a new instance of a client.
  ErrorCode push(const std::string& message, wire::Codec codec) {
    const auto told =
        client_.call<wire::GetTelemetrySubscriptionsResponse>(wire::GetTelemetrySubscriptionsRequest{}, 0);
    EXPECT_THAT(told->requested_metrics, testing::ElementsAre("a."));
    std::vector<uint8_t> packed;
    EXPECT_TRUE(wire::compress(codec, as_bytes(message), packed));
    const wire::PushTelemetryRequest request{told->client_instance_id, told->subscription_id, false,
                                             static_cast<int8_t>(codec), packed};
    return client_.call<wire::PushTelemetryResponse>(request, 0)->error_code;
  }
  auto describe(int8_t type, std::string_view name, std::vector<std::string_view> keys = {}) {
    wire::DescribeConfigsRequest request;
    request.resources.push_back({type, name, std::move(keys)});
    return client_.call<wire::DescribeConfigsResponse>(request, 4);
  }

  RunningBroker broker_{{"telemetry.max.bytes=1000"}};
  Client client_ = broker_.client();
};

TEST_F(PushedMetrics, Apis_AreOfferedOnlyWithASubscription) {
  EXPECT_FALSE(is_offered());
  subscribe();
  const auto described = describe(kSubscription, "all");
  EXPECT_EQ(described->results.at(0).configs.size(), 3u) << "with the default of interval.ms";
}

TEST_F(PushedMetrics, OfEveryCodec_AreInTheMetricsAndTheReport) {
  subscribe();
  const std::string message = otlp::data(otlp::gauge("a.lag", otlp::point(2, otlp::attribute("topic", "t"))));
  for (const auto codec : {wire::Codec::kGzip, wire::Codec::kSnappy, wire::Codec::kLz4, wire::Codec::kZstd})
    EXPECT_EQ(push(message, codec), ErrorCode::kNone);
  EXPECT_EQ(broker_.metric("tributary_client_gauge"), 8);
  const std::string question = reports::kClientMetrics.key({"t", {}});
  const auto report = describe(4, "1", {question});
  const auto told = reports::understood<reports::Activity<reports::ClientMetric>>(
      report->results.at(0).configs.at(0).value.value_or(""));
  ASSERT_EQ(told.items.size(), 4u);
  EXPECT_EQ(told.items[0].software, "shop 1.0");
}

TEST_F(PushedMetrics, ThatAreMalformedOrUnpackToTooMuch_AreRefused) {
  subscribe();
  EXPECT_EQ(push("\xff", wire::Codec::kGzip), ErrorCode::kInvalidRecord);
  const std::string large = otlp::data(otlp::gauge("a." + std::string(5000, 'x'), otlp::point(1)));
  EXPECT_EQ(push(large, wire::Codec::kZstd), ErrorCode::kInvalidRecord);
  EXPECT_EQ(broker_.metric("tributary_client_series"), 0);
}

}  // namespace
}  // namespace tributary::broker::test
