// Asks clients for the metrics that the cluster's subscriptions name, and keeps what they push (KIP-714).
// Kafka passes them to a plug-in; here they appear in /metrics and in the console. Any thread.
#pragma once
#include "shard/request.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/reports/activity.h"
#include "tributary/telemetry/clients.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/get_telemetry_subscriptions.h"

namespace tributary::broker {

// Without one, ApiVersions does not name the two APIs, so clients send nothing.
bool has_subscriptions(const control::Image& image);
// Lets subscriptions match the software that the client of this connection has named.
void note_software(net::Connection& connection, const wire::ApiVersionsRequest& greeting);

class ClientMetrics {
 public:
  explicit ClientMetrics(Node& node);

  // Call these two on the request's shard.
  void serve(RequestPtr request, const wire::GetTelemetrySubscriptionsRequest& message);
  void serve(RequestPtr request, const wire::PushTelemetryRequest& message);

  bool has_reports();
  reports::Activity<reports::ClientMetric> tell(const reports::SomeClients& asked);
  void show(MetricSink& sink);

 private:
  struct Subscriptions {
    std::vector<std::shared_ptr<const control::ConfigMap>> sources;
    std::vector<telemetry::Subscription> valid;
  };

  std::shared_ptr<const Subscriptions> subscriptions_in(const control::Image& image);
  telemetry::Demand demand_for(Request& request, const Uuid& instance);
  wire::ErrorCode take(const wire::PushTelemetryRequest& message, const telemetry::Demand& demand,
                       telemetry::ClientReport sender);
  std::vector<telemetry::ReportPtr> current_reports();
  int64_t now_ms() const { return node_.clock.monotonic_ns() / 1'000'000; }

  Node& node_;
  const telemetry::Clients::Limits limits_;
  net::RateLimit log_;
  Mutex mutex_;
  Random random_ GUARDED_BY(mutex_) = Random::from_system();
  std::shared_ptr<const Subscriptions> subscriptions_ GUARDED_BY(mutex_) = std::make_shared<Subscriptions>();
  telemetry::Clients clients_ GUARDED_BY(mutex_){limits_};
};

}  // namespace tributary::broker
