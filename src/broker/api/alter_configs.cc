// AlterConfigs and IncrementalAlterConfigs. This broker always checks the definitions of links, because
// Apache Kafka's controllers store them unread. It also checks changes of its own configuration, which
// only it knows in full, and changes its log level. It forwards the other changes to the active controller.
#include "api/broker_logger.h"
#include "api/forwarding.h"
#include "api/handlers.h"
#include "api/store_changes.h"
#include "security/link_credentials.h"
#include "shard/audit_log.h"
#include "shard/audited_changes.h"
#include "tributary/config/validate.h"
#include "tributary/control/config_requests.h"
#include "tributary/link/definition.h"

namespace tributary::broker {
namespace {

void change_own(const wire::AlterConfigsRequest&, Request&, wire::AlterConfigsResponse&) {}
void change_own(const wire::IncrementalAlterConfigsRequest& message, Request& request,
                wire::IncrementalAlterConfigsResponse& response) {
  change_log_levels(message, request.node().node_id, request.arena(), response);
  if (message.resources.empty()) return;
  wire::Writer asked, answered;
  message.encode(asked, request.version());
  response.encode(answered, request.version());
  AuditLog::note_changes(
      &request.caller(), request.client_id(),
      changes_made(request.api().key, request.version(), asked.to_vector(), answered.to_vector()));
}

template <typename Config>
bool defines_link(const Config& config) {
  if constexpr (requires { config.config_operation; }) {
    if (config.config_operation != 0) return false;  // SET
  }
  return config.value && config.name.starts_with(link::kLinkConfigPrefix) && !link::is_deleted(*config.value);
}

template <typename Resource>
Status check_links(const Resource& resource, Shard& shard) {
  if (control::ResourceType{resource.resource_type} != control::ResourceType::kBroker) return {};
  for (const auto& config : resource.configs) {
    if (!defines_link(config)) continue;
    TRIBUTARY_ASSIGN(const auto link,
                     link::parse_link(config.name.substr(link::kLinkConfigPrefix.size()), *config.value));
    if (!link.paused) TRIBUTARY_TRY(check_source(shard.values(), link, shard.node().cluster_id));
  }
  return {};
}

// Removes the resources with an invalid link from the message, and returns the responses for them.
template <typename Response, typename Message>
Response refuse_links(Message& message, Request& request) {
  Response refused;
  std::erase_if(message.resources, [&](const auto& resource) {
    Status good = check_links(resource, request.shard());
    if (good) return false;
    auto& answer = refused.responses.emplace_back();
    answer.error_code = wire::ErrorCode::kInvalidConfig;
    answer.error_message = request.arena().keep(std::move(good.error().message));
    answer.resource_type = resource.resource_type;
    answer.resource_name = resource.resource_name;
    return true;
  });
  return refused;
}

// Kafka's protocol has no warnings, so the operator finds them in the log.
template <typename Message>
void log_ignored(const Message& message) {
  for (const auto& resource : message.resources) {
    if (control::ResourceType{resource.resource_type} != control::ResourceType::kBroker) continue;
    for (const auto& config : resource.configs) {
      if (!config.value) continue;
      if (const auto warning = config::dynamic_update_warning(config.name, *config.value))
        spdlog::warn("{}", *warning);
    }
  }
}

template <typename Response, typename Message>
void alter_or_forward(RequestPtr request, Message message) {
  Response refused = take_denied(request->access(), message, request->arena());
  log_ignored(message);
  refused = joined(std::move(refused), refuse_links<Response>(message, *request));
  Shard& shard = request->shard();
  const auto answers = control::check_own_configs(*shard.image(), shard.values(), shard.node().node_id,
                                                  message, request->arena());
  Message own = message, rest = message;
  own.resources.clear();
  rest.resources.clear();
  Response response;
  for (size_t i = 0; i < answers.size(); ++i) {
    (answers[i] ? own : rest).resources.push_back(message.resources[i]);
    if (answers[i]) response.responses.push_back(*answers[i]);
  }
  change_own(own, *request, response);
  response = joined(std::move(response), std::move(refused));
  response = joined(std::move(response), refuse_tiered(*request, rest));
  check_stores_and_forward(std::move(request), std::move(rest), std::move(response));
}

}  // namespace

void alter_configs(RequestPtr request, const wire::AlterConfigsRequest& message) {
  alter_or_forward<wire::AlterConfigsResponse>(std::move(request), message);
}

void incremental_alter_configs(RequestPtr request, const wire::IncrementalAlterConfigsRequest& message) {
  alter_or_forward<wire::IncrementalAlterConfigsResponse>(std::move(request), message);
}

}  // namespace tributary::broker
