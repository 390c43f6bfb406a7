#include "tributary/ops/acls.h"

#include <set>

#include "access/rules_to_remove.h"
#include "tributary/client/kafka_error.h"
#include "tributary/control/access_rules.h"
#include "tributary/reports/node.h"
#include "tributary/security/rule_text.h"
#include "tributary/wire/messages/delete_acls.h"

namespace tributary::ops {
namespace {

using security::Rule;
using wire::ErrorCode;

constexpr size_t kMostRulesPerRequest = 1000;

template <typename Fields>
Fields filter_fields(const security::RuleFilter& filter) {
  return {static_cast<int8_t>(filter.resource_type),
          filter.resource_name,
          static_cast<int8_t>(filter.pattern),
          filter.principal,
          filter.host,
          static_cast<int8_t>(filter.operation),
          static_cast<int8_t>(filter.permission),
          {}};
}

auto by_permission(const Rule& rule) { return std::tie(rule.permission, rule); }

// These errors say the same about every rule.
template <typename Item>
Status check_whole(const Item& item) {
  const std::string text = describe(item.error_code, item.error_message.value_or(""));
  if (item.error_code == ErrorCode::kSecurityDisabled) return fail(Errc::kUnsupported, text);
  if (item.error_code == ErrorCode::kClusterAuthorizationFailed) return fail(Errc::kDenied, text);
  return {};
}

// Sends the rules a part at a time. `results` of the response has an item for each.
template <typename Response, typename Item, typename MakeRequest>
Result<AccessRules> send_rules(Session& session, std::span<const Rule> rules,
                               std::vector<Item> Response::* results, MakeRequest make_request) {
  const auto code_of = [&](const Response& response) {
    return (response.*results).empty() ? ErrorCode::kNone : (response.*results).front().error_code;
  };
  AccessRules done;
  for (size_t first = 0; first < rules.size(); first += kMostRulesPerRequest) {
    const auto part = rules.subspan(first, std::min(kMostRulesPerRequest, rules.size() - first));
    TRIBUTARY_ASSIGN(const auto answer,
                     session.cluster().ask_controller<Response>(make_request(part), code_of));
    const std::vector<Item>& items = (*answer).*results;
    if (items.size() != part.size())
      return fail(Errc::kCorruption, "the broker did not return a result for every ACL");
    for (size_t i = 0; i < part.size(); ++i) {
      if (items[i].error_code == ErrorCode::kNone) {
        done.push_back(part[i]);
        continue;
      }
      TRIBUTARY_TRY(check_whole(items[i]));
      session.report.failure(to_text(part[i]), items[i].error_code, items[i].error_message.value_or(""));
    }
  }
  return done;
}

}  // namespace

Result<AccessRules> list_rules(Cluster& cluster, std::span<const security::RuleFilter> filters,
                               int32_t broker) {
  const auto request =
      filter_fields<wire::DescribeAclsRequest>(filters.size() == 1 ? filters[0] : security::RuleFilter{});
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeAclsResponse>(broker, request));
  TRIBUTARY_TRY(check_whole(*answer));
  if (answer->error_code != ErrorCode::kNone)
    return fail(Errc::kBusy, describe(answer->error_code, answer->error_message.value_or("")));
  std::set<Rule> found;
  for (const auto& resource : answer->resources) {
    for (const auto& acl : resource.acls) {
      Rule rule{security::AclResourceType{resource.resource_type},
                std::string(resource.resource_name),
                security::AclPattern{resource.pattern_type},
                std::string(acl.principal),
                std::string(acl.host),
                security::AclOperation{acl.operation},
                security::AclPermission{acl.permission_type}};
      if (std::ranges::any_of(filters, [&](const auto& filter) { return filter.matches(rule); }))
        found.insert(std::move(rule));
    }
  }
  return AccessRules(found.begin(), found.end());
}

Result<AccessRules> list_rules_to_remove(Cluster& cluster, std::span<const security::RuleFilter> filters) {
  TRIBUTARY_ASSIGN(const AccessRules first, list_rules(cluster, filters));
  std::set<Rule> all(first.begin(), first.end());
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{}));
  Cluster hasty = cluster.with_timeout(std::chrono::seconds(2));
  for (const BrokerInfo& broker : metadata.brokers) {
    const auto own = list_rules(hasty, filters, broker.id);
    if (own) all.insert(own->begin(), own->end());
    if (!own && own.error().code == Errc::kCancelled) return own;
  }
  return AccessRules(all.begin(), all.end());
}

// Denials go first, so that no moment allows what they forbid.
Result<AccessRules> create_rules(Session& session, std::span<const Rule> rules) {
  AccessRules ordered(rules.begin(), rules.end());
  std::ranges::sort(ordered, {}, by_permission);
  return send_rules(session, ordered, &wire::CreateAclsResponse::results, [](std::span<const Rule> part) {
    wire::CreateAclsRequest request;
    for (const Rule& rule : part)
      request.creations.push_back(control::fields_of<wire::CreateAclsRequest::AclCreation>(rule));
    return request;
  });
}

Result<AccessRules> delete_rules(Session& session, std::span<const Rule> rules) {
  AccessRules ordered(rules.begin(), rules.end());
  std::ranges::sort(ordered, std::greater{}, by_permission);
  return send_rules(
      session, ordered, &wire::DeleteAclsResponse::filter_results, [](std::span<const Rule> part) {
        wire::DeleteAclsRequest request;
        for (const Rule& rule : part)
          request.filters.push_back(
              filter_fields<wire::DeleteAclsRequest::DeleteAclsFilter>(security::RuleFilter::of(rule)));
        return request;
      });
}

Json to_json(const Rule& rule) {
  return {{"principal", rule.principal},
          {"host", rule.host},
          {"operation", name_of(rule.operation)},
          {"permission", name_of(rule.permission)},
          {"resource_type", name_of(rule.resource_type)},
          {"resource_name", rule.resource_name},
          {"pattern_type", name_of(rule.pattern)}};
}

Status require_rules(Session& session, const std::string& subject, const AccessRules& rules) {
  std::vector<std::string> lines;
  lines.reserve(rules.size());
  for (const security::Rule& rule : rules) lines.push_back(json_text(to_json(rule)));
  return session.preview.require(subject, lines);
}

Rule rule_from_json(const Json& item) {
  return reports::understood<reports::AccessRule>(json_text(item)).rule;
}

}  // namespace tributary::ops
