#include "tributary/control/describe_settings.h"

#include <array>

#include "kept_records.h"
#include "tributary/base/json.h"
#include "tributary/config/setting.h"
#include "tributary/control/kept_settings.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

using nlohmann::json;

// By their numbers in Kafka's protocol.
constexpr std::array kMechanismNames{"UNKNOWN", "SCRAM-SHA-256", "SCRAM-SHA-512"};
constexpr std::array kResourceTypes{
    "UNKNOWN", "ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"};
constexpr std::array kPatternTypes{"UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"};
constexpr std::array kPermissions{"UNKNOWN", "ANY", "DENY", "ALLOW"};
constexpr std::array kOperations{"UNKNOWN",
                                 "ANY",
                                 "ALL",
                                 "READ",
                                 "WRITE",
                                 "CREATE",
                                 "DELETE",
                                 "ALTER",
                                 "DESCRIBE",
                                 "CLUSTER_ACTION",
                                 "DESCRIBE_CONFIGS",
                                 "ALTER_CONFIGS",
                                 "IDEMPOTENT_WRITE",
                                 "CREATE_TOKENS",
                                 "DESCRIBE_TOKENS",
                                 "TWO_PHASE_COMMIT"};

std::string name_at(std::span<const char* const> names, int8_t number) {
  const auto index = static_cast<uint8_t>(number);
  return index < names.size() ? names[index] : std::to_string(number);
}

// The state of links and mirrors would be wrong for the topics of another cluster.
bool is_of_links(std::string_view name) {
  return name.starts_with("tributary.") && !name.starts_with("tributary.archive.");
}

// A setting that this version does not know may be a secret.
void add_configs(const Image& image, json& items) {
  const ConfigMap* defaults = image.find_config(ResourceType::kBroker, "");
  if (defaults == nullptr) return;
  for (const auto& [name, value] : *defaults) {
    const config::Setting* setting = config::find_setting(name);
    if (setting != nullptr && !setting->secret() && !is_of_links(name))
      items.push_back({{"type", "config"}, {"name", name}, {"value", value}});
  }
}

void add_users(const Image& image, json& items) {
  wire::Arena arena;
  for (const auto& user : describe_user_scram_credentials(image, {}, arena).results) {
    for (const auto& credential : user.credential_infos)
      items.push_back({{"type", "user"},
                       {"name", user.user},
                       {"mechanism", name_at(kMechanismNames, credential.mechanism)},
                       {"iterations", credential.iterations}});
  }
}

// An entity without a name is the default of its type.
void add_quotas(const Image& image, json& items) {
  wire::Arena arena;
  const auto quotas = describe_client_quotas(image, {}, arena);
  if (!quotas.entries) return;
  for (const auto& quota : *quotas.entries) {
    json entity = json::object();
    for (const auto& part : quota.entity)
      entity[std::string(part.entity_type)] = part.entity_name ? json(*part.entity_name) : json();
    for (const auto& limit : quota.values)
      items.push_back({{"type", "quota"}, {"entity", entity}, {"name", limit.key}, {"value", limit.value}});
  }
}

void add_access_rules(const Image& image, json& items) {
  using Rule = wire::metadata::AccessControlEntryRecord;
  for_each_kept<Rule>(image, [&](const Rule& rule) {
    items.push_back({{"type", "acl"},
                     {"principal", rule.principal},
                     {"host", rule.host},
                     {"operation", name_at(kOperations, rule.operation)},
                     {"permission", name_at(kPermissions, rule.permission_type)},
                     {"resource_type", name_at(kResourceTypes, rule.resource_type)},
                     {"resource_name", rule.resource_name},
                     {"pattern_type", name_at(kPatternTypes, rule.pattern_type)}});
  });
}

}  // namespace

std::string describe_settings(const Image& image) {
  json items = json::array();
  add_configs(image, items);
  add_users(image, items);
  add_quotas(image, items);
  add_access_rules(image, items);
  return json_text(items);
}

}  // namespace tributary::control
