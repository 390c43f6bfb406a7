// DescribeConfigs and ListConfigResources. They return settings, and the resources that can have some.
#include "api/broker_logger.h"
#include "api/handlers.h"
#include "api/report_table.h"
#include "api/services.h"
#include "erasures/erasure_calls.h"
#include "schemas/schema_calls.h"
#include "security/denied_items.h"
#include "shard/audit_log.h"
#include "shard/health_report.h"
#include "shard/shard.h"
#include "tributary/control/config_requests.h"
#include "tributary/control/kept_settings.h"
#include "tributary/link/hold.h"
#include "tributary/reports/activity.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {
namespace {

using control::ResourceType;
using Response = wire::ListConfigResourcesResponse;

constexpr ResourceType kTypes[] = {ResourceType::kGroup, ResourceType::kClientMetrics,
                                   ResourceType::kBrokerLogger, ResourceType::kBroker, ResourceType::kTopic};

class Lister {
 public:
  Lister(const control::Image& image, wire::Arena& arena, Response& response)
      : image_(image), arena_(arena), response_(response) {}

  void add_all(ResourceType type) {
    switch (type) {
      case ResourceType::kTopic:
        return image_.for_each_topic([&](const control::TopicPtr& topic) { add(type, topic->name); });
      case ResourceType::kBroker:
      case ResourceType::kBrokerLogger:
        return add_brokers(type);
      case ResourceType::kGroup:
      case ResourceType::kClientMetrics:
        return add_configured(type);
    }
  }

 private:
  void add(ResourceType type, std::string name) {
    response_.config_resources.push_back({arena_.keep(std::move(name)), static_cast<int8_t>(type), {}});
  }

  void add_brokers(ResourceType type) {
    for (const auto& [id, broker] : image_.brokers()) {
      if (!broker->fenced) add(type, std::to_string(raw(id)));
    }
  }

  void add_configured(ResourceType type) {
    const auto& configs = image_.configs();
    for (auto at = configs.lower_bound(control::ConfigResource{type, ""}); at != configs.end(); ++at) {
      if (at->first.type != type) break;
      add(type, at->first.name);
    }
  }

  const control::Image& image_;
  wire::Arena& arena_;
  Response& response_;
};

bool can_be_listed(int8_t type, int16_t version) {
  if (version == 0) return ResourceType{type} == ResourceType::kClientMetrics;
  return std::ranges::find(kTypes, ResourceType{type}) != std::end(kTypes);
}

using Resource = wire::DescribeConfigsRequest::DescribeConfigsResource;

struct AskedReport {
  const ServedReport* report;
  std::string_view key;

  std::string_view argument() const { return key.substr(report->name.size()); }
  bool is_allowed(Request& request) const {
    const auto right = report->right(argument());
    return !right || request.authorize(*right, AclResource::cluster());
  }
};

// Returns the first of the named reports that take time.
std::optional<AskedReport> report_asked_for(const Resource& resource, NodeId self) {
  if (ResourceType{resource.resource_type} != ResourceType::kBroker || !resource.configuration_keys ||
      resource.resource_name != std::to_string(raw(self)))
    return std::nullopt;
  for (const std::string_view key : *resource.configuration_keys) {
    for (const ServedReport& report : served_reports())
      if (report.ask != nullptr && report.is_named_by(key)) return AskedReport{&report, key};
  }
  return std::nullopt;
}

// Removes the resource that asks for a report without the right to it, and adds its result to `denied`.
void take_denied_reports(Request& request, wire::DescribeConfigsRequest& message,
                         wire::DescribeConfigsResponse& denied) {
  std::erase_if(message.resources, [&](const Resource& resource) {
    const auto report = report_asked_for(resource, request.node().node_id);
    if (!report || report->is_allowed(request)) return false;
    denied.results.push_back({.error_code = wire::ErrorCode::kClusterAuthorizationFailed,
                              .error_message = "Cluster authorization failed.",
                              .resource_type = resource.resource_type,
                              .resource_name = resource.resource_name});
    return true;
  });
}

void describe_hold(const Hold& hold, const wire::DescribeConfigsRequest& message, wire::Arena& arena,
                   wire::DescribeConfigsResponse& response) {
  const auto is_default_broker = [](const auto& one) {
    return ResourceType{one.resource_type} == ResourceType::kBroker && one.resource_name.empty();
  };
  const auto asked = std::ranges::find_if(message.resources, is_default_broker);
  const auto result = std::ranges::find_if(response.results, is_default_broker);
  if (asked == message.resources.end() || result == response.results.end() || !asked->configuration_keys)
    return;
  const auto add = [&](std::string_view key, std::string value) {
    if (std::ranges::count(*asked->configuration_keys, key) == 0) return;
    auto& entry = result->configs.emplace_back();
    entry.name = key;
    entry.value = arena.keep(std::move(value));
    entry.read_only = true;
  };
  const link::HoldState state = hold.state();
  add(link::kHoldKey, state.reason);
  add(link::kHoldKindKey, std::to_string(static_cast<int>(state.kind)));
}

wire::DescribeConfigsResponse describe(Request& request, const wire::DescribeConfigsRequest& message) {
  const Services& services = request.services();
  auto response =
      control::describe_configs(*request.shard().image(), request.shard().values(), services.node.node_id,
                                message, request.version(), request.arena());
  describe_hold(services.links.hold, message, request.arena(), response);
  describe_log_levels(message, services.node.node_id, request.arena(), response);
  for (const ServedReport& report : served_reports()) {
    if (report.tell != nullptr && asks_for_report(message, report.name, services.node.node_id) &&
        AskedReport{&report, report.name}.is_allowed(request))
      add_report(report.name, report.tell(request.shard()), services.node.node_id, request.arena(), response);
  }
  return response;
}

}  // namespace

