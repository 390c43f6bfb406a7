// The config and the mode of a subject or a context.
#include "rest/configs.h"

namespace tributary::schema::rest {
namespace {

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
  return members_of(exchange.config_of(scope));
}

Answer<Json> put_config(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  REST_ASSIGN(const Json body, exchange.body());
  Config asked, config = exchange.store.config(scope).value_or(Config());
  REST_TRY(change_config(body, asked));
  REST_TRY(change_config(body, config));
  REST_TRY(exchange.check_writable(scope));
  exchange.append({config_record(scope, config)});
  exchange.outcome.change =
      fmt::format("set the config of {:?} to {:.2000}", scope, json_text(members_of(config)));
  return members_of(asked, "compatibility");
}

Answer<Json> delete_config(Exchange& exchange) {
  REST_ASSIGN(const std::string scope, scope_of(exchange, Right::kConfigure));
  if (!exchange.store.config(scope) && !split_subject(scope).name.empty())
    return refuse(kNoSubject, "Subject '{}' has no config of its own", scope);
  REST_TRY(exchange.check_writable(scope));
  exchange.append(exchange.store.tombstones({Key::Kind::kConfig, scope}));
  exchange.outcome.change = fmt::format("deleted the config of {:?}", scope);
  return members_of(config_in_force(exchange.store, scope));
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
  if (!name && body.contains("mode")) return delete_mode(exchange);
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
  const bool is_context = split_subject(scope).name.empty();
  if (!own && !is_context && !exchange.flag("recursive"))
    return refuse(kNoSubject, "Subject '{}' has no mode of its own", scope);
  REST_TRY(check_own(exchange, scope));
  exchange.append(exchange.store.tombstones({Key::Kind::kMode, scope}));
  const bool is_recursive = is_context && exchange.flag("recursive");
  for (const std::string& below :
       is_recursive ? exchange.store.scopes_with_mode() : std::vector<std::string>()) {
    if (below == scope || context_of(below) != context_of(scope)) continue;
    REST_TRY(exchange.need(Right::kConfigure, below));
    exchange.append(exchange.store.tombstones({Key::Kind::kMode, below}));
  }
  exchange.outcome.change =
      fmt::format("deleted the mode of {:?}{}", scope, is_recursive ? " and of its subjects" : "");
  return Json{{"mode", name_of(own.value_or(exchange.mode_of(scope)))}};
}

}  // namespace tributary::schema::rest
