#include "route_rights.h"

#include <fmt/format.h>

#include <array>

#include "tributary/admin/url.h"
#include "tributary/base/endpoint.h"
#include "tributary/security/rule_text.h"

namespace tributary {
namespace {

using enum security::AclOperation;
using Type = security::AclResourceType;

struct Need {
  security::AclOperation operation = kUnknown;
  Type type = Type::kUnknown;
  bool is_named = false;  // only on the resource that the path names; otherwise on all of its type
};
using Needs = std::array<Need, 4>;  // the unused ones have no operation
struct Rights {
  std::string_view method, path;
  Needs needs;
};

constexpr Need kSeeCluster{kDescribe, Type::kCluster}, kSeeReports{kDescribeConfigs, Type::kCluster},
    kAlterCluster{kAlter, Type::kCluster}, kConfigureCluster{kAlterConfigs, Type::kCluster},
    kSeeTopics{kDescribe, Type::kTopic}, kSeeGroups{kDescribe, Type::kGroup},
    kSeeTopic{kDescribe, Type::kTopic, true}, kSeeGroup{kDescribe, Type::kGroup, true},
    kReadTopic{kRead, Type::kTopic, true}, kReadTopics{kRead, Type::kTopic},
    kWriteTopics{kWrite, Type::kTopic};
constexpr Needs kCopy{kConfigureCluster, kReadTopics, kWriteTopics, Need{kCreate, Type::kTopic}};

// The first match counts. Records and schemas also need an ACL that allows, which their routes check.
constexpr Rights kRights[] = {
    {"GET", "/v1/session", {}},
    {"GET", "/v1/activity", {kSeeReports, kSeeTopics, kSeeGroups}},
    {"GET", "/v1/cluster", {kSeeCluster}},
    {"GET", "/v1/health", {kSeeCluster, kSeeReports}},
    {"GET", "/v1/brokers", {kSeeCluster}},
    {"GET", "/v1/brokers/*/can-stop", {kSeeCluster, kSeeReports, kSeeTopics}},
    {"GET", "/v1/brokers/*/settings", {kSeeReports}},
    {"PATCH", "/v1/brokers/*/settings", {kConfigureCluster}},
    {"POST", "/v1/brokers/*/drain", {kAlterCluster, kConfigureCluster}},
    {"POST", "/v1/brokers/*/undrain", {kAlterCluster, kConfigureCluster}},
    {"POST", "/v1/brokers/*/decommission", {kAlterCluster, kConfigureCluster}},
    {"POST", "/v1/brokers/*/replace", {kAlterCluster, kConfigureCluster}},
    {"GET", "/v1/quorum", {kSeeCluster}},
    {"POST", "/v1/quorum/voters", {kAlterCluster}},
    {"DELETE", "/v1/quorum/voters/*", {kAlterCluster}},
    {"PUT", "/loglevel", {kConfigureCluster}},

    {"POST", "/v1/topics/reassign", {kAlterCluster}},
    {"GET", "/v1/topics/moves", {kSeeCluster}},
    {"POST", "/v1/topics/cancel-moves", {kAlterCluster}},
    {"POST", "/v1/topics/elect", {kAlterCluster}},
    {"GET", "/v1/topics", {kSeeTopics}},
    {"POST", "/v1/topics", {Need{kCreate, Type::kTopic}, Need{kCreate, Type::kCluster}}},
    {"GET", "/v1/topics/*", {kSeeTopic}},
    {"DELETE", "/v1/topics/*", {Need{kDelete, Type::kTopic, true}}},
    {"GET", "/v1/topics/*/partitions", {kSeeTopic}},
    {"POST", "/v1/topics/*/partitions", {Need{kAlter, Type::kTopic, true}}},
    {"POST", "/v1/topics/*/trim", {Need{kDelete, Type::kTopic, true}}},
    {"GET", "/v1/erasures", {kSeeTopics}},
    {"GET", "/v1/topics/*/clients", {kSeeTopic, kSeeGroups}},
    {"GET", "/v1/topics/*/timeline", {kSeeTopic}},
    {"GET", "/v1/topics/*/settings", {Need{kDescribeConfigs, Type::kTopic, true}}},
    {"PATCH", "/v1/topics/*/settings", {Need{kAlterConfigs, Type::kTopic, true}}},
    {"GET", "/v1/topics/*/records", {kReadTopic}},
    {"POST", "/v1/topics/*/records", {Need{kWrite, Type::kTopic, true}}},
    {"POST", "/v1/topics/*/search", {kReadTopic}},
    {"POST", "/v1/topics/*/export", {kReadTopic}},
    {"GET", "/v1/topics/*/record", {kReadTopic}},
    {"GET", "/v1/topics/*/field", {kReadTopic}},

    {"GET", "/v1/groups", {kSeeGroups}},
    {"GET", "/v1/groups/*", {kSeeGroup, kSeeTopics}},
    {"DELETE", "/v1/groups/*", {Need{kDelete, Type::kGroup, true}}},
    {"GET", "/v1/groups/*/lag", {kSeeGroup, kSeeTopics}},
    {"GET", "/v1/groups/*/in-flight", {kSeeGroup, kSeeTopics}},
    {"DELETE", "/v1/groups/*/offsets", {Need{kDelete, Type::kGroup, true}, kReadTopics}},
    {"POST", "/v1/groups/*/seek", {Need{kRead, Type::kGroup, true}, kReadTopics}},
    {"GET", "/v1/groups/*/settings", {Need{kDescribeConfigs, Type::kGroup, true}}},
    {"PATCH", "/v1/groups/*/settings", {Need{kAlterConfigs, Type::kGroup, true}}},
    {"GET", "/v1/transactions", {Need{kDescribe, Type::kTransactionalId}, kSeeTopics}},
    {"POST", "/v1/transactions/abort", {Need{kWrite, Type::kTransactionalId}, kAlterCluster}},

    {"GET", "/v1/links", {kSeeReports}},
    {"GET", "/v1/links/*", {kSeeReports}},
    {"PUT", "/v1/links/*", kCopy},
    {"DELETE", "/v1/links/*", {kConfigureCluster}},
    {"POST", "/v1/links/*/pause", {kConfigureCluster}},
    {"POST", "/v1/links/*/resume", {kConfigureCluster}},
    {"POST", "/v1/links/*/promote", {kConfigureCluster}},
    {"POST", "/v1/links/*/failover", {kConfigureCluster}},
    {"POST", "/v1/links/*/failback", {kConfigureCluster}},
    {"POST", "/v1/links/*/handover", {kConfigureCluster}},
    {"POST", "/v1/links/*/rewind", {kConfigureCluster}},
    {"POST", "/v1/links/*/waive", {kConfigureCluster}},
    {"POST", "/v1/replay", kCopy},
    {"POST", "/v1/restore", kCopy},
    {"GET", "/v1/archive", {kSeeReports}},
    {"GET", "/v1/archive/topics", {kSeeReports, kSeeTopics}},
    {"GET", "/v1/tables", {kSeeReports, kSeeTopics}},
    {"GET", "/v1/topics/*/table", {kSeeReports, kSeeTopic}},

    {"GET", "/v1/users", {kSeeCluster}},
    {"POST", "/v1/users", {kAlterCluster}},
    {"PUT", "/v1/users/*/password", {kAlterCluster}},
    {"DELETE", "/v1/users/*", {kAlterCluster}},
    {"GET", "/v1/acls", {kSeeCluster}},
    {"POST", "/v1/acls", {kAlterCluster}},
    {"POST", "/v1/acls/remove", {kAlterCluster}},
    {"GET", "/v1/acls/check", {kSeeCluster}},
    {"GET", "/v1/quotas", {kSeeReports}},
    {"POST", "/v1/quotas/set", {kConfigureCluster}},
    {"POST", "/v1/quotas/unset", {kConfigureCluster}}};

bool is_about_schemas(std::string_view path) {
  return path.starts_with("/v1/subjects") || path.starts_with("/v1/schemas/");
}

// A name of - stands for one in the query, so it counts as any.
std::optional<std::string> name_in(std::string_view encoded) {
  auto name = admin::percent_decoded(encoded);
  return name && *name != "-" ? std::optional(std::move(*name)) : std::nullopt;
}

std::optional<security::Rule> find_denial(const broker::Broker& broker, const security::Principal& principal,
                                          const admin::HttpRequest& request) {
  const std::string_view host = split_address(request.peer).host;
  for (const Rights& route : kRights) {
    const auto match =
        route.method == request.method ? admin::match_path(route.path, request.path) : std::nullopt;
    if (!match) continue;
    const auto name = name_in(*match);
    for (const Need& need : route.needs) {
      if (need.operation == kUnknown) break;
      if (auto rule = broker.find_denial(principal, host, need.operation, need.type,
                                         need.is_named ? name : std::nullopt))
        return rule;
    }
    return std::nullopt;
  }
  // Any denial closes a route of the API that the table lacks.
  if (!request.path.starts_with("/v1") || is_about_schemas(request.path)) return std::nullopt;
  return broker.find_denial(principal, host, kAny, Type::kAny, std::nullopt);
}

security::Principal principal_of(const admin::Caller& caller) {
  return caller.user.empty() ? security::Principal() : security::Principal::of_user(caller.user);
}

// Quotes in a value are escaped, so no value looks like a label.
std::optional<std::string> label_in(std::string_view line, std::string_view label) {
  size_t at = std::min(line.find(fmt::format("{{{}=\"", label)), line.find(fmt::format(",{}=\"", label)));
  if (at == std::string_view::npos) return std::nullopt;
  std::string value;
  for (at += label.size() + 3; at + 1 < line.size() && line[at] != '"'; ++at) {
    const bool is_escaped = line[at] == '\\';
    if (is_escaped) ++at;
    value += is_escaped && line[at] == 'n' ? '\n' : line[at];
  }
  return value;
}

}  // namespace

std::string without_denied_series(const broker::Broker& broker, const admin::HttpRequest& request,
                                  std::string metrics) {
  const security::Principal principal = principal_of(request.caller);
  const auto is_denied = [&, host = split_address(request.peer).host](Type type, const auto& name) {
    return broker.find_denial(principal, host, kDescribe, type, name).has_value();
  };
  if (!is_denied(Type::kTopic, std::nullopt) && !is_denied(Type::kGroup, std::nullopt)) return metrics;
  std::string allowed;
  for (std::string_view rest = metrics; !rest.empty();) {
    const std::string_view line = rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1);
    rest.remove_prefix(line.size());
    const auto topic = label_in(line, "topic"), group = label_in(line, "consumergroup");
    if (!(topic && is_denied(Type::kTopic, topic)) && !(group && is_denied(Type::kGroup, group)))
      allowed += line;
  }
  return allowed;
}

std::optional<admin::Refusal> refusal_by_acls(const broker::Broker& broker, const admin::Caller& caller,
                                              const admin::HttpRequest& request) {
  if (!broker.has_access_rules()) return std::nullopt;
  const security::Principal principal = principal_of(caller);
  const auto rule = find_denial(broker, principal, request);
  if (!rule) return std::nullopt;
  return admin::Refusal{admin::Refusal::Kind::kRole, fmt::format("an ACL denies this request to {}: {}",
                                                                 principal.text, security::to_text(*rule))};
}

}  // namespace tributary
