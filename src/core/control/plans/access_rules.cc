#include "tributary/control/access_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "image/kept_records.h"
#include "image/record_strings.h"
#include "plans/alter_acls.h"
#include "plans/error_responses.h"
#include "tributary/control/metadata_version.h"
#include "tributary/control/supported_features.h"
#include "tributary/security/host_address.h"
#include "tributary/security/rules.h"

namespace tributary::control {
namespace {

using security::Rule;
using security::Rules;
using wire::ErrorCode;

template <typename Fields>
security::RuleFilter filter_in(const Fields& fields) {
  return {security::AclResourceType{fields.resource_type_filter},
          fields.resource_name_filter,
          security::AclPattern{fields.pattern_type_filter},
          fields.principal_filter,
          fields.host_filter,
          security::AclOperation{fields.operation},
          security::AclPermission{fields.permission_type}};
}

template <typename Features>
bool lacks_authorizer(const Features& features) {
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(features, [&](const auto& feature) { return feature.name == name; });
  };
  return has(kTributaryFeature) && !has(kAuthorizerFeature.name);
}

// A node with both roles is judged as a broker, because it registers as a controller later.
bool controller_lacks_authorizer(const Image& image, NodeId id) {
  using Record = wire::metadata::RegisterControllerRecord;
  if (image.find_broker(id) || metadata_version(image) < kControllersMetadataVersion) return false;
  const auto record = find_kept<Record>(image, controller_key(raw(id)));
  return !record || lacks_authorizer(record->features);
}

// A node from before that level would compare a network as text, and so ignore a rule that denies.
Checked<void> check_rule_host(std::string_view host, int16_t level) {
  if (host.empty()) return refuse(ErrorCode::kInvalidRequest, "The host is empty. Write * for all hosts.");
  if (host.find('/') == std::string_view::npos) return {};
  if (level < kNetworksMetadataVersion)
    return refuse(
        ErrorCode::kUnsupportedVersion,
        fmt::format("A network as the host needs metadata.version {0}, but the cluster has {1}. Run "
                    "tributary feature upgrade metadata.version={0}",
                    kNetworksMetadataVersion, level));
  if (security::is_network(host)) return {};
  return refuse(ErrorCode::kInvalidRequest,
                "The host has a slash, but is not a network such as 10.1.0.0/16 or 2001:db8::/32.");
}

Checked<void> check_rule(const Rule& rule, int16_t level) {
  if (auto fault = security::fault_of(rule)) return refuse(ErrorCode::kInvalidRequest, std::move(*fault));
  TRIBUTARY_TRY_API(check_rule_host(rule.host, level));
  if (fits_record(rule.resource_name) && fits_record(rule.principal) && fits_record(rule.host)) return {};
  return refuse(
      ErrorCode::kInvalidRequest,
      fmt::format("Names, principals and hosts must be at most {} bytes of UTF-8.", kMaxRecordString));
}

bool has_rule(const Rules& rules, const Rule& rule) {
  bool found = false;
  rules.for_each_match(security::RuleFilter::of(rule), [&](const Rules::Entry&) { found = true; });
  return found;
}

}  // namespace

bool has_authorizer(const config::Values& values) {
  return !values.get_string("authorizer.class.name").empty();
}

bool accepts_rules(const config::Values& values) {
  return has_authorizer(values) || values.get_bool("allow_unenforced_acls");
}

wire::DescribeAclsResponse describe_acls(const Image& image, const wire::DescribeAclsRequest& request,
                                         wire::Arena& arena) {
  wire::DescribeAclsResponse response;
  const security::RuleFilter filter = filter_in(request);
  if (auto fault = security::fault_of(filter)) {
    set_fault(response, {ErrorCode::kInvalidRequest, std::move(fault)}, arena);
    return response;
  }
  const Rule* last = nullptr;
  image.rules().for_each_match(filter, [&](const Rules::Entry& entry) {
    const Rule& rule = entry.rule;
    if (last == nullptr || last->resource_type != rule.resource_type || last->pattern != rule.pattern ||
        last->resource_name != rule.resource_name) {
      response.resources.push_back({.resource_type = static_cast<int8_t>(rule.resource_type),
                                    .resource_name = rule.resource_name,
                                    .pattern_type = static_cast<int8_t>(rule.pattern)});
    }
    response.resources.back().acls.push_back({rule.principal,
                                              rule.host,
                                              static_cast<int8_t>(rule.operation),
                                              static_cast<int8_t>(rule.permission),
                                              {}});
    last = &rule;
  });
  set_success(response);
  return response;
}

