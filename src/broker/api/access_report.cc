#include "api/access_report.h"

#include "api/handlers.h"
#include "api/services.h"
#include "health/node_checks.h"
#include "security/node_security.h"
#include "shard/access_control.h"
#include "shard/health_report.h"
#include "tributary/base/json.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kOwnLoginsKey = "tributary.own.logins", kOpenUsesKey = "tributary.open.uses";

// The principal is empty if only the other side knows it: that of a certificate, a ticket or a token.
std::vector<nlohmann::json> own_login_entries(const Services& services) {
  std::vector<nlohmann::json> entries;
  for (const NodeSasl::Login& login : services.node.security->sasl().own_logins()) {
    entries.push_back({{"principal", login.user.empty() ? "" : security::Principal::of_user(login.user).text},
                       {"mechanism", login.mechanism},
                       {"at", login.of_controllers ? "controllers" : "brokers"},
                       {"state", login.is_refused ? "refused" : "valid"}});
  }
  for (const auto& [mechanism, user] : services.health.controller_logins())
    entries.push_back({{"principal", security::Principal::of_user(user).text},
                       {"mechanism", mechanism},
                       {"at", "controllers"},
                       {"state", "valid"}});
  if (!services.node.to_brokers.sasl)
    entries.push_back(
        {{"principal", services.node.to_brokers.tls ? "" : security::kAnonymous}, {"at", "brokers"}});
  return entries;
}

std::vector<nlohmann::json> open_use_entries(const AuditLog& audit) {
  std::vector<nlohmann::json> entries;
  for (const security::Rule& use : audit.open_uses()) {
    entries.push_back({{"principal", use.principal},
                       {"host", use.host},
                       {"operation", name_of(use.operation)},
                       {"permission", name_of(use.permission)},
                       {"resource_type", name_of(use.resource_type)},
                       {"resource_name", use.resource_name},
                       {"pattern_type", name_of(use.pattern)}});
  }
  return entries;
}

}  // namespace

void describe_access(Request& request, const wire::DescribeConfigsRequest& message,
                     wire::DescribeConfigsResponse& response) {
  const Services& services = request.services();
  const auto add = [&](std::string_view key, const std::vector<nlohmann::json>& entries) {
    for (auto& result : response.results) {
      if (control::ResourceType{result.resource_type} != control::ResourceType::kBroker ||
          result.resource_name != std::to_string(raw(services.node.node_id)))
        continue;
      for (const nlohmann::json& entry : entries)
        result.configs.push_back(
            {.name = key, .value = request.arena().keep(json_text(entry)), .read_only = true});
    }
  };
  if (asks_for_report(message, kOwnLoginsKey, services.node.node_id))
    add(kOwnLoginsKey, own_login_entries(services));
  if (asks_for_report(message, kOpenUsesKey, services.node.node_id) &&
      request.authorize(AclOperation::kDescribe, AclResource::cluster()))
    add(kOpenUsesKey, open_use_entries(services.node.access_control->audit));
}

}  // namespace tributary::broker
