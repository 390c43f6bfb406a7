// The config and the mode of a subject or a context.
#include "rest/exchange.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kLongestSetting = 1000;
// To accept and ignore them could leave fields unencrypted.
constexpr const char* kUnsupportedSettings[] = {"defaultMetadata", "overrideMetadata", "defaultRuleSet",
                                                "overrideRuleSet"};

// Everybody may read the settings of a context: clients do so before they register.
Answer<std::string> scope_of(const Exchange& exchange, Right right) {
  std::string scope = exchange.here(exchange.names.empty() ? "" : exchange.names.front());
  if (scope.size() > kLongestSetting)
    return refuse(kInvalidSubject, "A subject has at most {} bytes", kLongestSetting);
  if (right != Right::kList || !split_subject(scope).name.empty()) REST_TRY(exchange.need(right, scope));
  if (right == Right::kConfigure && context_of(scope) == ".__GLOBAL")
    REST_TRY(exchange.need(right, ""));  // the default context inherits from it
  return scope;
}

bool inherits(const Exchange& exchange, const std::string& scope) {
  return exchange.flag("defaultToGlobal") || split_subject(scope).name.empty();
}

Json show_config(const Config& config, std::string_view name_of_level = "compatibilityLevel") {
  Json json = Json::object();
  add_members(config, name_of_level, json);
  return json;
}

Answer<Config> read_config(const Json& body) {
  for (const char* name : kUnsupportedSettings) {
    if (const Json* value = member_of(body, name); value != nullptr && !value->empty())
      return refuse(kNotPermitted, "'{}' is not supported; send the metadata and rules with each schema",
                    name);
  }
  Config config;
  REST_ASSIGN(const auto level, text_member_of(body, "compatibility", kInvalidLevel));
  REST_ASSIGN(config.alias, text_member_of(body, "alias", kInvalidSubject));
  REST_ASSIGN(config.group, text_member_of(body, "compatibilityGroup", kInvalidLevel));
  if (const Json* normalize = member_of(body, "normalize")) {
    if (!normalize->is_boolean()) return refuse(kBadRequest, "'normalize' must be true or false");
    config.normalize = normalize->get<bool>();
  }
  if (config.alias.value_or("").size() + config.group.value_or("").size() > kLongestSetting)
    return refuse(kTooLarge, "'alias' and 'compatibilityGroup' have at most {} bytes", kLongestSetting);
  config.level = level_named(level.value_or(""));
  if (level ? !config.level : show_config(config).empty())
    return refuse(kInvalidLevel,
                  "Invalid compatibility level: set 'compatibility' to NONE, BACKWARD, FORWARD, FULL, "
                  "BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE or FULL_TRANSITIVE");
  return config;
}

bool has_live_subjects(const Store& store, const std::string& scope) {
  const bool is_context = split_subject(scope).name.empty();
  return std::ranges::any_of(store.subjects(scope), [&](const Store::Subject& subject) {
    return subject.is_live &&
           (is_context ? context_of(subject.name) == context_of(scope) : subject.name == scope);
  });
}

Answer<void> check_own(const Exchange& exchange, const std::string& scope) {
  return exchange.store.is_linked(context_of(scope)) ? exchange.check_writable(scope) : Answer<void>();
}

}  // namespace

Answer<Json> get_config(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kList));
  if (!exchange.store.config(scope) && !inherits(exchange, scope))
    return refuse(kNoConfig, "Subject '{}' does not have subject-level compatibility configured", scope);
  return show_config(exchange.config_of(scope));
}

Answer<Json> put_config(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  REST_ASSIGN(const Json body, exchange.body());
  REST_ASSIGN(const Config asked, read_config(body));
  REST_TRY(exchange.check_writable(scope));
  Config config = exchange.store.config(scope).value_or(Config());
  if (asked.level) config.level = asked.level;
  if (asked.normalize) config.normalize = asked.normalize;
  if (asked.alias) config.alias = asked.alias;
  if (asked.group) config.group = asked.group;
  exchange.append({config_record(scope, config)});
  exchange.outcome.change =
      fmt::format("set the config of {:?} to {}", scope, json_text(show_config(config)));
  return show_config(asked, "compatibility");
}

Answer<Json> delete_config(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  if (!exchange.store.config(scope) && !split_subject(scope).name.empty())
    return refuse(kNoSubject, "Subject '{}' has no config of its own", scope);
  REST_TRY(exchange.check_writable(scope));
  exchange.append(exchange.store.tombstones({Key::Kind::kConfig, scope}));
  exchange.outcome.change = fmt::format("deleted the config of {:?}", scope);
  return show_config(exchange.config_of(scope));
}

Answer<Json> get_mode(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kList));
  if (!exchange.store.mode(scope) && !inherits(exchange, scope))
    return refuse(kNoMode, "Subject '{}' does not have subject-level mode configured", scope);
  return Json{{"mode", name_of(exchange.mode_of(scope))}};
}

Answer<Json> put_mode(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  REST_ASSIGN(const Json body, exchange.body());
  REST_ASSIGN(const auto name, text_member_of(body, "mode", kInvalidMode));
  const std::optional<Mode> mode = mode_named(name.value_or(""));
  if (!mode)
    return refuse(kInvalidMode, "Invalid mode: use READWRITE, READONLY, READONLY_OVERRIDE or IMPORT");
  REST_TRY(check_own(exchange, scope));
  if (mode == Mode::kImport) REST_TRY(exchange.need(Right::kConfigure, ""));  // an import can use up all ids
  if (mode == Mode::kImport && exchange.mode_of(scope) != Mode::kImport && !exchange.flag("force") &&
      has_live_subjects(exchange.store, scope))
    return refuse(kNotPermitted,
                  "Cannot import, because there are subjects already; delete them, or set force=true");
  exchange.append({mode_record(scope, *mode)});
  exchange.outcome.change = fmt::format("set the mode of {:?} to {}", scope, name_of(*mode));
  return Json{{"mode", name_of(*mode)}};
}

Answer<Json> delete_mode(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  const std::optional<Mode> own = exchange.store.mode(scope);
  if (!own && !split_subject(scope).name.empty())
    return refuse(kNoSubject, "Subject '{}' has no mode of its own", scope);
  REST_TRY(check_own(exchange, scope));
  exchange.append(exchange.store.tombstones({Key::Kind::kMode, scope}));
  exchange.outcome.change = fmt::format("deleted the mode of {:?}", scope);
  return Json{{"mode", name_of(own.value_or(exchange.mode_of(scope)))}};
}

}  // namespace tributary::schema::rest