void describe_configs(RequestPtr request, wire::DescribeConfigsRequest& message) {
  if (answer_schema_call(request->services().schemas, request, message.unknown_tags)) return;
  if (answer_erasure_call(request->services().erasures, request, message.unknown_tags)) return;
  auto denied = take_denied(request->access(), message, request->arena());
  take_denied_reports(*request, message, denied);
  const NodeId self = request->node().node_id;
  std::optional<AskedReport> asked;
  for (const Resource& resource : message.resources)
    if (!asked) asked = report_asked_for(resource, self);
  if (!asked) return request->respond(joined(describe(*request, message), std::move(denied)));
  const std::string argument(asked->argument());
  if (asked->report->right(argument) == AclOperation::kAlter)
    AuditLog::note_changes(&request->caller(), request->client_id(),
                           {"sent the archive command " + security::shown(argument)});
  // A question about the activity is too long to repeat in each entry.
  const std::string_view name = asked->report->name == reports::kActivity ? reports::kActivity : asked->key;
  Shard& here = request->shard();
  // The request must be released on its own shard, so the function passes it on without keeping it.
  asked->report->ask(
      here, argument,
      [request = std::move(request), message, denied, self, name](reports::Parts parts) mutable {
        Shard& home = request->shard();
        home.post([request = std::move(request), message, denied, self, name, parts = std::move(parts)] {
          auto response = describe(*request, message);
          add_report(name, parts, self, request->arena(), response);
          request->respond(joined(std::move(response), denied));
        });
      });
}

wire::ListConfigResourcesResponse list_config_resources(Request& request,
                                                        const wire::ListConfigResourcesRequest& message) {
  Response response;
  const int16_t version = request.version();
  for (const int8_t type : message.resource_types) {
    if (!can_be_listed(type, version)) {
      response.error_code = wire::ErrorCode::kUnsupportedVersion;
      return response;
    }
  }
  Lister lister(*request.shard().image(), request.arena(), response);
  const auto& wanted = message.resource_types;
  for (const ResourceType type : kTypes) {
    const auto number = static_cast<int8_t>(type);
    const bool named = wanted.empty() || std::ranges::find(wanted, number) != wanted.end();
    if (named && can_be_listed(number, version)) lister.add_all(type);
  }
  return response;
}

wire::DescribeClientQuotasResponse describe_client_quotas(Request& request,
                                                          const wire::DescribeClientQuotasRequest& message) {
  return control::describe_client_quotas(*request.shard().image(), message, request.arena());
}

wire::DescribeUserScramCredentialsResponse describe_user_scram_credentials(
    Request& request, const wire::DescribeUserScramCredentialsRequest& message) {
  return control::describe_user_scram_credentials(*request.shard().image(), message, request.arena());
}

}  // namespace tributary::broker