std::string why_rules_must_wait(const Image& image, std::span<const NodeId> other_voters) {
  std::set<int32_t> nodes;
  for (const auto& [id, broker] : image.brokers()) {
    if (lacks_authorizer(broker->features)) nodes.insert(raw(id));
  }
  for (const NodeId id : other_voters) {
    if (controller_lacks_authorizer(image, id)) nodes.insert(raw(id));
  }
  if (nodes.empty()) return "";
  return fmt::format(
      "These nodes have not reported that they enforce ACLs: {}. Upgrade them, set authorizer.class.name and "
      "restart them; remove any that are permanently lost.",
      fmt::join(nodes, ", "));
}

Planned<wire::CreateAclsResponse> plan_create_acls(const OperationContext& context,
                                                   const wire::CreateAclsRequest& request,
                                                   std::span<const quorum::Voter> voters) {
  Planned<wire::CreateAclsResponse> planned{
      wire::response_with<wire::CreateAclsResponse>(request, {ErrorCode::kNone}), {}};
  std::vector<NodeId> others;
  for (const quorum::Voter& voter : voters) {
    if (voter.id != context.node) others.push_back(voter.id);
  }
  // The brokers that a single node still lists have left it for good.
  if (std::string why = context.one_node ? "" : why_rules_must_wait(context.image, others); !why.empty()) {
    refuse_all(planned.response, ErrorCode::kSecurityDisabled, context.arena.keep(std::move(why)));
    return planned;
  }
  std::set<Rule> created;
  for (size_t i = 0; i < request.creations.size(); ++i) {
    const Rule rule = rule_in(request.creations[i]);
    if (auto valid = check_rule(rule, metadata_version(context.image)); !valid) {
      set_fault(planned.response.results[i], std::move(valid).error(), context.arena);
    } else if (!has_rule(context.image.rules(), rule) && created.insert(rule).second) {
      auto record = fields_of<wire::metadata::AccessControlEntryRecord>(rule);
      record.id = Uuid::generate(context.random);
      planned.records.add(record);
    }
  }
  refuse_if_too_large(planned);
  return planned;
}

Planned<wire::DeleteAclsResponse> plan_delete_acls(const OperationContext& context,
                                                   const wire::DeleteAclsRequest& request) {
  // Filters may overlap, and each lists all its rules.
  constexpr size_t kMostListed = 10 * kMaxRecordsPerOperation;
  Planned<wire::DeleteAclsResponse> planned{
      wire::response_with<wire::DeleteAclsResponse>(request, {ErrorCode::kNone}), {}};
  std::set<Uuid> removed;
  size_t listed = 0;
  for (size_t i = 0; i < request.filters.size(); ++i) {
    auto& result = planned.response.filter_results[i];
    const security::RuleFilter filter = filter_in(request.filters[i]);
    if (auto fault = security::fault_of(filter)) {
      set_fault(result, {ErrorCode::kInvalidRequest, std::move(fault)}, context.arena);
      continue;
    }
    context.image.rules().for_each_match(filter, [&](const Rules::Entry& entry) {
      set_success(result.matching_acls.emplace_back(
          fields_of<wire::DeleteAclsResponse::DeleteAclsMatchingAcl>(entry.rule)));
      removed.insert(entry.id);
    });
    listed += result.matching_acls.size();
    if (removed.size() <= kMaxRecordsPerOperation && listed <= kMostListed) continue;
    refuse_all(
        planned.response, ErrorCode::kPolicyViolation,
        context.arena.keep(fmt::format("Cannot remove more than {} ACLs at once; use narrower filters.",
                                       kMaxRecordsPerOperation)));
    return planned;
  }
  for (const Uuid& id : removed) planned.records.add(wire::metadata::RemoveAccessControlEntryRecord{id, {}});
  return planned;
}

}  // namespace tributary::control
