#include "tributary/security/rule.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace tributary::security {
namespace {

using Names = std::span<const std::string_view>;
constexpr auto kResourceTypeNames = std::to_array<std::string_view>(
    {"UNKNOWN", "ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"});
constexpr auto kPatternNames =
    std::to_array<std::string_view>({"UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"});
constexpr auto kPermissionNames = std::to_array<std::string_view>({"UNKNOWN", "ANY", "DENY", "ALLOW"});
constexpr auto kOperationNames = std::to_array<std::string_view>(
    {"UNKNOWN", "ANY", "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "CLUSTER_ACTION",
     "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE", "CREATE_TOKENS", "DESCRIBE_TOKENS",
     "TWO_PHASE_COMMIT"});

template <typename Enum>
std::string_view name_in(Names names, Enum value) {
  const auto index = static_cast<uint8_t>(value);
  return names[index < names.size() ? index : 0];
}

template <typename Enum>
Enum value_in(Names names, std::string_view text) {
  std::string name(text);
  for (char& c : name) c = c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? Enum::kUnknown : static_cast<Enum>(found - names.begin());
}

template <typename Enum>
bool is_known(Enum value) {
  return name_of(value) != name_of(Enum::kUnknown);
}

template <typename Enum>
bool is_specific(Enum value) {
  return is_known(value) && value != Enum::kAny;
}

template <typename Enum>
bool selects(Enum wanted, Enum value) {
  return wanted == Enum::kAny || wanted == value;
}

bool selects(const std::optional<std::string_view>& wanted, std::string_view text) {
  return !wanted || *wanted == text;
}

bool selects_pattern(const RuleFilter& filter, const Rule& rule) {
  if (filter.pattern != AclPattern::kMatch)
    return selects(filter.pattern, rule.pattern) && selects(filter.resource_name, rule.resource_name);
  if (!filter.resource_name) return true;
  if (rule.pattern == AclPattern::kPrefixed) return filter.resource_name->starts_with(rule.resource_name);
  return *filter.resource_name == rule.resource_name || rule.resource_name == kWildcard;
}

}  // namespace

RuleFilter RuleFilter::of(const Rule& rule) {
  return {rule.resource_type, rule.resource_name, rule.pattern,   rule.principal,
          rule.host,          rule.operation,     rule.permission};
}

bool RuleFilter::matches(const Rule& rule) const {
  return selects(resource_type, rule.resource_type) && selects_pattern(*this, rule) &&
         selects(principal, rule.principal) && selects(host, rule.host) &&
         selects(operation, rule.operation) && selects(permission, rule.permission);
}

// The texts are Kafka's.
std::optional<std::string> fault_of(const Rule& rule) {
  if (rule.resource_type == AclResourceType::kCluster && rule.resource_name != kClusterName)
    return fmt::format("The only valid name for the CLUSTER resource is {}", kClusterName);
  if (rule.resource_name.empty()) return "Invalid empty resource name";
  if (!is_specific(rule.resource_type))
    return fmt::format("Invalid resourceType {}", name_of(rule.resource_type));
  if (rule.pattern != AclPattern::kLiteral && rule.pattern != AclPattern::kPrefixed)
    return fmt::format("Invalid patternType {}", name_of(rule.pattern));
  if (!is_specific(rule.operation)) return fmt::format("Invalid operation {}", name_of(rule.operation));
  if (!is_specific(rule.permission))
    return fmt::format("Invalid permissionType {}", name_of(rule.permission));
  if (rule.principal.find(':') == std::string::npos)
    return "Could not parse principal (no colon is present separating the principal type from the principal "
           "name)";
  return std::nullopt;
}

std::optional<std::string> fault_of(const RuleFilter& filter) {
  if (!is_known(filter.resource_type) || !is_known(filter.pattern)) return "Unknown patternFilter.";
  if (!is_known(filter.operation) || !is_known(filter.permission)) return "Unknown entryFilter.";
  return std::nullopt;
}

std::span<const AclOperation> operations_of(AclResourceType type) {
  using enum AclOperation;
  static constexpr std::array kOfTopic{kRead,  kWrite,    kCreate,          kDelete,
                                       kAlter, kDescribe, kDescribeConfigs, kAlterConfigs};
  static constexpr std::array kOfGroup{kRead, kDelete, kDescribe, kDescribeConfigs, kAlterConfigs};
  static constexpr std::array kOfCluster{kCreate,          kAlter,        kDescribe,       kClusterAction,
                                         kDescribeConfigs, kAlterConfigs, kIdempotentWrite};
  static constexpr std::array kOfTransactionalId{kWrite, kDescribe, kTwoPhaseCommit};
  static constexpr std::array kOfToken{kDescribe};
  static constexpr std::array kOfUser{kCreateTokens, kDescribeTokens};
  switch (type) {
    case AclResourceType::kTopic:
      return kOfTopic;
    case AclResourceType::kGroup:
      return kOfGroup;
    case AclResourceType::kCluster:
      return kOfCluster;
    case AclResourceType::kTransactionalId:
      return kOfTransactionalId;
    case AclResourceType::kDelegationToken:
      return kOfToken;
    case AclResourceType::kUser:
      return kOfUser;
    default:
      return {};
  }
}

std::string_view name_of(AclResourceType type) { return name_in(kResourceTypeNames, type); }
std::string_view name_of(AclPattern pattern) { return name_in(kPatternNames, pattern); }
std::string_view name_of(AclOperation operation) { return name_in(kOperationNames, operation); }
std::string_view name_of(AclPermission permission) { return name_in(kPermissionNames, permission); }

AclResourceType resource_type_named(std::string_view name) {
  return value_in<AclResourceType>(kResourceTypeNames, name);
}
AclPattern pattern_named(std::string_view name) { return value_in<AclPattern>(kPatternNames, name); }
AclOperation operation_named(std::string_view name) { return value_in<AclOperation>(kOperationNames, name); }
AclPermission permission_named(std::string_view name) {
  return value_in<AclPermission>(kPermissionNames, name);
}

}  // namespace tributary::security
