// ApiVersions: the API table as the client sees it.

#include <algorithm>

#include "api/api_table.h"
#include "api/handlers.h"
#include "api/services.h"
#include "cluster/supported_features.h"
#include "health/node_checks.h"
#include "shard/shard.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/software_name.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

void add_api(wire::ApiVersionsResponse& response, const Api& api) {
  auto& row = response.api_keys.emplace_back();
  row.api_key = static_cast<int16_t>(api.key);
  row.min_version = api.advertised_min;
  row.max_version = api.max_version;
}

// For a forwarded API, reports only the versions that the controller also serves.
void add_forwarded(wire::ApiVersionsResponse& response, Api api, const net::PeerChannel::Served& controller) {
  const auto there = controller.find(static_cast<int16_t>(api.key));
  if (there == controller.end()) return;
  api.advertised_min = std::max(api.advertised_min, there->second.min);
  api.max_version = std::min(api.max_version, there->second.max);
  if (api.advertised_min <= api.max_version) add_api(response, api);
}

void add_apis(wire::ApiVersionsResponse& response, bool in_cluster, bool wants_metrics,
              const net::PeerChannel::Served* controller) {
  for (const Api& api : api_table().rows()) {
    const bool is_for_metrics =
        api.key == wire::ApiKey::kGetTelemetrySubscriptions || api.key == wire::ApiKey::kPushTelemetry;
    if ((api.in_clusters && !in_cluster) || (is_for_metrics && !wants_metrics)) continue;
    if (controller != nullptr && api.forwarded) {
      add_forwarded(response, api, *controller);
    } else {
      add_api(response, api);
    }
  }
}

// A client that has reached another node than it wanted goes back to its bootstrap servers (KIP-1242).
ErrorCode fault_of_greeting(Request& request, const wire::ApiVersionsRequest& message) {
  if (!wire::is_well_formed(message, request.version())) return ErrorCode::kInvalidRequest;
  const Node& node = request.node();
  if (!message.cluster_id ||
      (message.cluster_id == node.cluster_id && NodeId{message.node_id} == node.node_id))
    return ErrorCode::kNone;
  return ErrorCode::kRebootstrapRequired;
}

// The request must be released on its own shard.
void answer_probe(RequestPtr request, std::string_view question) {
  auto& services = request->services();
  request->quota().exempt();
  net::post(services.node.control, [&services, question, request = std::move(request)]() mutable {
    std::string answer =
        services.health.answer(question, request->caller(), request->connection().listener());
    Shard& home = request->shard();
    home.post([request = std::move(request), answer = std::move(answer)] {
      wire::ApiVersionsResponse response;
      response.unknown_tags.add(wire::kOwnTag, as_bytes(request->arena().keep(answer)));
      request->respond(response);
    });
  });
}

}  // namespace

void api_versions(RequestPtr request) {
  wire::ApiVersionsResponse response;
  const int16_t version = request->version();
  if (version < request->api().min_version || version > request->api().max_version) {
    response.error_code = ErrorCode::kUnsupportedVersion;
    add_api(response, request->api());
    return request->respond_as(response, 0);
  }
  wire::ApiVersionsRequest message;
  wire::Reader reader(request->body());
  if (!message.decode(reader, version)) return request->reject_malformed();
  response.error_code = fault_of_greeting(*request, message);
  if (response.error_code != ErrorCode::kNone) {
    request->count_error();
    return request->respond(response);
  }
  if (const auto probe = wire::find_own_tag(message.unknown_tags))
    return answer_probe(std::move(request), as_text(*probe));
  const bool wants_metrics = has_subscriptions(*request->shard().image());
  if (wants_metrics) note_software(request->connection(), message);
  add_apis(response, !request->node().is_single_node, wants_metrics,
           request->shard().controller_apis().get());
  add_features(response, *request->shard().image(), version, request->node().is_single_node);
  request->respond(response);
}

}  // namespace tributary::broker
