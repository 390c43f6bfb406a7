// GetTelemetrySubscriptions and PushTelemetry.
#include "telemetry/client_metrics.h"

#include <spdlog/spdlog.h>

#include "tributary/wire/compression.h"

namespace tributary::broker {
namespace {

struct ClientSoftware final : net::Connection::Note {
  std::string name = "unknown", version = "unknown";
};

const ClientSoftware& software_of(const net::Connection& connection) {
  static const ClientSoftware kUnknown;
  return connection.software ? static_cast<const ClientSoftware&>(*connection.software) : kUnknown;
}

auto first_subscription(const control::Image& image) {
  return image.configs().lower_bound(control::ConfigResource{control::ResourceType::kClientMetrics, ""});
}

bool is_subscription(const control::Image& image, const auto& at) {
  return at != image.configs().end() && at->first.type == control::ResourceType::kClientMetrics;
}

telemetry::ClientReport sender_of(const Request& request, const Uuid& instance, int64_t now_ms) {
  using telemetry::plain_text;
  const ClientSoftware& software = software_of(request.connection());
  return {.instance = instance,
          .client_id = plain_text(request.client_id()),
          .principal = plain_text(request.caller().principal.text),
          .host = request.caller().host,
          .software = plain_text(software.name + " " + software.version),
          .pushed_ms = now_ms};
}

Result<telemetry::Pushed> read_push(const wire::PushTelemetryRequest& message,
                                    const telemetry::Demand& demand, size_t most_bytes) {
  const wire::Codec codec{message.compression_type};
  if (codec == wire::Codec::kNone || message.metrics.empty()) return read_otlp(message.metrics, demand);
  std::vector<uint8_t> plain;
  const Status unpacked = wire::decompress(codec, message.metrics, plain, most_bytes);
  if (!unpacked && unpacked.error().code == Errc::kTooLarge)
    return fail(Errc::kTooLarge, "they are larger than telemetry.max.bytes; subscribe to fewer metrics");
  TRIBUTARY_TRY(unpacked);
  return read_otlp(plain, demand);
}

}  // namespace

bool has_subscriptions(const control::Image& image) {
  return is_subscription(image, first_subscription(image));
}

void note_software(net::Connection& connection, const wire::ApiVersionsRequest& greeting) {
  if (greeting.client_software_name.empty()) return;
  auto software = std::make_shared<ClientSoftware>();
  software->name = telemetry::plain_text(greeting.client_software_name);
  software->version = telemetry::plain_text(greeting.client_software_version);
  connection.software = std::move(software);
}

ClientMetrics::ClientMetrics(Node& node)
    : node_(node),
      limits_{static_cast<size_t>(node.values->get_long("telemetry.max.bytes")),
              static_cast<size_t>(node.values->get_long("telemetry.max.series"))} {}

// Images share the settings that have not changed, so their addresses tell whether to parse them again.
auto ClientMetrics::subscriptions_in(const control::Image& image) -> std::shared_ptr<const Subscriptions> {
  Subscriptions next;
  for (auto at = first_subscription(image); is_subscription(image, at); ++at)
    next.sources.push_back(at->second);
  const Lock lock(mutex_);
  if (next.sources == subscriptions_->sources) return subscriptions_;
  for (auto at = first_subscription(image); is_subscription(image, at); ++at) {
    if (auto parsed = telemetry::Subscription::parse({at->second->begin(), at->second->end()})) {
      next.valid.push_back(std::move(*parsed));
    } else {  // Apache Kafka's controllers accept more kinds of regular expressions
      spdlog::warn("subscription {:?} to client metrics is ignored: {}", at->first.name,
                   parsed.error().message);
    }
  }
  return subscriptions_ = std::make_shared<const Subscriptions>(std::move(next));
}

telemetry::Demand ClientMetrics::demand_for(Request& request, const Uuid& instance) {
  const ClientSoftware& software = software_of(request.connection());
  const std::string_view peer = request.connection().peer();
  return telemetry::Demand::of({instance, request.client_id(), software.name, software.version,
                                request.caller().host, peer.substr(peer.rfind(':') + 1)},
                               subscriptions_in(*request.shard().image())->valid);
}

void ClientMetrics::serve(RequestPtr taken, const wire::GetTelemetrySubscriptionsRequest& message) {
  const RequestPtr request = std::move(taken);
  Uuid instance = message.client_instance_id;
  if (instance.is_zero()) {
    const Lock lock(mutex_);
    instance = Uuid::generate(random_);
  }
  const telemetry::Demand demand = demand_for(*request, instance);
  Lock lock(mutex_);
  const wire::ErrorCode error = clients_.admit_question(instance, demand, now_ms());
  lock.unlock();
  if (error != wire::ErrorCode::kNone) return request->refuse(error);
  wire::GetTelemetrySubscriptionsResponse response{
      .client_instance_id = instance,
      .subscription_id = demand.id,
      .push_interval_ms = demand.interval_ms,
      .telemetry_max_bytes = static_cast<int32_t>(limits_.push_bytes),
      .delta_temporality = true};
  for (const auto codec : {wire::Codec::kZstd, wire::Codec::kLz4, wire::Codec::kGzip, wire::Codec::kSnappy})
    response.accepted_compression_types.push_back(static_cast<int8_t>(codec));
  response.requested_metrics.assign(demand.prefixes.begin(), demand.prefixes.end());
  request->respond(response);
}

// A push may take milliseconds to read, so the shard leaves that to the read pool.
void ClientMetrics::serve(RequestPtr request, const wire::PushTelemetryRequest& message) {
  telemetry::Demand demand = demand_for(*request, message.client_instance_id);
  Lock lock(mutex_);
  const wire::ErrorCode refusal = clients_.admit_push(message, demand, now_ms());
  lock.unlock();
  if (refusal != wire::ErrorCode::kNone) return request->refuse(refusal);
  auto sender = sender_of(*request, message.client_instance_id, now_ms());
  net::post_at_low_priority(
      node_.read_pool, [this, request = std::move(request), message, demand = std::move(demand),
                        sender = std::move(sender)]() mutable {
        const wire::ErrorCode error = take(message, demand, std::move(sender));
        Shard& home = request->shard();
        home.post([request = std::move(request), error] {
          error == wire::ErrorCode::kNone ? request->respond(wire::PushTelemetryResponse{})
                                          : request->refuse(error);
        });
      });
}

wire::ErrorCode ClientMetrics::take(const wire::PushTelemetryRequest& message,
                                    const telemetry::Demand& demand, telemetry::ClientReport sender) {
  auto pushed = read_push(message, demand, limits_.push_bytes);
  if (!pushed) {
    if (log_.allow(node_.clock.monotonic_ns()))
      spdlog::warn("rejected the metrics of client {:?} at {}: {}", sender.client_id, sender.host,
                   pushed.error().message);
    return wire::ErrorCode::kInvalidRecord;
  }
  const Lock lock(mutex_);
  clients_.store(std::move(sender), std::move(*pushed));
  return wire::ErrorCode::kNone;
}

}  // namespace tributary::broker
