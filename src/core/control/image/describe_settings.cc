#include "tributary/control/describe_settings.h"

#include <array>

#include "image/kept_records.h"
#include "tributary/base/hex.h"
#include "tributary/base/json.h"
#include "tributary/config/setting.h"
#include "tributary/control/kept_settings.h"
#include "tributary/security/rules.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

using nlohmann::json;

// By their numbers in Kafka's protocol.
constexpr std::array kMechanismNames{"UNKNOWN", "SCRAM-SHA-256", "SCRAM-SHA-512"};

std::string name_at(std::span<const char* const> names, int8_t number) {
  const auto index = static_cast<uint8_t>(number);
  return index < names.size() ? names[index] : std::to_string(number);
}

void add_default(const Image& image, const std::string& name, const std::string& value, json& items) {
  const auto add = [&](const char* type) {
    items.push_back({{"type", type}, {"name", name}, {"value", value}});
  };
  switch (kind_of_setting(name)) {
    case SettingKind::kConfig:
      return add("config");
    case SettingKind::kState:
      return add("state");
    case SettingKind::kOfTopic:
      if (!image.find_topic(name.substr(name.find('.', name.find('.') + 1) + 1))) add("state");
      return;
    case SettingKind::kSecret:
      return items.push_back({{"type", "secret"}, {"name", name}});
    case SettingKind::kOwn:
      return;
  }
}

void add_config(const Image& image, const ConfigResource& resource, const std::string& name,
                const std::string& value, json& items) {
  const auto add = [&](const char* type, const char* owner) {
    items.push_back({{"type", type}, {owner, resource.name}, {"name", name}, {"value", value}});
  };
  switch (resource.type) {
    case ResourceType::kBroker:
      if (resource.name.empty()) return add_default(image, name, value, items);
      return items.push_back({{"type", "broker_config"}, {"broker", resource.name}, {"name", name}});
    case ResourceType::kGroup:
      return add("group_config", "group");
    case ResourceType::kClientMetrics:
      return add("client_metrics", "subscription");
    case ResourceType::kTopic:         // they are in the topic's manifest
    case ResourceType::kBrokerLogger:  // they end with the process
      return;
  }
}

void add_configs(const Image& image, json& items) {
  for (const auto& [resource, configs] : image.configs()) {
    for (const auto& [name, value] : *image.find_config(resource.type, resource.name))
      add_config(image, resource, name, value, items);
  }
}

void add_users(const Image& image, json& items) {
  using User = wire::metadata::UserScramCredentialRecord;
  for_each_kept<User>(image, [&](const User& user) {
    const json keys{{"salt", to_hex(as_text(user.salt))},
                    {"stored_key", to_hex(as_text(user.stored_key))},
                    {"server_key", to_hex(as_text(user.server_key))}};
    items.push_back({{"type", "user"},
                     {"name", user.name},
                     {"mechanism", name_at(kMechanismNames, user.mechanism)},
                     {"iterations", user.iterations},
                     {kUserKeys, keys}});
  });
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
  image.rules().for_each([&](const security::Rules::Entry& entry) {
    const security::Rule& rule = entry.rule;
    items.push_back({{"type", "acl"},
                     {"principal", rule.principal},
                     {"host", rule.host},
                     {"operation", name_of(rule.operation)},
                     {"permission", name_of(rule.permission)},
                     {"resource_type", name_of(rule.resource_type)},
                     {"resource_name", rule.resource_name},
                     {"pattern_type", name_of(rule.pattern)}});
  });
}

// ---- reading a description

json field_of(const json& object, const char* name) {
  return object.is_object() ? object.value(name, json()) : json();
}

std::optional<std::string> bytes_of(const json& hex) {
  return hex.is_string() ? from_hex(hex.get_ref<const std::string&>()) : std::nullopt;
}

using Upsertion = wire::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

bool take_keys(const json& user, Upsertion& upsertion, wire::Arena& arena) {
  const json keys = field_of(user, kUserKeys), iterations = field_of(user, "iterations");
  const auto salt = bytes_of(field_of(keys, "salt"));
  const auto stored_key = bytes_of(field_of(keys, "stored_key")),
             server_key = bytes_of(field_of(keys, "server_key"));
  if (!salt || !stored_key || !server_key || !iterations.is_number_integer()) return false;
  upsertion = {
      upsertion.name, upsertion.mechanism, iterations.get<int32_t>(), as_bytes(arena.keep(*salt)), {}, {}};
  upsertion.unknown_tags.add(wire::kOwnTag, as_bytes(arena.keep(*stored_key + *server_key)));
  return true;
}

}  // namespace

wire::AlterUserScramCredentialsResponse add_user_keys(std::string_view description,
                                                      wire::AlterUserScramCredentialsRequest& request,
                                                      wire::Arena& arena) {
  std::map<std::pair<json, json>, json> users;  // by name and mechanism
  for (const json& item : read_json(description)) {
    if (field_of(item, "type") == "user") users[{field_of(item, "name"), field_of(item, "mechanism")}] = item;
  }
  wire::AlterUserScramCredentialsResponse refused;
  for (Upsertion& upsertion : std::exchange(request.upsertions, {})) {
    const auto user = users.find({upsertion.name, name_at(kMechanismNames, upsertion.mechanism)});
    if (user != users.end() && take_keys(user->second, upsertion, arena)) {
      request.upsertions.push_back(std::move(upsertion));
    } else {
      refused.results.push_back({upsertion.name,
                                 wire::ErrorCode::kResourceNotFound,
                                 "The archive has no SCRAM credentials for this user; create the user again.",
                                 {}});
    }
  }
  return refused;
}

SettingKind kind_of_setting(std::string_view name) {
  constexpr std::pair<std::string_view, SettingKind> kPrefixes[] = {
      {"tributary.link.", SettingKind::kState},      {"tributary.linked.", SettingKind::kState},
      {"tributary.start.", SettingKind::kState},     {"tributary.rewind.", SettingKind::kState},
      {"tributary.account.", SettingKind::kState},   {"tributary.waived.", SettingKind::kState},
      {"tributary.hold.seen.", SettingKind::kState}, {"tributary.declared.", SettingKind::kState},
      {"tributary.link-copy.", SettingKind::kState}, {"tributary.mirror.", SettingKind::kOfTopic},
      {"tributary.gather.", SettingKind::kOfTopic},  {"tributary.hold.", SettingKind::kOwn},
      {"tributary.recovery.", SettingKind::kOwn},    {"tributary.audit.", SettingKind::kOwn},
      {"tributary.failback.", SettingKind::kOwn},    {"tributary.cut.", SettingKind::kOwn},
      {"tributary.standby.", SettingKind::kOwn},     {"tributary.erasure.", SettingKind::kState},
      {kCopiedPrefix, SettingKind::kState}};
  for (const auto& [prefix, kind] : kPrefixes)
    if (name.starts_with(prefix)) return kind;
  const config::Setting* setting = config::find_setting(name);
  return setting == nullptr || setting->secret() ? SettingKind::kSecret : SettingKind::kConfig;
}

std::string describe_settings(const Image& image) {
  json items = json::array();
  using Token = wire::metadata::DelegationTokenRecord;
  size_t tokens = 0;
  for_each_kept<Token>(image, [&](const Token&) { ++tokens; });
  items.push_back(
      {{"type", kFormatItem}, {"version", 2}, {"features", image.features()}, {"tokens", tokens}});
  add_configs(image, items);
  add_users(image, items);
  add_quotas(image, items);
  add_access_rules(image, items);
  return json_text(items);
}

}  // namespace tributary::control
