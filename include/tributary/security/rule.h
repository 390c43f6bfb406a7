// An access rule (Kafka: ACL), and the filters that select rules. The numbers are those of Kafka's protocol.
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace tributary::security {

enum class AclResourceType : int8_t {
  kUnknown,
  kAny,
  kTopic,
  kGroup,
  kCluster,
  kTransactionalId,
  kDelegationToken,
  kUser
};
enum class AclPattern : int8_t { kUnknown, kAny, kMatch, kLiteral, kPrefixed };
enum class AclPermission : int8_t { kUnknown, kAny, kDeny, kAllow };
enum class AclOperation : int8_t {
  kUnknown,
  kAny,
  kAll,
  kRead,
  kWrite,
  kCreate,
  kDelete,
  kAlter,
  kDescribe,
  kClusterAction,
  kDescribeConfigs,
  kAlterConfigs,
  kIdempotentWrite,
  kCreateTokens,
  kDescribeTokens,
  kTwoPhaseCommit
};

inline constexpr std::string_view kWildcard = "*";  // every host; as a literal name, every resource
inline constexpr std::string_view kEveryUser = "User:*";
inline constexpr std::string_view kClusterName = "kafka-cluster";
// READ on this and a topic's name allows reading what retention and DeleteRecords have removed from the
// topic. No topic can have such a name.
inline constexpr std::string_view kArchivePrefix = "@archive:";
// DELETE on this and a topic's name allows erasing its records. Only a rule that names it counts.
inline constexpr std::string_view kErasePrefix = "@erase:";

struct AclResource {
  AclResourceType type;
  std::string_view name;

  static constexpr AclResource cluster() { return {AclResourceType::kCluster, kClusterName}; }
  static constexpr AclResource topic(std::string_view name) { return {AclResourceType::kTopic, name}; }
  static constexpr AclResource group(std::string_view name) { return {AclResourceType::kGroup, name}; }
  static constexpr AclResource transactional_id(std::string_view name) {
    return {AclResourceType::kTransactionalId, name};
  }
};

struct Rule {
  AclResourceType resource_type{};
  std::string resource_name;
  AclPattern pattern{};
  std::string principal;
  std::string host;
  AclOperation operation{};
  AclPermission permission{};
  auto operator<=>(const Rule&) const = default;
};

// Null and kAny select everything; "*" selects only itself. kMatch selects all patterns that cover the name.
struct RuleFilter {
  AclResourceType resource_type = AclResourceType::kAny;
  std::optional<std::string_view> resource_name{};
  AclPattern pattern = AclPattern::kAny;
  std::optional<std::string_view> principal{};
  std::optional<std::string_view> host{};
  AclOperation operation = AclOperation::kAny;
  AclPermission permission = AclPermission::kAny;

  static RuleFilter of(const Rule& rule);  // selects exactly this rule, and points into it
  bool matches(const Rule& rule) const;
};

// These return why a client may not create this rule or use this filter, or null.
std::optional<std::string> fault_of(const Rule& rule);
std::optional<std::string> fault_of(const RuleFilter& filter);

// Returns the operations that apply to resources of this type.
std::span<const AclOperation> operations_of(AclResourceType type);

// Kafka's names, such as DESCRIBE_CONFIGS. A number that this version does not know is UNKNOWN.
std::string_view name_of(AclResourceType type);
std::string_view name_of(AclPattern pattern);
std::string_view name_of(AclOperation operation);
std::string_view name_of(AclPermission permission);
// The reverse, in any case and with - for _. Returns kUnknown for other texts.
AclResourceType resource_type_named(std::string_view name);
AclPattern pattern_named(std::string_view name);
AclOperation operation_named(std::string_view name);
AclPermission permission_named(std::string_view name);

}  // namespace tributary::security
